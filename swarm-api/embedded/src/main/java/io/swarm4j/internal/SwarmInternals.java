package io.swarm4j.internal;

import io.swarm4j.Swarm;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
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

  /**
   * Watches the changes after a revision for a listener that reloads the state when it loses
   * changes. Unlike {@link Swarm#watch}, this method never throws because the revision is too old.
   */
  public static AutoCloseable follow(
      Swarm swarm, long after, Predicate<Change> filter, ChangeFeed.Listener listener) {
    return Objects.requireNonNull(hosts).apply(swarm).watches().follow(after, filter, listener);
  }

  /** Returns the losses that the containers of a swarm have suffered. */
  public static Losses lossesOf(Swarm swarm) {
    return Objects.requireNonNull(hosts).apply(swarm).options().losses();
  }
}
