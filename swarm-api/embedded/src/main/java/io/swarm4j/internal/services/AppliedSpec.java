package io.swarm4j.internal.services;

import io.swarm4j.internal.admission.ImagePins;
import io.swarm4j.internal.admission.SpecValidator;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.internal.ChangePolicies;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The result of applying a spec to an existing service.
 *
 * <p>Applying the same spec again does not undo what the swarm has done in the meantime. The
 * service keeps its image digest, its forced-update counter and the replicas set by an autoscaler.
 * An update that was aborted or rolled back is not started again.
 *
 * @param spec the spec to store, including any changes made by admission hooks
 * @param isAbandoned whether the requested spec was not applied, because an earlier update to that
 *     spec was aborted or rolled back
 */
public record AppliedSpec(ServiceSpec spec, boolean isAbandoned) {

  /**
   * Computes the spec to store when a user applies the spec {@code asked} to the existing service
   * {@code present}.
   *
   * @param retries whether to start the update even if an earlier update to the same spec was
   *     aborted or rolled back
   */
  public static AppliedSpec of(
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
    if (abandoned == null || retries || !repeatsAbandoned(abandoned, next, asked)) {
      return new AppliedSpec(next, false);
    }
    boolean sameReplicas = next.mode().equals(abandoned.mode()) && !wasScaledSince(present);
    return new AppliedSpec(
        sameReplicas
            ? present.spec()
            : admitted(present, present.spec().withMode(next.mode()), admission),
        true);
  }

  /**
   * Returns whether the service already knows the image of {@code spec}. The image is compared with
   * that of the service's current spec, and with that of its aborted or rolled-back update, if
   * there is one. If the image of {@code spec} has no digest, it also matches the same image with
   * any digest.
   */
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

  /**
   * Returns whether {@code next} is the same spec as {@code abandoned}, apart from the number of
   * replicas and the change policies.
   *
   * @param abandoned the spec of an earlier update that was aborted or rolled back
   */
  private static boolean repeatsAbandoned(
      ServiceSpec abandoned, ServiceSpec next, ServiceSpec asked) {
    ServiceSpec counted = next.withTask(next.task().withForceUpdate(asked.task().forceUpdate()));
    return ChangePolicies.reset(withCounterOf(abandoned, counted))
        .withMode(abandoned.mode())
        .withLeftOut(abandoned.leftOut())
        .equals(ChangePolicies.reset(abandoned));
  }

  private static boolean wasScaledSince(Service service) {
    return service.history().stream()
        .filter(revision -> revision.version() > service.abandonedVersion())
        .anyMatch(revision -> !revision.spec().mode().equals(service.spec().mode()));
  }
}
