package io.swarm4j.internal.admission;

import io.swarm4j.model.Check;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Mount;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.internal.LabelReader;
import io.swarm4j.model.internal.ReleaseLabels;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Validates the jobs and canary tasks that a service's update policy requires before an update may
 * proceed. A job is rejected if it cannot run. Canary tasks are rejected if the service cannot
 * safely run an extra task.
 */
final class ReleaseCheck {
  private ReleaseCheck() {}

  /**
   * Validates the settings of {@code spec} that make an update wait for jobs or canary tasks. Each
   * invalid setting is recorded in {@code check}.
   *
   * @param present the service's current spec, or null for a new service
   * @param specs looks up a service's spec by name, including specs written by the same request
   * @param alone whether the request writes only this service, without the other services of its
   *     stack
   */
  static void check(
      Check check,
      ServiceSpec spec,
      @Nullable ServiceSpec present,
      Function<String, @Nullable ServiceSpec> specs,
      boolean alone) {
    UpdatePolicy policy = spec.effectiveUpdate();
    List<String> known = present == null ? List.of() : present.effectiveUpdate().before();
    for (String name : policy.before()) {
      ServiceSpec job =
          ReleaseLabels.jobNames(spec, name).stream()
              .map(specs)
              .filter(Objects::nonNull)
              .findFirst()
              .orElse(null);
      if (job == null) {
        // The spec names a job that must run before each update, but that job does not exist.
        // Accept this if the job may still be created, because the docker CLI creates the services
        // of a stack in any order. The service's update then waits for the job.
        boolean mayCome = alone && (ReleaseLabels.isOfStack(spec) || known.contains(name));
        check.that(
            mayCome,
            Fault.Code.UNKNOWN_REFERENCE,
            "update.before",
            name,
            "an existing job; create it first");
      } else {
        check
            .that(
                job.mode().isJob(),
                Fault.Code.CONTRADICTION,
                "update.before",
                name,
                "a job: a service of the mode replicated-job or global-job")
            .that(
                job.effectiveJob().required().isEmpty(),
                Fault.Code.CONTRADICTION,
                "update.before",
                name,
                "a job without required parameters; give them defaults");
      }
    }
    check
        .that(
            !spec.effectiveRollback().holdsReleases(),
            Fault.Code.CONTRADICTION,
            "rollback",
            ReleaseLabels.write(spec.effectiveRollback()).keySet(),
            "no jobs, canaries or approval, because a rollback always starts immediately; set them"
                + " in the update policy instead")
        .that(
            policy.canaryShare() == null || policy.canaries() > 0,
            Fault.Code.CONTRADICTION,
            "update.canaryShare",
            policy.canaryShare(),
            "canaryShare requires canaries; set the number of canaries, or remove canaryShare")
        .that(
            policy.promoteAfter() == null || policy.canaries() > 0 || policy.approval(),
            Fault.Code.CONTRADICTION,
            "update.promoteAfter",
            policy.promoteAfter(),
            "promoteAfter requires canaries or approval; set one of them, or remove promoteAfter")
        .that(
            !LabelReader.isAny(ReleaseLabels.PREFIX, spec.labels())
                || (present != null && LabelReader.isAny(ReleaseLabels.PREFIX, present.labels())),
            Fault.Code.UNSUPPORTED,
            "labels",
            ReleaseLabels.PREFIX + "*",
            "no such labels, because they work only in compose files and the docker CLI; in Java,"
                + " set the fields of UpdatePolicy");
    if (policy.canaries() > 0) {
      canaries(check, spec, policy);
    }
  }

  private static void canaries(Check check, ServiceSpec spec, UpdatePolicy policy) {
    String obstacle = obstacle(spec);
    Integer share = policy.canaryShare();
    check
        .that(
            obstacle.isEmpty(),
            Fault.Code.CONTRADICTION,
            "update.canaries",
            policy.canaries(),
            "0 on a service that " + obstacle + "; use approval to hold its releases")
        .that(
            share == null || share == 0 || spec.endpoint().mode() == EndpointSpec.EndpointMode.VIP,
            Fault.Code.CONTRADICTION,
            "update.canaryShare",
            share,
            "0 or no value, because clients choose the task themselves in the endpoint mode dnsrr");
  }

  /** Returns the reason why the service cannot run canary tasks, or an empty string if it can. */
  private static String obstacle(ServiceSpec spec) {
    if (spec.isFenced()) {
      return "is fenced, because a canary would work beside the task of each slot";
    }
    if (spec.endpoint().ports().stream()
        .anyMatch(port -> port.publishMode() == PortSpec.PublishMode.HOST)) {
      return "publishes a port in host mode, which two tasks of a node cannot share";
    }
    if (spec.task().networks().stream().anyMatch(network -> network.address() != null)) {
      return "has a fixed address, which only one task can have";
    }
    for (Mount mount : spec.task().container().mounts()) {
      String source = mount.source();
      boolean ofSlot = source != null && source.contains(".Task.Slot");
      if (ofSlot || (mount.isLocalData() && !mount.readOnly())) {
        return "keeps data in the mount "
            + mount.target()
            + ", because a canary would be a second writer or start without the data";
      }
    }
    return "";
  }
}
