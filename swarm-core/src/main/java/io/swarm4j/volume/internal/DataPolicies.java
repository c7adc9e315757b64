package io.swarm4j.volume.internal;

import io.swarm4j.model.Constraint;
import io.swarm4j.model.Mount;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeLabels;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.store.Confinement;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.ScopePolicies;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers whether services keep local data, whether they require it, and which nodes may hold it.
 * The answers depend only on specs, policies and nodes, so every class of this package can use
 * them.
 */
public final class DataPolicies {
  private DataPolicies() {}

  /**
   * Returns whether the current spec or any retained earlier spec of the service mounts a named
   * local volume.
   */
  public static boolean hasLocalDataInAnySpec(Service service) {
    return hasLocalData(service.spec())
        || service.history().stream().anyMatch(revision -> hasLocalData(revision.spec()));
  }

  /**
   * Returns whether the spec mounts a named local volume, so that its tasks keep data on their
   * node.
   */
  public static boolean hasLocalData(ServiceSpec spec) {
    // Uses a plain loop instead of a stream, because this runs for every new task.
    for (Mount mount : spec.task().container().mounts()) {
      if (mount.isLocalData()) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a spec's label, or else the policy of its scope, requires the local data. */
  static boolean isRequired(State state, ServiceId id, ServiceSpec spec) {
    Service service = state.service(id);
    MovePolicy.LocalData ofScope =
        service == null || spec.labels().containsKey("swarm4j.moves.local-data")
            ? null
            : ScopePolicies.of(Confinement.whole(state), service.scope()).localData();
    return (ofScope == null ? MovePolicy.orDefault(spec.labels()).localData() : ofScope)
        == MovePolicy.LocalData.REQUIRES;
  }

  /**
   * Returns whether the task must run on the node that has its data. The policy is read from the
   * service's current spec rather than the task's, because changing the policy does not replace
   * tasks.
   */
  static boolean isRequired(State state, Task task) {
    Service service = state.service(task.serviceId());
    return service != null && isRequired(state, service.id(), service.spec());
  }

  /**
   * Checks whether a volume affects the placement of the tasks that use it. This is always the case
   * while the volume's node is in the swarm. After that node was removed, it is the case only if
   * the tasks require their data and the machine is expected to rejoin.
   */
  static boolean counts(State state, Volume volume, boolean required) {
    return state.node(volume.home()) != null
        || (required
            && (volume.awaited()
                || ScopePolicies.awaitsRemovedNodes(Confinement.whole(state), volume.scope())));
  }

  /**
   * Checks whether a node is only briefly unable to take tasks, and so remains the home of its
   * volumes. The node is restarting in place, or has yet to register with a new leader. The leader
   * limits both waits by marking the node as down.
   */
  public static boolean isExpectedBack(Node node) {
    return node.spec().availability() == Node.Availability.ACTIVE
        && (RestartNotice.isAway(node) || node.status().state() == Node.NodeState.UNKNOWN);
  }

  /** Checks whether a node is expected back, or has crashed and keeps the tasks of a spec. */
  public static boolean isExpectedBack(Node node, ServiceSpec spec) {
    return isExpectedBack(node)
        || (node.spec().availability() == Node.Availability.ACTIVE
            && CrashNotice.keeps(node, spec));
  }

  /** Returns a node with the labels that a tenant's view hides, to match constraints against it. */
  static @Nullable Node node(State state, NodeId id) {
    return Confinement.whole(state).node(id);
  }

  /** Checks whether the constraints of a spec allow a node. */
  static boolean allows(ServiceSpec spec, Node node) {
    List<Constraint> constraints = spec.task().placement().constraints();
    return NodeLabels.admits(node, constraints)
        && constraints.stream().allMatch(each -> each.matches(node));
  }
}
