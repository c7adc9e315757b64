package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Drain;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records on each draining node when its drain began, and triggers a callback when the drain times
 * out.
 */
final class Drains {
  private final Consumer<NodeId> timedOut;
  private final Set<Deadline> planned = new HashSet<>();

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  private record Deadline(NodeId node, Instant at) {}

  /**
   * Creates the tracker.
   *
   * @param timedOut called for each node whose drain has timed out, so that its remaining tasks
   *     must be stopped
   */
  Drains(Consumer<NodeId> timedOut) {
    this.timedOut = timedOut;
  }

  void begin(Control newControl, Transaction tx) {
    control = newControl;
    tx.nodes().forEach(node -> follow(tx, node.id()));
  }

  void end() {
    planned.clear();
  }

  /**
   * Updates the {@link Drain} that is stored on a node. It is set while the node's availability is
   * {@code DRAIN}, and cleared otherwise. Also starts the timer for the drain's timeout.
   */
  void follow(Transaction tx, NodeId id) {
    Node node = tx.node(id);
    if (node == null) {
      return;
    }
    Drain drain = currentDrain(tx, node);
    if (drain == null ? node.drain() != null : !drain.equals(node.drain())) {
      tx.put(node.withDrain(drain));
    }
    Deadline deadline = drain == null ? null : new Deadline(id, drain.until());
    if (drain != null && deadline != null && !isOver(control, drain) && planned.add(deadline)) {
      control.after(
          remaining(control, drain),
          _ -> {
            planned.remove(deadline);
            timedOut.accept(id);
          });
    }
  }

  /**
   * Checks whether a drain has timed out, so that the tasks that are still on the node must be
   * stopped.
   */
  static boolean isOver(Control control, Drain drain) {
    return remaining(control, drain).compareTo(Duration.ZERO) <= 0;
  }

  private static Duration remaining(Control control, Drain drain) {
    return ClockSteps.remaining(
        control, drain.since(), Duration.between(drain.since(), drain.until()));
  }

  private static @Nullable Drain currentDrain(Transaction tx, Node node) {
    if (node.spec().availability() != Availability.DRAIN) {
      return null;
    }
    Drain begun = node.drain();
    Instant since = begun == null ? tx.now() : begun.since();
    int tasks =
        begun == null
            ? (int)
                tx.tasksOn(node.id()).stream()
                    .filter(
                        task -> task.isDesiredAlive() && !GuestServices.isGuest(tx.specOf(task)))
                    .count()
            : begun.tasks();
    return new Drain(since, since.plus(timeout(node)), tasks);
  }

  private static Duration timeout(Node node) {
    try {
      return Drain.timeout(node.spec().labels());
    } catch (InvalidSpecException storedByAnEarlierVersion) {
      return Drain.USUAL_TIMEOUT;
    }
  }
}
