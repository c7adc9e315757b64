package io.swarm4j.model;

import java.util.Locale;
import java.util.Set;

/**
 * A service whose tasks shall be near, or apart from, the tasks that are placed.
 *
 * <p>It works from both sides: where a service stays apart from another, the tasks of the other
 * stay apart from its own, too. As text: {@code db by=node.labels.zone weight=50}.
 *
 * @param kind near or apart
 * @param service name of the service, which may be the one that has the rule
 * @param attribute what the tasks share or not, as in a {@link Constraint}: {@code node.id}, the
 *     default, is the node itself
 * @param weight how much it counts as a wish, from 1 to 100; 0 if it must hold
 */
public record Affinity(Kind kind, String service, String attribute, int weight) {
  static final int MAX_WEIGHT = 100;
  private static final String BY = "by";

  /** Together or not. */
  public enum Kind {
    NEAR,
    APART
  }

  public Affinity {
    kind = Copies.or(kind, Kind.NEAR);
    attribute = Copies.or(attribute, NodeAttribute.NODE);
    Check check = Check.of("Affinity");
    Names.dnsLabel(check, service, "service");
    checkRule(check, attribute, weight).orThrow();
  }

  static Check checkRule(Check check, String attribute, int weight) {
    return check
        .that(isAttribute(attribute), "attribute", attribute, NodeAttribute.ACCEPTED)
        .that(
            weight >= 0 && weight <= MAX_WEIGHT,
            "weight",
            weight,
            "1 to 100 for a wish, 0 for what must hold");
  }

  private static boolean isAttribute(String text) {
    return NodeAttribute.exists(text) && text.matches("[^\\s,]+");
  }

  /** On a node with a task of that service. */
  public static Affinity near(String service) {
    return new Affinity(Kind.NEAR, service, NodeAttribute.NODE, 0);
  }

  /** On a node without a task of that service. */
  public static Affinity apart(String service) {
    return new Affinity(Kind.APART, service, NodeAttribute.NODE, 0);
  }

  /** The same by another attribute, such as {@code node.labels.zone}. */
  public Affinity by(String newAttribute) {
    return new Affinity(kind, service, newAttribute, weight);
  }

  /** The same as a wish. */
  public Affinity wish(int newWeight) {
    return new Affinity(kind, service, attribute, newWeight);
  }

  /**
   * Reads the text form.
   *
   * @throws InvalidSpecException if it is malformed
   */
  public static Affinity parse(Kind kind, String text) {
    RuleText rule =
        RuleText.parse(
            kind.name().toLowerCase(Locale.ROOT),
            text,
            Set.of(BY, RuleText.WEIGHT),
            "db by=node.labels.zone weight=50");
    return new Affinity(
        kind, rule.word(), rule.option(BY, NodeAttribute.NODE), rule.number(RuleText.WEIGHT, 0));
  }

  /** Whether it holds for every task, or is a wish only. */
  public boolean isRequired() {
    return weight == 0;
  }

  /** The text form without the kind. */
  @Override
  public String toString() {
    return service
        + RuleText.option(BY, attribute, NodeAttribute.NODE)
        + RuleText.option(RuleText.WEIGHT, weight, 0);
  }
}
