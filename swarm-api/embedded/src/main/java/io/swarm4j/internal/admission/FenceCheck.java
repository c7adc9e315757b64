package io.swarm4j.internal.admission;

import io.swarm4j.model.Check;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Mount;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.volume.internal.SharedStorage;
import java.util.List;

/** Validates the labels that declare a single writer or select a disconnect policy. */
final class FenceCheck {
  private static final String WRITER = "labels." + FenceLabels.SINGLE_WRITER;
  private static final String POLICY = "labels." + FenceLabels.ON_DISCONNECT;
  private static final ServiceId ANY_SERVICE = ServiceId.parse("1".repeat(25));

  private FenceCheck() {}

  static void check(Check check, ServiceSpec spec) {
    String text = spec.labels().get(FenceLabels.ON_DISCONNECT);
    DisconnectPolicy labelled = FenceLabels.labelledPolicy(spec);
    check
        .that(
            text == null || labelled != null,
            POLICY,
            text,
            "keep, fence, or fence with a time such as fence:15s")
        .that(
            labelled == null || spec.disconnect() == null || labelled.equals(spec.disconnect()),
            Fault.Code.CONTRADICTION,
            POLICY,
            text,
            "no such label on a service that has another disconnect policy; remove one of them");
    if (spec.isFenced()) {
      stopsFirst(check, "update", spec.effectiveUpdate());
      stopsFirst(check, "rollback", spec.effectiveRollback());
    }
    if (FenceLabels.isSingleWriter(spec)) {
      DisconnectPolicy chosen = labelled == null ? spec.disconnect() : labelled;
      check.that(
          chosen == null || chosen instanceof DisconnectPolicy.Fence,
          Fault.Code.CONTRADICTION,
          labelled == null ? "disconnect" : POLICY,
          labelled == null ? chosen : text,
          "the policy fence, or none, because a single writer is always fenced");
      mounts(check, spec);
      mode(check, spec);
    }
  }

  private static void stopsFirst(Check check, String name, UpdatePolicy policy) {
    check.that(
        policy.order() == UpdatePolicy.UpdateOrder.STOP_FIRST,
        Fault.Code.CONTRADICTION,
        name + ".order",
        "start-first",
        "stop-first, because the service's labels allow only one task at a time");
  }

  private static void mounts(Check check, ServiceSpec spec) {
    String text = spec.labels().get(FenceLabels.SINGLE_WRITER);
    List<String> writable =
        spec.task().container().mounts().stream()
            .filter(SharedStorage::isWritable)
            .map(Mount::target)
            .filter(target -> !target.contains("{{"))
            .toList();
    check
        .that(
            writable.stream()
                .map(FenceLabels::normalized)
                .toList()
                .containsAll(FenceLabels.targets(spec, FenceLabels.SINGLE_WRITER)),
            Fault.Code.UNKNOWN_REFERENCE,
            WRITER,
            text,
            "the targets of writable bind mounts or named volumes, separated by commas; "
                + (writable.isEmpty()
                    ? "add such a mount, or remove the label"
                    : "choose from " + String.join(", ", writable)))
        .that(
            storage(spec, 1).exclusive().stream().noneMatch(place -> place.contains("{{.")),
            Fault.Code.CONTRADICTION,
            WRITER,
            text,
            "mounts that are the same for each task of a slot; remove the placeholders for the node and the task");
  }

  private static void mode(Check check, ServiceSpec spec) {
    int tasks = SpecValidator.wanted(spec);
    check
        .that(
            !spec.mode().isGlobal(),
            Fault.Code.CONTRADICTION,
            "mode",
            "global",
            "a replicated mode, because every node would run a writer; change the mode, or remove the label "
                + FenceLabels.SINGLE_WRITER)
        .that(
            tasks <= 1 || !storage(spec, 1).conflictsWith(storage(spec, 2)),
            Fault.Code.CONTRADICTION,
            spec.mode().isJob() ? "mode.maxConcurrent" : "mode.replicas",
            tasks,
            "at most 1 with the label "
                + FenceLabels.SINGLE_WRITER
                + "; for more, give each replica its own storage with {{.Task.Slot}} in the mount's source and device");
  }

  private static SharedStorage storage(ServiceSpec spec, int slot) {
    return SharedStorage.of(ANY_SERVICE, spec, new SlotKey.Numbered(slot));
  }
}
