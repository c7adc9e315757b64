package io.swarm4j.model.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tells the parts of a value that may be a password from its ordinary words. */
final class LikelySecrets {
  private static final String NAME = "(?:pass|pw|secret|token|key|credential|auth|salt)";
  private static final Pattern SECRET_NAME = Pattern.compile(NAME, Pattern.CASE_INSENSITIVE);

  /** A word of a command line or a setting, or several in quotes. */
  private static final String VALUE =
      "(?:'([^'\\n]{3,256}+)'|\"([^\"\\n]{3,256}+)\"|[\"']?([^\\s\"'&;,]{3,}+))";

  /** Where passwords stand; the one group that has matched is the password. */
  private static final List<Pattern> CREDENTIALS =
      Stream.of(
              // user:password@host, also without a user, and Oracle's user/password@host
              "(?<=[\\w/]):(?!//)(?![\\w:+.-]{0,64}://)([^\\s@]{3,256}+)@",
              "(?<![\\w./-])\\w{1,64}+/([^\\s/:]{3,256})@(?!sha256:)",
              // password=value
              NAME + "\\w{0,20}+[\"']?\\s{0,8}[=:]\\s{0,8}" + VALUE,
              // --password value, and the same as a line of a file
              "(?:^|(?<!\\w)-)[\\w-]{0,20}" + NAME + "[\\w-]{0,20}+ {1,8}" + VALUE,
              // SQL
              "(?:password|identified by) {1,8}(?=[\"'])" + VALUE,
              // the short options of mysql, redis-cli and others, unless a path or number follows
              "(?<!\\S)(?:-p|-[apw] {1,8}(?![-/.$]|\\d{1,5}(?!\\w)))" + VALUE,
              // curl
              "(?<!\\S)(?:-u|--user)[ =][\"']?[^\\s:]{0,64}+:" + VALUE)
          .map(place -> Pattern.compile(place, Pattern.CASE_INSENSITIVE | Pattern.MULTILINE))
          .toList();

  private static final Pattern TOKEN = Pattern.compile("[\\p{L}\\p{N}]{6,}+");
  private static final Pattern WORDS =
      Pattern.compile("(?:\\p{Lu}?\\p{Ll}{2,14}+(?!\\p{Ll})){1,6}+|\\p{Lu}{1,14}+");
  private static final Pattern UNPRONOUNCEABLE =
      Pattern.compile("[b-df-hj-np-tv-xz]{5}", Pattern.CASE_INSENSITIVE);

  private LikelySecrets() {}

  /** Whether the name of a variable, label or option suggests a secret. */
  static boolean isName(String name) {
    return SECRET_NAME.matcher(name).find();
  }

  /** The parts that stand where passwords do. */
  static List<String> credentials(String value) {
    return CREDENTIALS.stream()
        .flatMap(place -> place.matcher(value).results())
        .flatMap(found -> IntStream.rangeClosed(1, found.groupCount()).mapToObj(found::group))
        .filter(Objects::nonNull)
        .toList();
  }

  /** The parts that are no words of a language. */
  static List<String> randomParts(String value) {
    List<String> parts =
        new ArrayList<>(TOKEN.matcher(value).results().map(MatchResult::group).toList());
    parts.removeIf(part -> WORDS.matcher(part).matches() && !UNPRONOUNCEABLE.matcher(part).find());
    return parts;
  }
}
