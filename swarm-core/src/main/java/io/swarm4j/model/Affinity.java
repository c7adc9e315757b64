package io.swarm4j.model;

import io.swarm4j.model.internal.Names;
import io.swarm4j.model.internal.NodeAttribute;
import java.util.Locale;
import java.util.Set;

/**
 * A placement rule that keeps the tasks of a service near to, or apart from, the tasks of a named
 * service.
 *
 * <p>An {@code APART} rule applies in both directions. If {@code web} stays apart from {@code
 * batch}, new tasks of {@code batch} also avoid the tasks of {@code web}. The text form of a rule
 * is {@code db by=node.labels.zone weight=50}. See {@code docs/placement.md} in the manual.
 *
 * @param kind whether tasks are placed near to or apart from the named service; null means {@link
 *     Kind#NEAR}
 * @param service the name of the service to be near to or apart from. A service may name itself
 * @param attribute the node attribute that defines what counts as near, such as {@code
 *     node.labels.zone}; null means {@code node.id}, which requires the same node
 * @param weight the weight of a preferred rule, from 1 to 100, or 0 for a required rule
 * @since 0.2.0
 */
public record Affinity(Kind kind, String service, String attribute, int weight) {
  /** The highest weight that a preferred placement rule can have. */
  static final int MAX_WEIGHT = 100;

  private static final String BY = "by";

  /** Whether an affinity rule attracts or repels tasks. */
  public enum Kind {
    /** A task is placed where a task of the named service runs. */
    NEAR,
    /** A task is placed where no task of the named service runs. */
    APART
  }

  /**
   * Creates and validates an affinity rule.
   *
   * @param kind whether tasks are placed near to or apart from the named service; null means {@link
   *     Kind#NEAR}
   * @param service the name of the service to be near to or apart from
   * @param attribute the node attribute that defines what counts as near, such as {@code
   *     node.labels.zone}; null means {@code node.id}, which requires the same node
   * @param weight the weight of a preferred rule, from 1 to 100, or 0 for a required rule
   * @throws InvalidSpecException if the service name or the attribute is invalid, or the weight is
   *     out of range
   */
  public Affinity {
    kind = Copies.or(kind, Kind.NEAR);
    attribute = Copies.or(attribute, NodeAttribute.NODE);
    Check check = Check.of("Affinity");
    Names.dnsLabel(check, service, "service");
    checkRule(check, attribute, weight).orThrow();
  }

  /**
   * Validates the attribute and the weight of an affinity rule or topology limit.
   *
   * @param check the check that collects the faults
   * @param attribute the name of a node attribute
   * @param weight the weight of the rule, from 0 to 100
   * @return the given check
   */
  static Check checkRule(Check check, String attribute, int weight) {
    return check
        .that(isAttribute(attribute), "attribute", attribute, NodeAttribute.ACCEPTED)
        .that(
            weight >= 0 && weight <= MAX_WEIGHT,
            "weight",
            weight,
            "1 to 100 for a preferred rule, or 0 for a required rule");
  }

  private static boolean isAttribute(String text) {
    return NodeAttribute.exists(text) && text.matches("[^\\s,]+");
  }

  /**
   * {@return a required rule that places each task on a node that runs a task of the given service}
   *
   * @param service the name of the service to be near to
   * @throws InvalidSpecException if the service name is invalid
   */
  public static Affinity near(String service) {
    return new Affinity(Kind.NEAR, service, NodeAttribute.NODE, 0);
  }

  /**
   * {@return a required rule that places each task on a node that runs no task of the given
   * service}
   *
   * @param service the name of the service to stay apart from
   * @throws InvalidSpecException if the service name is invalid
   */
  public static Affinity apart(String service) {
    return new Affinity(Kind.APART, service, NodeAttribute.NODE, 0);
  }

  /**
   * {@return a copy of this rule that compares nodes by the given attribute} For example, a rule by
   * {@code node.labels.zone} treats all nodes in one zone as near to each other.
   *
   * @param newAttribute the name of a {@link NodeAttribute}
   * @throws InvalidSpecException if nodes have no such attribute
   */
  public Affinity by(String newAttribute) {
    return new Affinity(kind, service, newAttribute, weight);
  }

  /**
   * {@return a copy of this rule that the scheduler treats as a preference with the given weight}
   *
   * @param newWeight the weight relative to other preferences, from 1 to 100, or 0 to make the rule
   *     required
   * @throws InvalidSpecException if the weight is out of range
   */
  public Affinity wish(int newWeight) {
    return new Affinity(kind, service, attribute, newWeight);
  }

  /**
   * Parses an affinity rule such as {@code db by=node.labels.zone weight=50}.
   *
   * @param kind whether the rule attracts or repels tasks
   * @param text the service name, optionally followed by the options {@code by} and {@code weight}
   * @return the parsed rule
   * @throws InvalidSpecException if the text is malformed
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

  /**
   * {@return whether the scheduler must satisfy this rule, as opposed to treating it as a
   * preference}
   */
  public boolean isRequired() {
    return weight == 0;
  }

  /** Returns this rule in the format that {@link #parse} reads, which does not include the kind. */
  @Override
  public String toString() {
    return service
        + RuleText.option(BY, attribute, NodeAttribute.NODE)
        + RuleText.option(RuleText.WEIGHT, weight, 0);
  }
}
