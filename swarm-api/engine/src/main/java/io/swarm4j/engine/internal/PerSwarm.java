package io.swarm4j.engine.internal;

import io.swarm4j.Swarm;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.model.SwarmException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Caches a closeable object that depends on the node's current swarm, such as a watcher of that
 * swarm. The object is created on first use. It is closed and created again after the node has
 * joined another swarm or has become a manager again. This class is thread-safe.
 */
public final class PerSwarm<T extends AutoCloseable> implements AutoCloseable {
  private final NodeSeat seat;
  private final boolean onWorkers;
  private final Function<Swarm, T> factory;
  private @Nullable Swarm of;
  private @Nullable T cached;

  public PerSwarm(NodeSeat seat, Function<Swarm, T> factory) {
    this(seat, false, factory);
  }

  /**
   * Creates an empty cache for a resource that belongs to the node's current swarm.
   *
   * @param onWorkers whether the resource is also available on a worker node that cannot read the
   *     swarm's state. The resource is then created from the worker's local view, which contains
   *     only the worker's own tasks
   */
  public PerSwarm(NodeSeat seat, boolean onWorkers, Function<Swarm, T> factory) {
    this.seat = seat;
    this.onWorkers = onWorkers;
    this.factory = factory;
  }

  /**
   * Returns the object that is cached for the swarm to which the node currently belongs. The object
   * is created on first use, and is closed and replaced if the swarm has changed.
   *
   * @throws ApiException if the node is not in a swarm, or cannot read the swarm's state
   */
  public synchronized T get() {
    Swarm swarm = onWorkers && seat.swarm() == null ? Access.local(seat) : Access.member(seat);
    T known = cached;
    if (known == null || !swarm.equals(of)) {
      close();
      known = factory.apply(swarm);
      cached = known;
      of = swarm;
    }
    return known;
  }

  /** Creates the resource eagerly, if the node is already in a swarm. */
  public void prepare() {
    if (seat.standing() == NodeSeat.Standing.ACTIVE && (onWorkers || seat.swarm() != null)) {
      get();
    }
  }

  @Override
  public synchronized void close() {
    T known = cached;
    cached = null;
    if (known != null) {
      try {
        known.close();
      } catch (Exception failed) {
        throw new SwarmException("a watch on the swarm could not be closed", failed);
      }
    }
  }
}
