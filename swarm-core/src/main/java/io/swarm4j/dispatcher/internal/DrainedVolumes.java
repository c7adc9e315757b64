package io.swarm4j.dispatcher.internal;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.Volume;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Scheduling;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Timer;
import io.swarm4j.volume.internal.TransferPlans;
import io.swarm4j.volume.internal.VolumeTransfer;
import io.swarm4j.volume.internal.VolumeTransfer.Failure;
import io.swarm4j.volume.internal.VolumeTransfers;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Begins the moves of the volumes of each node whose drain asks for that. The volumes of a node
 * move one at a time, each to the suitable node with the fewest tasks. This class is confined to
 * the leader's loop.
 */
final class DrainedVolumes {
  /** How often a volume without a suitable node is considered again. */
  private static final Duration POLL = Duration.ofSeconds(15);

  private @Nullable Control control;
  private Timer timer = Timer.NONE;
  private boolean due;

  void begin(Control newControl) {
    control = newControl;
    due = false;
    timer = newControl.after(POLL, this::run); // The nodes first need to reach this leader.
  }

  void end() {
    control = null;
  }

  /** Considers the drains in the next transaction. */
  void check() {
    if (control != null && !due) {
      due = true;
      timer.cancel();
      timer = control.after(Duration.ZERO, this::run);
    }
  }

  private void run(Transaction tx) {
    due = false;
    Control current = Objects.requireNonNull(control);
    boolean remains = false;
    for (Node node : tx.nodes()) {
      List<Volume> leaving =
          TransferPlans.isEmptied(node) ? TransferPlans.onlyOn(tx, node) : List.of();
      remains |= !leaving.isEmpty();
      if (!leaving.isEmpty()
          && VolumeTransfers.all(tx).stream()
              .noneMatch(each -> each.isActive() && node.id().equals(each.from()))) {
        var _ = leaving.stream().anyMatch(copy -> begin(current, tx, copy));
      }
    }
    if (remains) {
      timer = current.after(POLL, this::run);
    }
  }

  private static boolean begin(Control control, Transaction tx, Volume copy) {
    TransferPlans plans = new TransferPlans(tx, copy.scope());
    List<Node> nodes =
        tx.nodes().stream()
            .filter(node -> node.isSchedulable() && !hasJustFailed(control, tx, copy, node))
            .sorted(
                Comparator.comparingInt((Node node) -> tx.tasksOn(node.id()).size())
                    .thenComparing(Node::hostname))
            .toList();
    for (Node node : nodes) {
      try {
        VolumeTransfer move = plans.move(copy, node, control.ids());
        if (TransferRoom.refusal(Scheduling.of(control), tx, move) == null) {
          TransferPlans.begin(tx, move);
          return true;
        }
      } catch (ConflictException | UnavailableException unsuitable) {
        // The drain's progress names the volume, and a user's own move reports the reason.
      }
    }
    return false;
  }

  private static boolean hasJustFailed(Control control, State state, Volume copy, Node node) {
    return VolumeTransfers.of(state, copy.scope(), copy.name()).stream()
        .filter(move -> move.to().equals(node.id()))
        .anyMatch(move -> {
          Failure failure = move.failure();
          return failure != null
              && (!failure.transitory()
                  || VolumeTransfers.changedAt(state, move).plus(POLL).isAfter(control.now()));
        });
  }
}
