package io.swarm4j.model;

import io.swarm4j.model.internal.NodeAttribute;
import java.util.Set;

/**
 * Limits how the tasks of a service are distributed over the values of a node attribute, such as
 * zones. The text form is {@code node.labels.zone skew=1 replicas=3 weight=50}. See {@code
 * docs/placement.md} in the manual.
 *
 * @param attribute the name of the {@link NodeAttribute} that groups the nodes, such as {@code
 *     node.labels.zone}
 * @param maxSkew the number of tasks by which a group may exceed the group with the fewest tasks,
 *     or 0 for no limit. Only groups with a node that may run the service are compared
 * @param maxReplicas the maximum number of tasks in one group, or 0 for no limit
 * @param weight the weight of a preferred limit, from 1 to 100, or 0 for a required limit
 * @since 0.2.0
 */
public record TopologyLimit(String attribute, int maxSkew, int maxReplicas, int weight) {
  private static final String SKEW = "skew";
  private static final String REPLICAS = "replicas";

  /**
   * Creates and validates a topology limit.
   *
   * @param attribute the name of the {@link NodeAttribute} that groups the nodes, such as {@code
   *     node.labels.zone}
   * @param maxSkew the number of tasks by which a group may exceed the group with the fewest tasks,
   *     or 0 for no limit
   * @param maxReplicas the maximum number of tasks in one group, or 0 for no limit
   * @param weight the weight of a preferred limit, from 1 to 100, or 0 for a required limit
   * @throws InvalidSpecException if the attribute is unknown, a number is out of range, or both
   *     {@code maxSkew} and {@code maxReplicas} are 0
   */
  public TopologyLimit {
    Affinity.checkRule(Check.of("TopologyLimit").present(attribute, "attribute"), attribute, weight)
        .that(maxSkew >= 0, "maxSkew", maxSkew, "1 or more, 0 for no limit")
        .that(maxReplicas >= 0, "maxReplicas", maxReplicas, "1 or more, 0 for no limit")
        .that(
            maxSkew != 0 || maxReplicas != 0,
            Fault.Code.MISSING,
            "maxSkew",
            maxSkew,
            "a maximum skew or a maximum number of replicas, as in node.labels.zone skew=1")
        .orThrow();
  }

  /**
   * {@return a required limit that spreads tasks evenly over the values of a node attribute}
   *
   * @param attribute the attribute that groups the nodes, such as {@code node.labels.zone}
   * @param maxSkew the maximum difference between the task counts of two groups, at least 1
   * @throws InvalidSpecException if the attribute is unknown, or the skew is less than 1
   */
  public static TopologyLimit skew(String attribute, int maxSkew) {
    return new TopologyLimit(attribute, maxSkew, 0, 0);
  }

  /**
   * {@return a required limit on the number of tasks for each value of a node attribute}
   *
   * @param attribute the attribute that groups the nodes, such as {@code node.labels.zone}
   * @param maxReplicas the maximum number of tasks in one group, at least 1
   * @throws InvalidSpecException if the attribute is unknown, or the number is less than 1
   */
  public static TopologyLimit replicas(String attribute, int maxReplicas) {
    return new TopologyLimit(attribute, 0, maxReplicas, 0);
  }

  /**
   * {@return a copy of this limit that the scheduler treats as a preference with the given weight}
   *
   * @param newWeight the weight relative to other preferences, from 1 to 100, or 0 to make the
   *     limit required
   * @throws InvalidSpecException if the weight is out of range
   */
  public TopologyLimit wish(int newWeight) {
    return new TopologyLimit(attribute, maxSkew, maxReplicas, newWeight);
  }

  /**
   * Parses a topology limit such as {@code node.labels.zone skew=1}.
   *
   * @param text a node attribute, followed by the options {@code skew}, {@code replicas} or both,
   *     and optionally by {@code weight}
   * @return the parsed limit
   * @throws InvalidSpecException if the text is malformed
   */
  public static TopologyLimit parse(String text) {
    RuleText rule =
        RuleText.parse(
            "topology",
            text,
            Set.of(SKEW, REPLICAS, RuleText.WEIGHT),
            "node.labels.zone skew=1 replicas=3");
    return new TopologyLimit(
        rule.word(),
        rule.number(SKEW, 0),
        rule.number(REPLICAS, 0),
        rule.number(RuleText.WEIGHT, 0));
  }

  /**
   * {@return whether the scheduler must satisfy this limit, as opposed to treating it as a
   * preference}
   */
  public boolean isRequired() {
    return weight == 0;
  }

  /** Returns this limit in the format that {@link #parse} reads. */
  @Override
  public String toString() {
    return attribute
        + RuleText.option(SKEW, maxSkew, 0)
        + RuleText.option(REPLICAS, maxReplicas, 0)
        + RuleText.option(RuleText.WEIGHT, weight, 0);
  }
}
