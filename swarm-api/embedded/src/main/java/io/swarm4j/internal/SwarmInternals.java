package io.swarm4j.internal;

import io.swarm4j.Swarm;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives other artifacts the parts of a {@link Swarm} that its public API does not expose. */
public final class SwarmInternals {
  private static volatile @Nullable Function<Swarm, Host> hosts;

  private SwarmInternals() {}

  /** Receives the accessor for the backend of a swarm. Only {@link Swarm} calls this method. */
  public static void install(Function<Swarm, Host> accessor) {
    hosts = accessor;
  }

  /** Checks whether a swarm stores its state in a data directory. */
  public static boolean hasDataDirectory(Swarm swarm) {
    return Objects.requireNonNull(hosts).apply(swarm).options().dataDirectory() != null;
  }

  /** Returns the losses that the containers of a swarm have suffered. */
  public static Losses lossesOf(Swarm swarm) {
    return Objects.requireNonNull(hosts).apply(swarm).options().losses();
  }
}
