package io.swarm4j.model.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Uses heuristics to find the parts of a value that may be passwords or tokens, as opposed to
 * ordinary words.
 */
final class LikelySecrets {
  private static final String NAME = "(?:pass|pw|secret|token|key|credential|auth|salt)";
  private static final Pattern SECRET_NAME = Pattern.compile(NAME, Pattern.CASE_INSENSITIVE);

  /**
   * Matches one value in a command line or setting, which is either a single word or a quoted
   * string.
   */
  private static final String VALUE =
      "(?:'([^'\\n]{3,256}+)'|\"([^\"\\n]{3,256}+)\"|[\"']?([^\\s\"'&;,]{3,}+))";

  /**
   * Patterns for the positions in which passwords typically appear. In each match, the one
   * capturing group that matched holds the password.
   */
  private static final List<Pattern> CREDENTIALS =
      Stream.of(
              // Matches user:password@host with an optional user, and Oracle's user/password@host.
              "(?<=[\\w/]):(?!//)(?![\\w:+.-]{0,64}://)([^\\s@]{3,256}+)@",
              "(?<![\\w./-])\\w{1,64}+/([^\\s/:]{3,256})@(?!sha256:)",
              // Matches password=value.
              NAME + "\\w{0,20}+[\"']?\\s{0,8}[=:]\\s{0,8}" + VALUE,
              // Matches "--password value", and "password value" at the start of a line.
              "(?:^|(?<!\\w)-)[\\w-]{0,20}" + NAME + "[\\w-]{0,20}+ {1,8}" + VALUE,
              // Matches the SQL clauses PASSWORD 'value' and IDENTIFIED BY 'value'.
              "(?:password|identified by) {1,8}(?=[\"'])" + VALUE,
              // Matches the short password options of mysql, redis-cli and similar tools, unless a
              // path or number follows.
              "(?<!\\S)(?:-p|-[apw] {1,8}(?![-/.$]|\\d{1,5}(?!\\w)))" + VALUE,
              // Matches curl's -u user:password.
              "(?<!\\S)(?:-u|--user)[ =][\"']?[^\\s:]{0,64}+:" + VALUE)
          .map(place -> Pattern.compile(place, Pattern.CASE_INSENSITIVE | Pattern.MULTILINE))
          .toList();

  private static final Pattern TOKEN = Pattern.compile("[\\p{L}\\p{N}]{6,}+");
  private static final Pattern WORDS =
      Pattern.compile("(?:\\p{Lu}?\\p{Ll}{2,14}+(?!\\p{Ll})){1,6}+|\\p{Lu}{1,14}+");
  private static final Pattern UNPRONOUNCEABLE =
      Pattern.compile("[b-df-hj-np-tv-xz]{5}", Pattern.CASE_INSENSITIVE);

  private LikelySecrets() {}

  /**
   * Returns whether the name of a variable, label or option suggests that its value is a secret.
   */
  static boolean suggestsSecret(String name) {
    return SECRET_NAME.matcher(name).find();
  }

  /**
   * Returns the parts of a value that are in typical password positions, such as after {@code
   * password=} or in a URL.
   */
  static List<String> credentials(String value) {
    return CREDENTIALS.stream()
        .flatMap(place -> place.matcher(value).results())
        .flatMap(found -> IntStream.rangeClosed(1, found.groupCount()).mapToObj(found::group))
        .filter(Objects::nonNull)
        .toList();
  }

  /**
   * Returns the alphanumeric tokens of a value that look random, rather than like natural-language
   * words.
   */
  static List<String> randomParts(String value) {
    List<String> parts =
        new ArrayList<>(TOKEN.matcher(value).results().map(MatchResult::group).toList());
    parts.removeIf(part -> WORDS.matcher(part).matches() && !UNPRONOUNCEABLE.matcher(part).find());
    return parts;
  }
}
