package io.swarm4j.model.internal;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Finds the name that the user probably meant. */
public final class Nearest {
  private static final int MIN_LENGTH = 3; // shorter words are close to everything
  private static final int MAX_LENGTH = 40;

  private Nearest() {}

  /** The closest candidate within a third of the word's length; the first of equals. */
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
   * The setting that a key probably means. Case and separators do not count, and a key may lack the
   * front of a name, as {@code members} does of {@code cluster.members}.
   */
  public static Optional<String> setting(String key, Collection<String> names) {
    Map<String, String> bySpelling = new LinkedHashMap<>();
    names.forEach(name -> bySpelling.putIfAbsent(letters(name), name));
    for (String name : names) {
      for (int i = 0; i < name.length(); i++) {
        if (name.charAt(i) == '.' || name.charAt(i) == '-') {
          bySpelling.putIfAbsent(letters(name.substring(i)), name);
        }
      }
    }
    String word = letters(key);
    return Optional.ofNullable(bySpelling.get(word))
        .or(() -> of(word, bySpelling.keySet()).map(bySpelling::get));
  }

  /** A key in lower case, without its separators. */
  public static String letters(String key) {
    return key.toLowerCase(Locale.ROOT).replaceAll("[._-]", "");
  }

  /** How many edits, or swaps of neighbours, lead from one word to the other. */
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
