package io.swarm4j.sim;

import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.internal.protocol.Assignment;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.store.State;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Checks each task assignment from the leader just before a simulated node acts on it.
 *
 * <p>The assignment must be meant for that node. It must carry only the secrets and configs that
 * the task's spec refers to. If the assignment stops a task, that task must no longer receive new
 * connections.
 *
 * @param breach receives the name of each violated invariant and a description of the violation
 */
record WireRules(SimulatedCluster cluster, BiConsumer<String, String> breach) {
  private static final String NOT_FOR_IT = "no assignment reaches a node that must not see it";
  private static final String NOT_WITHDRAWN = "a stopped task gets no new connection";

  void arriving(SimulatedMachine machine, ToNode.Assignments message) {
    State state = cluster.view();
    for (Assignment assignment : message.updates()) {
      mustBeFor(machine, assignment.task());
      assignment.files().forEach(file -> mustBeWanted(state, machine, assignment, file));
      Task task = assignment.task();
      if (!task.isDesiredAlive() && machine.runtime.isRunning(task.id())) {
        mustBeWithdrawn(machine, task.id(), "is stopped");
      }
    }
    message.removals().stream()
        .filter(machine.runtime::isRunning)
        .forEach(task -> mustBeWithdrawn(machine, task, "is removed"));
  }

  private void mustBeFor(SimulatedMachine machine, Task task) {
    if (!machine.id.equals(task.nodeId()) || task.state().isBefore(TaskState.ASSIGNED)) {
      breach.accept(
          NOT_FOR_IT,
          machine.name
              + " received an assignment for task "
              + task.id()
              + ", which is unassigned or belongs to another node: "
              + task.nodeId());
    }
  }

  /**
   * Checks that a task is entitled to a secret or config that the leader has sent to its node. The
   * check looks up the task's spec in the committed state, instead of trusting the spec that was
   * sent along. An older version of the secret or config is acceptable, because the delivery may
   * have been delayed.
   */
  private void mustBeWanted(
      State whole, SimulatedMachine machine, Assignment assignment, TaskFile file) {
    State state = whole.in(assignment.task().scope());
    Task known = state.task(assignment.task().id());
    PayloadVersion version = file.source();
    List<PayloadReference> wanted =
        known == null
            ? assignment.service().task().container().payloads()
            : state.specOf(known).task().container().payloads();
    if (version == null
        || !assignment.task().isDesiredAlive()
        || !isMeant(state, wanted, version, file)
        || !isAsStored(state, version, file)) {
      breach.accept(
          NOT_FOR_IT,
          machine.name
              + " received "
              + version
              + " as "
              + file.target().name()
              + " with task "
              + assignment.task().id()
              + ", but the task must not receive that content");
    }
  }

  private static boolean isMeant(
      State state, List<PayloadReference> wanted, PayloadVersion version, TaskFile file) {
    return wanted.stream()
        .filter(reference -> reference.file().equals(file.target()))
        .anyMatch(reference -> PayloadsAreVersioned.mayMean(state, reference, version));
  }

  /**
   * Returns whether a task's file has the same content as the given version of a secret or config.
   * Also returns true if that version no longer exists in {@code state}.
   */
  private static boolean isAsStored(State state, PayloadVersion version, TaskFile file) {
    Stream<? extends VersionedPayload> all =
        version.secret() ? state.secrets().stream() : state.configs().stream();
    return all.filter(each -> each.which().equals(version))
        .allMatch(each -> each.data().equals(file.content()));
  }

  private void mustBeWithdrawn(SimulatedMachine machine, TaskId task, String what) {
    List<String> serving = cluster.balancers().serving(task);
    if (!serving.isEmpty()) {
      breach.accept(
          NOT_WITHDRAWN,
          "task "
              + task
              + " "
              + what
              + " on "
              + machine.name
              + " while the balancers of "
              + serving
              + " still send it connections");
    }
  }
}
