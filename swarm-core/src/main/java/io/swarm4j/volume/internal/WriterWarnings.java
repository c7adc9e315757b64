package io.swarm4j.volume.internal;

import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Confinement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Words the warnings about single writers, volumes and fenced nodes for deployments, explanations
 * and the doctor.
 */
public final class WriterWarnings {
  private WriterWarnings() {}

  /** Returns the warnings for a spec, which do not include the name of the service. */
  public static List<String> of(State state, ServiceSpec spec) {
    List<String> warnings = new ArrayList<>();
    if (!FenceLabels.isSingleWriter(spec)) {
      return warnings;
    }
    Service service = state.serviceNamed(spec.name());
    for (String volume : possiblyLocal(spec)) {
      if (service == null || !VolumeMarks.isShared(state, service.scope(), volume)) {
        warnings.add(
            "the label "
                + FenceLabels.SINGLE_WRITER
                + " names the volume "
                + volume
                + ", whose data stays on one node unless you have created that volume on shared storage; to let another node take over, mount a share");
      }
    }
    for (Mount mount : spec.task().container().mounts()) {
      if (SharedStorage.isDeclared(spec, mount) && String.valueOf(mount.subpath()).contains("{{")) {
        warnings.add(
            "the subpath of the volume at "
                + mount.target()
                + " contains a placeholder, which nodes do not expand, so several tasks can write to the same folder; move the placeholder to the mount's source");
      }
    }
    String guard = ofGuards(state, spec);
    if (!guard.isEmpty()) {
      warnings.add(guard);
    }
    return warnings;
  }

  /**
   * Returns a warning if a single writer has nodes that its constraints allow, but none with a
   * guard.
   */
  private static String ofGuards(State state, ServiceSpec spec) {
    List<Node> allowed =
        Confinement.whole(state).nodes().stream()
            .filter(node -> DataPolicies.allows(spec, node))
            .toList();
    return allowed.isEmpty()
            || allowed.stream().anyMatch(node -> FenceLabels.hasGuard(node.description()))
        ? ""
        : "no node can run the single writer, because it needs a lease guard, and a task from before the label keeps running without a fence; run a node as root beside its engine, or remove the label "
            + FenceLabels.SINGLE_WRITER;
  }

  /**
   * Returns the doctor's findings, which are the fenced nodes, the takeovers that wait for a fence,
   * and the single writers that no node can run.
   */
  public static List<String> findings(State state) {
    List<String> found = new ArrayList<>();
    for (Node node : state.nodes()) {
      String mark = node.spec().labels().get(FenceLabels.FENCED);
      if (mark != null) {
        found.add(
            "node "
                + node.hostname()
                + (mark.equals(FenceLabels.PENDING)
                    ? " may be fenced, because the fence command has started for it"
                    : " was fenced at " + mark)
                + "; give it access to the storage again, and then run docker node update --label-rm "
                + FenceLabels.FENCED
                + " "
                + node.hostname());
      }
    }
    for (Service service : state.services()) {
      String guard =
          !service.isRemoved() && FenceLabels.isSingleWriter(service.spec())
              ? ofGuards(state, service.spec())
              : "";
      if (!guard.isEmpty()) {
        found.add("service " + service.qualifiedName() + ": " + guard);
      }
    }
    for (Task task : state.tasks()) {
      if (task.status().isStopping() && StorageClaims.needsFence(state, task)) {
        Service service = Objects.requireNonNull(state.service(task.serviceId()));
        found.add("service " + service.qualifiedName() + ": " + task.status().err());
      }
    }
    return found.stream().sorted().toList();
  }

  /** Returns the labelled volumes of a single writer that its spec does not show to be shared. */
  public static List<String> possiblyLocal(ServiceSpec spec) {
    return spec.task().container().mounts().stream()
        .filter(mount -> mount.isLocalData() && SharedStorage.isDeclared(spec, mount))
        .filter(mount ->
            !mount.driverOptions().containsKey("device") && !SharedStorage.isNetworkVolume(mount))
        .map(Mount::source)
        .distinct()
        .toList();
  }
}
