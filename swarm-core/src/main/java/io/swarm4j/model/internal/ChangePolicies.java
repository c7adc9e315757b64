package io.swarm4j.model.internal;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.ServiceSpec;

/**
 * Decides how a new version of a secret or config reaches a running task. A change of a {@link
 * ChangePolicy} replaces no task, so the policy with which a task has started may differ from the
 * current policy of its service.
 */
public final class ChangePolicies {
  private ChangePolicies() {}

  /**
   * Returns the policy that applies to a running task. This is the service's current policy, unless
   * that needs a file which can be replaced in place and the task has started without one.
   *
   * @param own a reference in the spec with which the task has started
   * @param current the service's current spec
   */
  public static ChangePolicy effective(PayloadReference own, ContainerSpec current) {
    ChangePolicy wanted =
        current.payloads().stream()
            .filter(each ->
                each.isSecret() == own.isSecret()
                    && each.target().equals(own.target())
                    && each.file().equals(own.file()))
            .map(PayloadReference::onChange)
            .findFirst()
            .orElse(own.onChange());
    return wanted.reachesRunningTasks() && !own.onChange().reachesRunningTasks()
        ? ChangePolicy.RESTART
        : wanted;
  }

  /** Returns the spec with the default policy in all references, in order to compare specs. */
  public static ContainerSpec reset(ContainerSpec spec) {
    return spec.payloads().stream().allMatch(each -> each.onChange() == ChangePolicy.RESTART)
        ? spec
        : spec.with(copy ->
            copy.secrets(
                    spec.secrets().stream()
                        .map(each ->
                            new SecretReference(each.secret(), each.file(), ChangePolicy.RESTART))
                        .toList())
                .configs(
                    spec.configs().stream()
                        .map(each ->
                            new ConfigReference(each.config(), each.file(), ChangePolicy.RESTART))
                        .toList()));
  }

  /** Returns the spec with the default policy in all references, in order to compare specs. */
  public static ServiceSpec reset(ServiceSpec spec) {
    return spec.withTask(spec.task().withContainer(reset(spec.task().container())));
  }
}
