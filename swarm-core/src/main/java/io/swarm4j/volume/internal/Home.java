package io.swarm4j.volume.internal;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Confinement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The nodes on which the next task of a slot may start, as far as its data decides. Placement, the
 * conditions that a node gets and all explanations use this one answer, which {@link HomeSearch}
 * computes. It does not depend on whether a node is available.
 *
 * @param nodes the permitted nodes, or null if the data permits every node. The list is empty if
 *     the task must wait for a user
 * @param preferred the node to try first, or null
 * @param reason why the nodes are restricted, or an empty string
 * @param remedy what a user can do to lift the restriction, or an empty string
 */
public record Home(
    Kind kind,
    @Nullable List<NodeId> nodes,
    @Nullable NodeId preferred,
    String reason,
    String remedy) {
  public static final Home ANYWHERE = new Home(Kind.FREE, null, null, "", "");

  /** What a task finds at its home. */
  public enum Kind {
    /** The task has no local data, or only caches. */
    FREE,
    /** The task creates all the volumes that it requires. */
    NEW,
    /** The task requires data that exists. */
    TIED
  }

  /** Returns the home of a task that has not started, or that of its successor if it has. */
  public static Home of(State state, Task task) {
    return DataPolicies.hasLocalData(state.specOf(task))
        ? of(state, VolumeName.withKept(state, task))
        : ANYWHERE;
  }

  /** Returns the home of a slot's next task, if that task has the given spec. */
  public static Home of(State state, Service service, ServiceSpec spec, SlotKey slot) {
    return DataPolicies.hasLocalData(spec)
        ? of(state, VolumeName.withKept(state, service, spec, slot))
        : ANYWHERE;
  }

  static Home of(State state, List<VolumeName> names) {
    // A tenant's view hides the labels of nodes, and the swarm's own records.
    return names.isEmpty() ? ANYWHERE : new HomeSearch(Confinement.whole(state), names).run();
  }

  static Home undecided(String reason, String remedy) {
    return new Home(Kind.TIED, List.of(), null, reason, remedy);
  }

  /** Checks whether the task can start on no node until a user acts. */
  public boolean isUndecided() {
    return nodes != null && nodes.isEmpty();
  }

  public boolean admits(NodeId node) {
    return nodes == null || nodes.contains(node);
  }

  /** Returns the only node that has the task's data, or null if there is no such node. */
  public @Nullable NodeId onlyNode() {
    return kind == Kind.TIED && nodes != null && nodes.size() == 1 ? nodes.getFirst() : null;
  }

  /** Returns the reason together with the remedy. */
  public String text() {
    return reason + "; " + remedy;
  }
}
