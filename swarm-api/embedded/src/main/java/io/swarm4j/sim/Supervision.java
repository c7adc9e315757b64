package io.swarm4j.sim;

import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Observes a simulated swarm and checks its invariants. It records each commit in the trace,
 * verifies that all replicas commit the same changes, and inspects the assignments that reach the
 * nodes. The first violation is thrown at the end of the current step of virtual time.
 */
final class Supervision {
  /**
   * The number of recent commits that are kept for comparison with replicas that apply them later.
   */
  private static final int REMEMBERED = 4_096;

  private final SimulatedCluster cluster;
  private final boolean enabled;
  private final List<Invariant> invariants = new ArrayList<>();
  // Holds the most recent commits in a ring buffer that is indexed by revision.
  private final @Nullable Commit[] recentCommits = new Commit[REMEMBERED];
  private final Set<TaskId> started = new HashSet<>();

  private final FencingInvariants fencing = new FencingInvariants(this::breach, this::isOfMember);

  private final List<Consumer<Commit>> checkers = new ArrayList<>();
  private final List<BiConsumer<String, SimulatedContainer>> startCheckers = new ArrayList<>();
  private final WireRules wire;
  private ConvergenceInvariants convergence;
  private @Nullable InvariantViolation violation;
  private long newest;

  Supervision(SimulatedCluster cluster, SimulationOptions options) {
    this.cluster = cluster;
    this.enabled = options.supervised();
    this.wire = new WireRules(cluster, this::breach);
    this.convergence = new ConvergenceInvariants(cluster, this::breach);
    invariants.addAll(Invariants.ofCore());
  }

  /**
   * Restarts the simulation's invariant checks after a backup was restored. A restore discards
   * changes on purpose, which the checks would otherwise report as violations. The checks that a
   * fenced task never runs together with its replacement are not restarted, and keep their earlier
   * observations.
   */
  void restored(View state) {
    newest = state.revision();
    started.clear();
    fencing.restored(newest);
    convergence = new ConvergenceInvariants(cluster, this::breach);
    invariants.clear();
    invariants.addAll(Invariants.ofCore());
  }

  /** Wraps a manager's reconcilers so that any exception they throw is reported as a violation. */
  List<Reconciler> watched(List<Reconciler> components) {
    return components.stream()
        .<Reconciler>map(
            each -> new WatchedComponent(each, text -> breach("no component fails", text)))
        .toList();
  }

  /** Starts to observe the commits and leadership changes of a newly started manager. */
  void follow(String machine, Manager manager) {
    manager
        .store()
        .onLeadership(
            new io.swarm4j.store.internal.Store.Leadership() {
              @Override
              public void gained() {
                cluster.leads(machine);
              }

              @Override
              public void lost() {
                cluster.note(machine + " leads no more");
              }
            });
    manager.store().onCommit(commit -> committed(machine, commit));
  }

  private void committed(String machine, Commit commit) {
    if (commit.revision() > newest) {
      if (newest > 0 && commit.revision() != newest + 1) {
        breach(
            "committed changes are never lost",
            machine + " committed revision " + commit.revision() + " after " + newest);
      }
      newest = commit.revision();
      recentCommits[(int) (newest % REMEMBERED)] = commit;
      commit.changes().forEach(change -> cluster.note(line(commit, change)));
      if (enabled) {
        // Copies the commit with the simulation's true time as its timestamp. The invariant checks
        // measure durations between commits, and the leader's clock may be skewed.
        Commit timed =
            new Commit(
                commit.revision(),
                cluster.time().now(),
                commit.requests(),
                commit.changes(),
                commit.before(),
                commit.after());
        for (Invariant invariant : invariants) {
          invariant.check(timed, text -> breach(invariant.name(), text));
        }
        convergence.check(commit);
        checkers.forEach(checker -> checker.accept(timed));
        SimulatedMembers members = cluster.membersIfAny();
        if (members != null) {
          members.workers().committed(commit);
        }
      }
    } else if (enabled) {
      compare(machine, commit);
    }
  }

  /**
   * Checks that all managers commit the same changes at a revision. The given commit is compared
   * with the first commit that was recorded for its revision.
   */
  private void compare(String machine, Commit commit) {
    Commit first = recentCommits[(int) (commit.revision() % REMEMBERED)];
    if (first != null
        && first.revision() == commit.revision()
        && !same(first.changes(), commit.changes())) {
      breach(
          "committed changes are never lost",
          machine
              + " committed different changes at revision "
              + commit.revision()
              + " than another manager did");
    }
  }

  private static boolean same(List<Change> some, List<Change> others) {
    return some.size() == others.size()
        && new HashSet<>(some.stream().map(Change::after).toList())
            .equals(new HashSet<>(others.stream().map(Change::after).toList()));
  }

