package io.swarm4j.model.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Tells the parts of a value that may be a password from its ordinary words. */
final class LikelySecrets {
  private static final String NAME = "(?:pass|pw|secret|token|key|credential|auth|salt)";
  private static final Pattern SECRET_NAME = Pattern.compile(NAME, Pattern.CASE_INSENSITIVE);

  /** In a URL, after a name that suggests one, or after such an option. */
  private static final Pattern CREDENTIAL =
      Pattern.compile(
          "(?:(?<=\\w):(?!//)(?=[^\\s@]{1,256}@)|"
              + NAME
              + "\\w{0,20}+[\"']?\\s{0,8}[=:]\\s{0,8}[\"']?|(?:^|--)[\\w-]{0,20}"
              + NAME
              + "[\\w-]{0,20}+ {1,8}[\"']?|(?<!\\S)-p)([^\\s\"'&;,@]{3,}+)",
          Pattern.CASE_INSENSITIVE | Pattern.MULTILINE);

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
    return CREDENTIAL
        .matcher(value)
        .results()
        .map(found -> Objects.requireNonNull(found.group(1)))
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
