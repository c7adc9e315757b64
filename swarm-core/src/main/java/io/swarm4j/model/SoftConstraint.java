package io.swarm4j.model;

import java.util.Set;

/**
 * A constraint that the scheduler prefers a node to satisfy, but does not require. Its text form is
 * {@code node.labels.disk==ssd weight=20}.
 *
 * @param constraint the preferred condition
 * @param weight the weight relative to the service's other preferences, from 1 to 100
 * @since 0.2.0
 */
public record SoftConstraint(Constraint constraint, int weight) {

  /**
   * Creates and validates a soft constraint.
   *
   * @param constraint the preferred condition
   * @param weight the weight relative to the service's other preferences, from 1 to 100
   * @throws InvalidSpecException if the constraint is null, or the weight is out of range
   */
  public SoftConstraint {
    Check.of("SoftConstraint")
        .present(constraint, "constraint")
        .that(weight >= 1 && weight <= Affinity.MAX_WEIGHT, "weight", weight, "1 to 100")
        .orThrow();
  }

  /**
   * Parses a soft constraint such as {@code node.labels.disk==ssd weight=20}.
   *
   * @param text a constraint, optionally followed by a weight. The default weight is 1
   * @return the parsed soft constraint
   * @throws InvalidSpecException if the text is malformed
   */
  public static SoftConstraint parse(String text) {
    RuleText rule =
        RuleText.parse("prefer", text, Set.of(RuleText.WEIGHT), "node.labels.disk==ssd weight=20");
    return new SoftConstraint(Constraint.parse(rule.subject()), rule.number(RuleText.WEIGHT, 1));
  }

  /** Returns this soft constraint in the format that {@link #parse} reads. */
  @Override
  public String toString() {
    return constraint + RuleText.option(RuleText.WEIGHT, weight, 1);
  }
}
