package io.swarm4j.model;

import static io.swarm4j.model.Placement.Platform.imageArchitecture;

import io.swarm4j.model.internal.NodeAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A condition that a node must satisfy to run a task, such as {@code node.role==manager}.
 *
 * <p>Parsing and matching follow Docker. The parser searches for {@code ==} before {@code !=}, and
 * trims both sides. Values are compared as whole strings, ignoring case. A missing label equals the
 * empty string, and an unknown key never matches. An architecture matches under any of its names,
 * such as {@code amd64} and {@code x86_64}. See {@code docs/placement.md} in the manual.
 *
 * @param key the name of a {@link NodeAttribute}, such as {@code node.labels.zone}
 * @param operator the comparison operator
 * @param value the value that the attribute is compared with
 * @param written the original expression if it contains spaces around its parts, or else an empty
 *     string. This component is ignored by {@link #equals}
 */
public record Constraint(String key, Operator operator, String value, String written) {
  private static final String NODE_LABELS = "node.labels.";
  private static final String ENGINE_LABELS = "engine.labels.";
  private static final Pattern KEY = Pattern.compile("(?i)[a-z_][a-z0-9\\-_.]+");
  private static final Pattern VALUE = Pattern.compile("(?i)[a-z0-9:\\-_\\s.*()?+\\[\\]\\\\^$|/]+");

  /** The operator that compares a node attribute with the value of a constraint. */
  public enum Operator {
    /** The operator {@code ==}, which matches nodes whose attribute equals the value. */
    EQUAL("=="),
    /** The operator {@code !=}, which matches nodes whose attribute differs from the value. */
    NOT_EQUAL("!=");

    private final String text;

    Operator(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /**
   * Creates and validates a constraint.
   *
   * @param key the name of a {@link NodeAttribute}, such as {@code node.labels.zone}
   * @param operator the comparison operator
   * @param value the value that the attribute is compared with
   * @param written the original expression if it contains spaces around its parts, or else an empty
   *     string
   * @throws InvalidSpecException if the key or the value is malformed
   * @since 0.2.0
   */
  public Constraint {
    written = Copies.or(written, "");
    Check.of("Constraint")
        .that(KEY.matcher(key).matches(), "key", key, "a key such as node.role or node.labels.zone")
        .that(
            VALUE.matcher(value).matches(),
            "value",
            value,
            "letters, digits, spaces and :-_.*()?+[]\\^$|/")
        .orThrow();
  }

  /**
   * Parses a constraint such as {@code node.role==manager}.
   *
   * @param expression a key, the operator {@code ==} or {@code !=}, and a value
   * @return the parsed constraint
   * @throws InvalidSpecException if the expression has no operator, or its key or value is
   *     malformed
   */
  public static Constraint parse(String expression) {
    for (Operator operator : Operator.values()) {
      int at = expression.indexOf(operator.text);
      if (at >= 0) {
        String key = expression.substring(0, at).trim();
        String value = expression.substring(at + operator.text.length()).trim();
        boolean plain = expression.length() == (key + operator + value).length();
        return new Constraint(key, operator, value, plain ? "" : expression);
      }
    }
    throw new InvalidSpecException(
        List.of(
            new Fault(
                Fault.Code.INVALID,
                "Constraint",
                expression,
                "one operator from ==, !=, as in node.role==manager")));
  }

  /**
   * Parses several constraints, and reports the faults of all of them in one exception.
   *
   * @param expressions the expressions, each in the format of {@link #parse}
   * @return the parsed constraints, in the given order
   * @throws InvalidSpecException if any expression is malformed
   */
  public static List<Constraint> parseAll(List<String> expressions) {
    List<Constraint> parsed = new ArrayList<>();
    List<Fault> faults = new ArrayList<>();
    for (int i = 0; i < expressions.size(); i++) {
      try {
        parsed.add(parse(expressions.get(i)));
      } catch (InvalidSpecException refused) {
        int index = i;
        refused.faults().forEach(fault -> faults.add(fault.under("constraints[" + index + "]")));
      }
    }
    if (!faults.isEmpty()) {
      throw new InvalidSpecException(faults);
    }
    return List.copyOf(parsed);
  }

  /**
   * Checks whether the key of this constraint names a node attribute. No node can satisfy a
   * constraint with an unknown key.
   *
   * @return a message that reports the unknown key and suggests a correction, or an empty string if
   *     the key is known
   * @since 0.2.0
   */
  public String misnomer() {
    if (NodeAttribute.exists(key)) {
      return "";
    }
    String first = key.toLowerCase(Locale.ROOT);
    boolean mistyped = first.startsWith("node.") || first.startsWith("engine.");
    return "nodes have no attribute '"
        + key
        + "'; use "
        + (mistyped ? NodeAttribute.ACCEPTED : NODE_LABELS + key + " to match a node label");
  }

  /**
   * {@return whether the given node satisfies this constraint}
   *
   * @param node the node to test
   */
  public boolean matches(Node node) {
    String lowerKey = key.toLowerCase(Locale.ROOT);
    return switch (lowerKey) {
      case "node.id" -> compare(node.id().toString());
      case "node.hostname" -> compare(node.description().hostname());
      case "node.ip" -> matchesAddress(node.status().address());
      case "node.role" -> compare(node.role().name());
      case "node.platform.os" -> compare(node.description().platform().os());
      case "node.platform.arch" ->
          isMet(
              imageArchitecture(node.description().platform().architecture())
                  .equals(imageArchitecture(value)));
      default -> {
        if (lowerKey.startsWith(NODE_LABELS)) {
          yield compare(node.spec().labels().getOrDefault(key.substring(NODE_LABELS.length()), ""));
        } else if (lowerKey.startsWith(ENGINE_LABELS)) {
          String label = key.substring(ENGINE_LABELS.length());
          yield compare(node.description().engineLabels().getOrDefault(label, ""));
        }
        yield false;
      }
    };
  }

  private boolean compare(String actual) {
    return isMet(actual.equalsIgnoreCase(value));
  }

  private boolean isMet(boolean equal) {
    return equal == (operator == Operator.EQUAL);
  }

  private boolean matchesAddress(String address) {
    try {
      Ip wanted = value.contains("/") ? null : Ip.parse(value);
      Subnet range = value.contains("/") ? Subnet.parse(value) : null;
      Ip actual = address.isEmpty() ? null : Ip.parse(address);
      boolean inside =
          range == null ? actual != null && actual.equals(wanted) : range.contains(actual);
      return isMet(inside);
    } catch (InvalidSpecException notAnAddress) {
      return false;
    }
  }

  /**
   * {@return the expression exactly as it was parsed, including any spaces} The original text is
   * kept because clients look up constraints by their text.
   *
   * @since 0.2.0
   */
  public String asWritten() {
    return written.isEmpty() ? toString() : written;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Constraint that
        && key.equals(that.key)
        && operator == that.operator
        && value.equals(that.value);
  }

  @Override
  public int hashCode() {
    return Objects.hash(key, operator.text, value);
  }

  @Override
  public String toString() {
    return key + operator + value;
  }
}
