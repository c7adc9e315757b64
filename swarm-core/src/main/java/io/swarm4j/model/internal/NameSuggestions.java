package io.swarm4j.model.internal;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Finds the known name that is closest to a misspelled one, for "did you mean" suggestions. */
public final class NameSuggestions {
  // The minimum length of a word for which a correction is suggested. Shorter words are similar to
  // almost every candidate.
  private static final int MIN_LENGTH = 3;
  private static final int MAX_LENGTH = 40;

  private NameSuggestions() {}

  /**
   * Returns the candidate with the smallest edit distance from the word, if that distance is at
   * most a third of the word's length. The first candidate wins a tie.
   */
  public static Optional<String> of(String word, Collection<String> candidates) {
    String best = null;
    int bestDistance = Math.max(1, word.length() / 3) + 1;
    if (word.length() >= MIN_LENGTH && word.length() <= MAX_LENGTH) {
      for (String candidate : candidates) {
        int distance = distance(word, candidate, bestDistance);
        if (distance < bestDistance) {
          best = candidate;
          bestDistance = distance;
        }
      }
    }
    return Optional.ofNullable(best);
  }

  /**
   * Returns the name of the setting that a mistyped key most likely refers to. Case and separators
   * are ignored, and the key may omit the start of a name, as in {@code members} for {@code
   * cluster.members}.
   */
  public static Optional<String> setting(String key, Collection<String> names) {
    Map<String, String> bySpelling = new LinkedHashMap<>();
    names.forEach(name -> bySpelling.putIfAbsent(normalize(name), name));
    for (String name : names) {
      for (int i = 0; i < name.length(); i++) {
        if (name.charAt(i) == '.' || name.charAt(i) == '-') {
          bySpelling.putIfAbsent(normalize(name.substring(i)), name);
        }
      }
    }
    String word = normalize(key);
    return Optional.ofNullable(bySpelling.get(word))
        .or(() -> of(word, bySpelling.keySet()).map(bySpelling::get));
  }

  /** Returns the key in lower case, without dots, underscores and hyphens. */
  public static String normalize(String key) {
    return key.toLowerCase(Locale.ROOT).replaceAll("[._-]", "");
  }

  /**
   * Returns the edit distance between two words, counting a swap of adjacent characters as one
   * edit. Returns {@code enough} immediately if the lengths differ by at least that much.
   */
  private static int distance(String a, String b, int enough) {
    if (Math.abs(a.length() - b.length()) >= enough) {
      return enough;
    }
    int[][] d = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          d[i][j] = i + j;
          continue;
        }
        int replace = d[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        d[i][j] = Math.min(replace, Math.min(d[i - 1][j], d[i][j - 1]) + 1);
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          d[i][j] = Math.min(d[i][j], d[i - 2][j - 2] + 1);
        }
      }
    }
    return d[a.length()][b.length()];
  }
}
