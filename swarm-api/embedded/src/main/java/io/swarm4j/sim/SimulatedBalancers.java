package io.swarm4j.sim;

import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Models the load balancers of all machines in a simulated swarm. The class keeps the state that
 * each balancer has received, which follows the leader's state after a network delay. It runs on
 * the simulation's single thread.
 *
 * <p>A balancer that is disconnected from the leader keeps using its last state until its lease
 * expires, and then serves no clients. A task may be stopped once every balancer has withdrawn it
 * or has lost its lease. The model carries no traffic, so it can check the order of withdrawals and
 * stops but not the real data plane.
 */
final class SimulatedBalancers {
  /** How long a balancer keeps serving after it has lost contact with the leader. */
  static final Duration LEASE = Duration.ofSeconds(15);

  private final SimulatedNetwork network;
  private final Loop loop;
  private final Predicate<String> isUp;
  private final Map<String, Balancer> balancers = new LinkedHashMap<>();
  private final List<Withdrawal> waiting = new ArrayList<>();
  private @Nullable String source;
  private View newest = View.EMPTY;
  private long restoredAt;
  private boolean broadcastPlanned;

  private static final class Balancer {
    private View seen = View.EMPTY;
    private boolean inTouch = true;
    private boolean expired;
    private Timer expiry = Timer.NONE;
  }

  private record Withdrawal(TaskId task, long revision, CompletableFuture<Void> done) {}

  SimulatedBalancers(SimulatedNetwork network, Loop loop, Predicate<String> isUp) {
    this.network = network;
    this.loop = loop;
    this.isUp = isUp;
    network.onChange(this::review);
  }

  void add(String machine) {
    balancers.putIfAbsent(machine, new Balancer());
  }

  void remove(String machine) {
    Balancer gone = balancers.remove(machine);
    if (gone != null) {
      gone.expiry.cancel();
      settle();
    }
  }

  /** Resets a machine's balancer to an empty state, as after a restart. */
  void restarted(String machine) {
    remove(machine);
    add(machine);
    review();
  }

  /**
   * Schedules the delivery of a newly committed state to the balancers.
   *
   * @param leader the manager that committed the state and believes that it is the leader
   */
  void committed(String leader, View view) {
    if (!leader.equals(source)) {
      if (view.revision() < newest.revision()) {
        // Ignores this view, because it is older than the newest view. It comes from a former
        // leader that does not know yet that it was replaced.
        return;
      }
      source = leader;
      review();
    }
    newest = view;
    planBroadcast();
  }

  /** Records that a restored swarm continues at the given revision. */
  void restored(long revision) {
    restoredAt = revision;
  }

  private void planBroadcast() {
    String from = source;
    if (!broadcastPlanned && from != null) {
      broadcastPlanned = true;
      Duration delay = balancers.isEmpty() ? Duration.ZERO : network.latency(from, "");
      loop.schedule(delay, this::broadcast);
    }
  }

  private void broadcast() {
    broadcastPlanned = false;
    balancers.forEach((_, balancer) -> {
      if (balancer.inTouch && balancer.seen.revision() < newest.revision()) {
        balancer.seen = newest;
      }
    });
    settle();
  }

  /**
   * Updates which load balancers can reach the leader. A balancer that has lost contact gets a
   * timer, and stops serving clients after {@link #LEASE}. The timer is cancelled when the contact
   * returns.
   */
  void review() {
    String from = source;
    if (from == null) {
      return;
    }
    balancers.forEach((machine, balancer) -> {
      boolean inTouch = isUp.test(machine) && network.connects(from, machine);
      if (inTouch && !balancer.inTouch) {
        balancer.expiry.cancel();
        balancer.expired = false;
        // Clears the load balancer's copy of the swarm's state, because it has just reconnected
        // to the leader. It serves clients again only after it has received the current state.
        balancer.seen = View.EMPTY;
      } else if (!inTouch && balancer.inTouch) {
        balancer.expiry = loop.schedule(LEASE, () -> expire(balancer));
      }
      balancer.inTouch = inTouch;
    });
    planBroadcast();
    settle();
  }

  private void expire(Balancer balancer) {
    balancer.expired = true;
    settle();
  }

  private void settle() {
    if (!waiting.isEmpty()) {
      for (Withdrawal withdrawal : List.copyOf(waiting)) {
        if (isWithdrawn(withdrawal.revision)) {
          waiting.remove(withdrawal);
          withdrawal.done.complete(null);
        }
      }
    }
  }

  private boolean isWithdrawn(long revision) {
    for (Map.Entry<String, Balancer> entry : balancers.entrySet()) {
      Balancer balancer = entry.getValue();
      if (!balancer.expired
          && isUp.test(entry.getKey())
          && balancer.seen.revision() < revision
          && balancer.seen != View.EMPTY) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the {@link EndpointGate} for the simulated managers. It delays stopping a task until no
   * simulated load balancer sends new connections to the task.
   */
  EndpointGate gate() {
    return (task, revision) -> {
      if (isWithdrawn(revision)) {
        return CompletableFuture.completedFuture(null);
      }
      Withdrawal withdrawal = new Withdrawal(task.id(), revision, new CompletableFuture<>());
      waiting.add(withdrawal);
      return withdrawal.done;
    };
  }

  /**
   * Returns the machines whose balancer still sends new connections to a task. A balancer that is
   * out of touch with a restored swarm is left out, because that swarm cannot know what it serves.
   */
  List<String> serving(TaskId task) {
    List<String> serving = new ArrayList<>();
    balancers.forEach((machine, balancer) -> {
      Task known = balancer.expired ? null : balancer.seen.task(task);
      if (known != null
          && (balancer.inTouch || balancer.seen.revision() >= restoredAt)
          && known.isDesiredAlive()
          && known.state() == TaskState.RUNNING
          && isUp.test(machine)) {
        serving.add(machine);
      }
    });
    return serving;
  }
}
