package io.swarm4j.internal.api;

import io.swarm4j.internal.admission.ImagePins;
import io.swarm4j.internal.admission.SpecValidator;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What it means to apply a spec to a service that exists. A spec that is applied again undoes
 * nothing that the swarm has done for it since: it keeps the digest of the image, the counter of
 * forced updates and the replicas of an autoscaler, and does not restart an abandoned release.
 *
 * @param spec what the service shall have now, as admission has left it
 * @param isAbandoned whether the spec that was asked for is of an abandoned release
 */
public record AppliedSpec(ServiceSpec spec, boolean isAbandoned) {

  /**
   * @param retries whether the request asks for an abandoned release to be tried again
   */
  static AppliedSpec of(
      Service present,
      ServiceSpec asked,
      ImagePins pins,
      SpecValidator admission,
      boolean retries) {
    ServiceSpec abandoned = abandoned(present);
    ServiceSpec wanted =
        pins.pin(
            asked,
            abandoned != null && !hasImage(present.spec(), asked) ? abandoned : present.spec());
    if (wanted.mode() instanceof ServiceMode.Replicated mode
        && Objects.equals(present.declaredReplicas(), mode.replicas())) {
      wanted = wanted.withMode(present.spec().mode());
    }
    ServiceSpec next = admitted(present, withCounterOf(present.spec(), wanted), admission);
    if (abandoned == null || retries || !isAgain(abandoned, next, asked)) {
      return new AppliedSpec(next, false);
    }
    boolean sameReplicas = next.mode().equals(abandoned.mode()) && !wasScaledSince(present);
    return new AppliedSpec(
        sameReplicas
            ? present.spec()
            : admitted(present, present.spec().withMode(next.mode()), admission),
        true);
  }

  /** Whether a service runs, or has abandoned, the image of a spec, with or without a digest. */
  public static boolean knowsImage(Service service, ServiceSpec spec) {
    ServiceSpec abandoned = abandoned(service);
    return hasImage(service.spec(), spec) || (abandoned != null && hasImage(abandoned, spec));
  }

  private static @Nullable ServiceSpec abandoned(Service service) {
    return service.specAt(service.abandonedVersion());
  }

  private static boolean hasImage(ServiceSpec stored, ServiceSpec asked) {
    return (stored.task().container().image() + "@")
        .startsWith(asked.task().container().image() + "@");
  }

  private static ServiceSpec withCounterOf(ServiceSpec stored, ServiceSpec wanted) {
    TaskSpec task = wanted.task();
    return task.forceUpdate() == 0
        ? wanted.withTask(task.withForceUpdate(stored.task().forceUpdate()))
        : wanted;
  }

  private static ServiceSpec admitted(Service present, ServiceSpec spec, SpecValidator admission) {
    return spec.equals(present.spec()) ? spec : admission.changedService(present, spec);
  }

  /** Whether a spec is the abandoned one, but for its replicas. */
  private static boolean isAgain(ServiceSpec abandoned, ServiceSpec next, ServiceSpec asked) {
    ServiceSpec counted = next.withTask(next.task().withForceUpdate(asked.task().forceUpdate()));
    return withCounterOf(abandoned, counted)
        .withMode(abandoned.mode())
        .withLeftOut(abandoned.leftOut())
        .equals(abandoned);
  }

  private static boolean wasScaledSince(Service service) {
    return service.history().stream()
        .filter(revision -> revision.version() > service.abandonedVersion())
        .anyMatch(revision -> !revision.spec().mode().equals(service.spec().mode()));
  }
}
