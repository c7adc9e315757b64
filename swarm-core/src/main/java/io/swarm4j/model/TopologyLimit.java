package io.swarm4j.model;

import java.util.Set;

/**
 * How the tasks of a service may be distributed over the values of a node attribute. As text:
 * {@code node.labels.zone skew=1 replicas=3 weight=50}.
 *
 * @param attribute as in a {@link Constraint}, such as {@code node.labels.zone}
 * @param maxSkew by how many tasks a value may exceed the one with the fewest, among the values of
 *     the nodes that may run the service; 0 for no limit
 * @param maxReplicas most tasks on the nodes of one value; 0 for no limit
 * @param weight how much it counts as a wish, from 1 to 100; 0 if it must hold
 */
public record TopologyLimit(String attribute, int maxSkew, int maxReplicas, int weight) {
  private static final String SKEW = "skew";
  private static final String REPLICAS = "replicas";

  public TopologyLimit {
    Affinity.checkRule(Check.of("TopologyLimit").present(attribute, "attribute"), attribute, weight)
        .that(maxSkew >= 0, "maxSkew", maxSkew, "1 or more, 0 for no limit")
        .that(maxReplicas >= 0, "maxReplicas", maxReplicas, "1 or more, 0 for no limit")
        .that(
            maxSkew != 0 || maxReplicas != 0,
            Fault.Code.MISSING,
            "maxSkew",
            maxSkew,
            "a largest skew or a largest number of replicas, as in node.labels.zone skew=1")
        .orThrow();
  }

  /** The number of tasks on the nodes of each value differs by at most {@code maxSkew}. */
  public static TopologyLimit skew(String attribute, int maxSkew) {
    return new TopologyLimit(attribute, maxSkew, 0, 0);
  }

  /** At most {@code maxReplicas} tasks on the nodes of each value. */
  public static TopologyLimit replicas(String attribute, int maxReplicas) {
    return new TopologyLimit(attribute, 0, maxReplicas, 0);
  }

  /** The same as a wish. */
  public TopologyLimit wish(int newWeight) {
    return new TopologyLimit(attribute, maxSkew, maxReplicas, newWeight);
  }

  /**
   * Reads the text form.
   *
   * @throws InvalidSpecException if it is malformed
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

  /** Whether it holds for every task, or is a wish only. */
  public boolean isRequired() {
    return weight == 0;
  }

  /** The text form. */
  @Override
  public String toString() {
    return attribute
        + RuleText.option(SKEW, maxSkew, 0)
        + RuleText.option(REPLICAS, maxReplicas, 0)
        + RuleText.option(RuleText.WEIGHT, weight, 0);
  }
}
