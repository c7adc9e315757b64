package io.swarm4j.internal.host;

import io.swarm4j.Program;
import io.swarm4j.Swarm;
import io.swarm4j.internal.explain.Judgements;
import io.swarm4j.internal.explain.PlacementModels;
import io.swarm4j.internal.runtime.Losses;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import java.lang.invoke.MethodHandles;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Gives other artifacts the parts of a {@link Swarm} and of a {@link Program} that the public API
 * does not expose.
 */
public final class SwarmInternals {
  private static volatile @Nullable Function<Swarm, Host> hosts;
  private static volatile @Nullable Function<Host, Swarm> swarms;

  private SwarmInternals() {}

  /**
   * Receives the accessor for the backend of a swarm, and the constructor of swarms. Only {@link
   * Swarm} calls this method.
   */
  public static void install(Function<Swarm, Host> accessor, Function<Host, Swarm> constructor) {
    hosts = accessor;
    swarms = constructor;
  }

  /** Wraps a backend in the public API. */
  public static Swarm swarmOn(Host host) {
    if (swarms == null) {
      // A node may not have used the class Swarm yet, whose initializer installs the constructor.
      try {
        MethodHandles.lookup().ensureInitialized(Swarm.class);
      } catch (IllegalAccessException impossible) {
        throw new IllegalStateException("the class Swarm is not accessible", impossible);
      }
    }
    return Objects.requireNonNull(swarms).apply(host);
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

  /** Returns the judgements of the latest state that this process knows. */
  public static Judgements judgementsOf(Swarm swarm) {
    return Objects.requireNonNull(hosts).apply(swarm).judgementsOf(swarm.knownView());
  }

  /**
   * Returns the judgements of the state at a past time. They name no problems of ports, which the
   * history does not record.
   *
   * @throws io.swarm4j.model.NotFoundException if the history begins after that time
   */
  public static Judgements judgementsAt(Swarm swarm, Instant time) {
    PlacementModels placement = Objects.requireNonNull(hosts).apply(swarm).placement();
    return new Judgements(
        swarm.knownHistory().at(time), time, placement, List.of(), _ -> List.of());
  }
}
