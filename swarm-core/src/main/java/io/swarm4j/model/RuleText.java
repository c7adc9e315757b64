package io.swarm4j.model;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Parses the text form of a placement rule. The text consists of a subject followed by {@code
 * key=value} options, as in {@code db by=node.labels.zone weight=50}.
 */
final class RuleText {
  /** The name of the option that makes a placement rule a weighted preference. */
  static final String WEIGHT = "weight";

  private final String type;
  private final String text;
  private final String subject;
  private final Map<String, String> options = new LinkedHashMap<>();

  private RuleText(String type, String text, String subject) {
    this.type = type;
    this.text = text;
    this.subject = subject;
  }

  /**
   * Splits the text of a rule into its subject and its options.
   *
   * @param type the path that faults report
   * @param text the text of one rule
   * @param known the names of the permitted options
   * @param example a valid rule to show in the error message
   * @return the parsed rule
   * @throws InvalidSpecException if the subject is missing, or an option is unknown or repeated
   */
  static RuleText parse(String type, String text, Set<String> known, String example) {
    List<String> words = new ArrayList<>(List.of(text.trim().split("\\s+")));
    Map<String, String> options = new LinkedHashMap<>();
    boolean malformed = false;
    while (words.size() > 1) {
      String last = words.getLast();
      int equals = last.indexOf('=');
      if (equals < 1 || !last.substring(0, equals).matches("[a-z-]+")) {
        break;
      }
      String key = last.substring(0, equals);
      malformed |= !known.contains(key) || options.put(key, last.substring(equals + 1)) != null;
      words.removeLast();
    }
    RuleText rule = new RuleText(type, text, String.join(" ", words));
    rule.options.putAll(options);
    if (malformed || rule.subject.isEmpty()) {
      throw rule.invalid(text, "a rule such as " + example);
    }
    return rule;
  }

  /**
   * {@return the subject of the rule, which must be a single word}
   *
   * @throws InvalidSpecException if the subject has several words, which suggests a missing comma
   *     between two rules
   */
  String word() {
    if (subject.contains(" ")) {
      throw invalid(text, "one rule, or commas between rules");
    }
    return subject;
  }

  /**
   * {@return the part of the placement rule that precedes its options} In {@code db weight=50},
   * this is {@code db}.
   */
  String subject() {
    return subject;
  }

  /**
   * {@return the value of an option of the rule}
   *
   * @param key the name of the option
   * @param otherwise the value to return if the rule does not have the option
   */
  String option(String key, String otherwise) {
    return options.getOrDefault(key, otherwise);
  }

  /**
   * {@return the value of a numeric option of the rule}
   *
   * @param key the name of the option
   * @param otherwise the value to return if the rule does not have the option
   * @throws InvalidSpecException if the value is not a non-negative integer
   */
  int number(String key, int otherwise) {
    String value = options.get(key);
    if (value == null) {
      return otherwise;
    }
    if (!value.matches("[0-9]{1,9}")) {
      throw invalid(value, "a whole number after " + key + "= in '" + text + "'");
    }
    return Integer.parseInt(value);
  }

  private InvalidSpecException invalid(String value, String accepted) {
    return new InvalidSpecException(List.of(new Fault(Fault.Code.INVALID, type, value, accepted)));
  }

  /**
   * Formats an option of a placement rule.
   *
   * @param key the name of the option
   * @param value the value of the option
   * @param standard the default value of the option
   * @return {@code key=value} with a leading space, or an empty string if the value is the default
   */
  static String option(String key, Object value, Object standard) {
    return value.equals(standard) ? "" : " " + key + "=" + value;
  }
}