  private static String line(Commit commit, Change change) {
    StringBuilder line = new StringBuilder(96);
    line.append('r').append(commit.revision()).append(' ');
    State state = change.after() == null ? commit.before() : commit.after();
    switch (change.latest()) {
      case Task task -> {
        line.append("task ").append(state.nameOf(task)).append(' ').append(task.id()).append(' ');
        line.append(task.state()).append('/').append(task.desiredState());
        Node node = task.nodeId() == null ? null : state.node(task.nodeId());
        if (node != null) {
          line.append(" on ").append(node.hostname());
        }
        if (task.status().reason() != null) {
          line.append(": ").append(task.status().reason());
        }
      }
      case Node node -> {
        line.append("node ").append(node.hostname()).append(' ').append(node.status().state());
        line.append(' ')
            .append(node.spec().availability())
            .append(' ')
            .append(node.spec().labels());
      }
      case Service service -> {
        line.append("service ").append(service.name()).append(" version ");
        line.append(service.specVersion());
        if (service.updateStatus() != null) {
          line.append(' ').append(service.updateStatus().state());
        }
      }
      case Network network ->
          line.append("network ").append(network.name()).append(' ').append(network.pools());
      case Cluster _, Config _, Scope _, Secret _, StoredRecord _, UsageAccount _, Volume _ ->
          line.append(change.id());
    }
    return line.append(change.after() == null ? " deleted" : "").toString();
  }

  /**
   * Checks the task assignments that have arrived at a simulated machine for invariant violations,
   * just before its agent acts on them.
   */
  void arriving(SimulatedMachine machine, ToNode.Assignments message) {
    message.updates().stream()
        .map(assignment -> cluster.view().task(assignment.task().id()))
        .filter(task -> task != null && task.isDesiredAlive())
        .forEach(task -> fencing.guarded(task.id()));
    if (enabled) {
      wire.arriving(machine, message);
    }
  }

  /**
   * Checks the convergence invariants of all services. The simulation calls this method the first
   * time that a node registers with the leader after the node has started.
   */
  void registered() {
    if (enabled && cluster.leader() != null) {
      convergence.checkAll(cluster.view());
    }
  }

  /**
   * Records the start of a task in the trace, and checks that the task has not started before. If
   * the service is fenced, also checks that no other task holds the lease of the same slot. In a
   * fenced service, two tasks of a slot must never run at the same time.
   */
  void starting(String machine, SimulatedContainer container) {
    TaskId task = container.task();
    cluster.note("task " + task + " starts on " + machine);
    if (enabled && !started.add(task)) {
      breach("a task is used once", "task " + task + " started again, on " + machine);
    }
    if (enabled) {
      fencing.starting(machine, container);
      startCheckers.forEach(checker -> checker.accept(machine, container));
    }
  }

  /**
   * Registers an additional checker, which receives each subsequent commit exactly once. The
   * commit's timestamp is the simulator's true time, unaffected by any clock skew.
   */
  void onCommit(Consumer<Commit> checker) {
    checkers.add(checker);
  }

  /**
   * Registers an additional checker, which receives each task that starts and its machine's name.
   */
  void onStart(BiConsumer<String, SimulatedContainer> checker) {
    startCheckers.add(checker);
  }

  FencingInvariants fencing() {
    return fencing;
  }

  /**
   * Records that a machine has lost power. A task normally must not start twice. This method allows
   * a second start for the machine's tasks whose first start is not in the committed state, because
   * nothing of that start remains.
   */
  void losesPower(SimulatedMachine machine) {
    State state = cluster.view();
    for (TaskId id : machine.runtime.tasks()) {
      Task task = state.task(id);
      if (task == null || task.state().isBefore(TaskState.STARTING)) {
        started.remove(id);
      }
    }
  }

  /** Records that a machine's agent was killed or paused while its tasks keep running. */
  void losesAgent(SimulatedMachine machine) {
    fencing.unguarded(machine.runtime.tasks());
  }

  void breach(String invariant, String text) {
    if (violation == null) {
      violation = violation(invariant, text);
    }
  }

  /**
   * Creates the exception for a violated invariant. It includes the simulation's seed, the elapsed
   * virtual time and the most recent entries of the trace.
   */
  InvariantViolation violation(String invariant, String text) {
    return new InvariantViolation(
        invariant,
        text,
        cluster.options().seed(),
        cluster.time().elapsed(),
        cluster.trace().newest());
  }

  /** Throws the recorded violation, if there is one. */
  void afterStep() {
    InvariantViolation found = violation;
    if (found != null) {
      violation = null;
      throw found;
    }
  }

  void checkAll() {
    State state = cluster.view();
    for (Invariant invariant : invariants) {
      invariant.check(state, text -> breach(invariant.name(), text));
    }
    afterStep();
  }

  /**
   * Records an invariant violation and throws it immediately, instead of at the end of the current
   * step of virtual time.
   */
  void failNow(String invariant, String text) {
    breach(invariant, text);
    afterStep();
  }

  private boolean isOfMember(String name, SimulatedContainer container) {
    SimulatedMachine machine = cluster.machines().contains(name) ? cluster.machine(name) : null;
    return machine != null
        && container.isOf(machine.runtime)
        && cluster.view().node(machine.id) != null;
  }
}
