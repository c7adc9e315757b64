package io.swarm4j.model;

import java.util.Set;

/**
 * A condition on a node that is preferred to hold. As text: {@code node.labels.disk==ssd
 * weight=20}.
 *
 * @param constraint the condition
 * @param weight how much it counts beside other wishes, from 1 to 100
 */
public record SoftConstraint(Constraint constraint, int weight) {

  public SoftConstraint {
    Check.of("SoftConstraint")
        .present(constraint, "constraint")
        .that(weight >= 1 && weight <= Affinity.MAX_WEIGHT, "weight", weight, "1 to 100")
        .orThrow();
  }

  /**
   * Reads the text form; without a weight it is 1.
   *
   * @throws InvalidSpecException if it is malformed
   */
  public static SoftConstraint parse(String text) {
    RuleText rule =
        RuleText.parse("prefer", text, Set.of(RuleText.WEIGHT), "node.labels.disk==ssd weight=20");
    return new SoftConstraint(Constraint.parse(rule.subject()), rule.number(RuleText.WEIGHT, 1));
  }

  /** The text form. */
  @Override
  public String toString() {
    return constraint + RuleText.option(RuleText.WEIGHT, weight, 1);
  }
}
