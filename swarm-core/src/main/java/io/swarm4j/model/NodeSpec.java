package io.swarm4j.model;

import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.internal.NodeLabels;
import io.swarm4j.model.internal.RecordText;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node that operators can change.
 *
 * @param name an optional name for the node, or null
 * @param labels the labels that placement rules match as {@code node.labels.<key>}. The labels in
 *     {@link NodeLabels} also limit what services can use of the node
 * @param role the desired role; null means {@code WORKER}
 * @param availability whether the node may receive and keep tasks; null means {@code ACTIVE}
 */
public record NodeSpec(
    @Nullable String name, Map<String, String> labels, NodeRole role, Availability availability) {

  /**
   * Creates and validates a node spec. A null map of labels is treated as empty.
   *
   * @param name an optional name for the node, or null
   * @param labels the labels that placement rules match as {@code node.labels.<key>}
   * @param role the desired role; null means {@code WORKER}
   * @param availability whether the node may receive and keep tasks; null means {@code ACTIVE}
   * @throws InvalidSpecException if the key of a label is blank
   */
  public NodeSpec {
    labels = Copies.map(labels);
    role = Copies.or(role, NodeRole.WORKER);
    availability = Copies.or(availability, Availability.ACTIVE);
    Check check = Check.of("NodeSpec");
    for (String key : labels.keySet()) {
      check.that(!key.isBlank(), Fault.Code.MISSING, "labels", key, "a label key");
    }
    check.orThrow();
  }

  /**
   * {@return a spec for an active node with the given role and no labels}
   *
   * @param role the desired role of the node
   */
  public static NodeSpec of(NodeRole role) {
    return new NodeSpec(null, Map.of(), role, Availability.ACTIVE);
  }

  /**
   * {@return a copy of this spec with the given availability}
   *
   * @param newAvailability whether the node may receive and keep tasks
   */
  public NodeSpec withAvailability(Availability newAvailability) {
    return new NodeSpec(name, labels, role, newAvailability);
  }

  /**
   * {@return a copy of this spec with the given role}
   *
   * @param newRole the desired role of the node
   */
  public NodeSpec withRole(NodeRole newRole) {
    return new NodeSpec(name, labels, newRole, availability);
  }

  /**
   * {@return a copy of this spec with the given labels}
   *
   * @param newLabels the labels that replace the current ones
   * @throws InvalidSpecException if the key of a label is blank
   */
  public NodeSpec withLabels(Map<String, String> newLabels) {
    return new NodeSpec(name, newLabels, role, availability);
  }

  /** {@return a description in which control characters are escaped} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
