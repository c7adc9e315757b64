package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.model.Constraint;
import io.swarm4j.model.Mount;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.NodeLabels;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.store.internal.ScopePolicies;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.List;

/** Answers whether services can keep data on their nodes, and whether they require that data. */
public final class DataPolicies {
  private DataPolicies() {}

  /** Checks whether a service has declared that several servers may share its data. */
  public static boolean isMultiWriter(ServiceSpec spec) {
    return VolumeSharing.isDeclared(spec);
  }

  /**
   * Checks whether the current spec or a retained earlier one {@linkplain #hasLocalData has local
   * data}.
   */
  public static boolean hasLocalDataInAnySpec(Service service) {
    return hasLocalData(service.spec())
        || service.history().stream().anyMatch(revision -> hasLocalData(revision.spec()));
  }

  /**
   * Checks whether a spec mounts a named volume or a bind folder. Even below the volume of a
   * plugin, the node may keep a volume of the image.
   */
  public static boolean hasLocalData(ServiceSpec spec) {
    // Uses a plain loop instead of a stream, because this runs for every new task.
    for (Mount mount : spec.task().container().mounts()) {
      if (mount.source() != null && !mount.source().isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Checks whether the label of a service, or else the policy of its scope, requires the local
   * data. The current spec counts, because a change of the label replaces no task.
   */
  static boolean isRequired(State state, Service service) {
    MovePolicy.LocalData policy =
        service.spec().labels().containsKey(VolumeSharing.LOCAL_DATA)
            ? MovePolicy.orDefault(service.spec().labels()).localData()
            : ScopePolicies.of(Confinement.whole(state), service.scope()).localData();
    return policy != MovePolicy.LocalData.PREFERS;
  }

  /**
   * Checks whether a name is a cache, which no service requires or has required until its removal.
   */
  static boolean isCache(State state, VolumeName name) {
    String own = name.service().name();
    return !isRequired(state, name.service())
        && Mounter.of(state, name.scope(), name.source()).stream()
            .noneMatch(other -> isRequired(state, other.service()))
        && VolumeIndex.named(state, name.scope(), name.source()).stream()
            .filter(copy -> !copy.claims().isEmpty())
            .flatMap(copy -> VolumeCopies.of(state, copy).users().entrySet().stream())
            .noneMatch(user -> user.getValue().requires() && !user.getKey().equalsIgnoreCase(own));
  }

  /**
   * Checks whether a node is only briefly unable to take tasks. The node is restarting in place,
   * has yet to register with a new leader, or has crashed and keeps the tasks of the spec. The
   * leader limits these waits by marking the node as down.
   */
  public static boolean isExpectedBack(Node node, ServiceSpec spec) {
    return node.spec().availability() == Node.Availability.ACTIVE
        && (RestartNotice.isAway(node)
            || node.status().state() == Node.NodeState.UNKNOWN
            || CrashNotice.keeps(node, spec));
  }

  /** Checks whether the constraints of a spec allow a node. */
  static boolean allows(ServiceSpec spec, Node node) {
    List<Constraint> constraints = spec.task().placement().constraints();
    return NodeLabels.admits(node, constraints)
        && constraints.stream().allMatch(each -> each.matches(node));
  }
}
