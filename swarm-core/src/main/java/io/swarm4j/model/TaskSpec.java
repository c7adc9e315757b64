package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.internal.RecordText;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The template for the tasks of a service, which specifies their program, resources, placement and
 * networks.
 *
 * @param container the program and its environment
 * @param resources the resource limits and reservations; null means none
 * @param restart the policy for replacing a task that has exited, or null for {@link
 *     RestartPolicy#DEFAULT}
 * @param placement the rules for choosing a node; null allows any node
 * @param networks the networks to attach the task to, without duplicates
 * @param dependsOn the services that must reach a given state before the task starts
 * @param logDriver the log driver for the task's output, or null for the node's default
 * @param forceUpdate a counter that starts at 0. Changing it replaces all tasks, even if nothing
 *     else has changed
 */
@RecordBuilder
public record TaskSpec(
    ContainerSpec container,
    ResourceRequirements resources,
    @Nullable RestartPolicy restart,
    Placement placement,
    List<NetworkAttachmentSpec> networks,
    List<Dependency> dependsOn,
    @Nullable LogDriver logDriver,
    long forceUpdate)
    implements TaskSpecBuilder.With {

  /**
   * Creates and validates a task spec. Null lists are treated as empty.
   *
   * @param container the program and its environment
   * @param resources the resource limits and reservations; null means none
   * @param restart the policy for replacing a task that has exited, or null for {@link
   *     RestartPolicy#DEFAULT}
   * @param placement the rules for choosing a node; null allows any node
   * @param networks the networks to attach the task to, without duplicates
   * @param dependsOn the services that must reach a given state before the task starts
   * @param logDriver the log driver for the task's output, or null for the node's default
   * @param forceUpdate a counter that starts at 0
   * @throws InvalidSpecException if the container is missing, a network or dependency is listed
   *     twice, or {@code forceUpdate} is negative
   */
  public TaskSpec {
    resources = Copies.or(resources, ResourceRequirements.NONE);
    placement = Copies.or(placement, Placement.ANYWHERE);
    networks = Copies.list(networks);
    dependsOn = Copies.list(dependsOn);
    Check.of("TaskSpec")
        .present(container, "container")
        .unique(networks, NetworkAttachmentSpec::network, "networks")
        .unique(dependsOn, Dependency::service, "dependsOn")
        .that(forceUpdate >= 0, "forceUpdate", forceUpdate, "0 or more")
        .orThrow();
  }

  /**
   * {@return a spec for a task that runs the given image with default settings}
   *
   * @param image the image reference, such as {@code nginx:1.27}
   * @throws InvalidSpecException if the image reference is missing or malformed
   */
  public static TaskSpec of(String image) {
    return TaskSpecBuilder.builder().container(ContainerSpec.of(image)).build();
  }

  /** {@return a new builder with default values, on which only the container must be set} */
  public static TaskSpecBuilder builder() {
    return TaskSpecBuilder.builder();
  }

  /** {@return the restart policy, or {@link RestartPolicy#DEFAULT} if this spec sets none} */
  public RestartPolicy effectiveRestart() {
    return Copies.or(restart, RestartPolicy.DEFAULT);
  }

  /**
   * The log driver that receives the output of a task.
   *
   * @param name the name of the driver, such as {@code json-file}
   * @param options the options of the driver
   */
  public record LogDriver(String name, Map<String, String> options) {
    /**
     * Creates log driver settings. A null map of options is treated as empty.
     *
     * @param name the name of the driver, such as {@code json-file}
     * @param options the options of the driver
     */
    public LogDriver {
      options = Copies.map(options);
    }

    /** {@return a description that hides the values which could be passwords, as events do} */
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }
}
