package io.swarm4j.engine.internal;

import io.swarm4j.Swarm;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.model.SwarmException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A cache of one value for the swarm that an endpoint's node is in; it is rebuilt when the node
 * joins another swarm or becomes a manager again. Thread-safe.
 */
public final class PerSwarm<T extends AutoCloseable> implements AutoCloseable {
  private final NodeSeat seat;
  private final boolean onWorkers;
  private final Function<Swarm, T> maker;
  private @Nullable Swarm of;
  private @Nullable T present;

  public PerSwarm(NodeSeat seat, Function<Swarm, T> maker) {
    this(seat, false, maker);
  }

  /**
   * Keeps nothing yet.
   *
   * @param onWorkers whether a worker's own tasks will do where it does not know the whole swarm
   */
  public PerSwarm(NodeSeat seat, boolean onWorkers, Function<Swarm, T> maker) {
    this.seat = seat;
    this.onWorkers = onWorkers;
    this.maker = maker;
  }

  /**
   * The one for the node's current swarm.
   *
   * @throws ApiException if it is in none, or can not read it
   */
  public synchronized T get() {
    Swarm swarm = onWorkers && seat.swarm() == null ? Access.local(seat) : Access.member(seat);
    T known = present;
    if (known == null || !swarm.equals(of)) {
      close();
      known = maker.apply(swarm);
      present = known;
      of = swarm;
    }
    return known;
  }

  /** Makes it at once, if the node is in a swarm by now. */
  public void prepare() {
    if (seat.standing() == NodeSeat.Standing.ACTIVE && (onWorkers || seat.swarm() != null)) {
      get();
    }
  }

  @Override
  public synchronized void close() {
    T known = present;
    present = null;
    if (known != null) {
      try {
        known.close();
      } catch (Exception failed) {
        throw new SwarmException("a watch on the swarm could not be ended", failed);
      }
    }
  }
}
