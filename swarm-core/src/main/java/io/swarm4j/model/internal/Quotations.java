package io.swarm4j.model.internal;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the places where a text quotes sensitive values, so that they can be redacted. The search
 * takes time linear in the lengths of the text and the values.
 *
 * <p>Only letters and digits are compared, so escape sequences, quotation marks and the zero bytes
 * of UTF-16 do not prevent a match. A quotation is any run of {@value #PART} letters or digits that
 * also occurs in a value. A complete value of at least {@value #MIN_LENGTH} characters between word
 * boundaries is a quotation too.
 */
final class Quotations {

  private static final int PART = 6;
  private static final int MIN_LENGTH = 3;
  private static final int BITS = 10;
  private static final long WINDOW = (1L << (PART * BITS)) - 1;
  private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}");
  private static final Pattern ESCAPE =
      Pattern.compile("\\\\{1,4}(x\\p{XDigit}{2}|u\\p{XDigit}{4})|%00");

  /**
   * The characters that delimit a word. If a text contains part of a sensitive value, the redacted
   * range is extended to the nearest delimiters.
   */
  private static final String DELIMITERS = " \t\r\n\"'`";

  /**
   * The punctuation that may surround a quoted value in a sentence, and that is not redacted with
   * the value.
   */
  private static final String PUNCTUATION = ".,:;()[]";

  private final String text;
  private final Letters letters;
  private final Map<Long, List<Integer>> windows = new HashMap<>();

  /**
   * A bit set that works like a Bloom filter for the keys of the map {@code windows}. Those keys
   * encode the short substrings of the text. Most substrings of a large sensitive value do not
   * occur in the text, and the filter rejects them without a map lookup.
   */
  private final BitSet filter = new BitSet();

  /**
   * Marks the characters of the searched text that must be redacted. Each element is the name of
   * the sensitive value that appears at that index, or null if none does.
   */
  private final @Nullable String[] names;

  private boolean empty = true;

  /**
   * The letters and digits of a text in lower case, with the index of each in the original text.
   */
  private record Letters(String chars, List<Integer> places) {

    static Letters of(String text, boolean withPlaces) {
      StringBuilder chars = new StringBuilder();
      List<Integer> places = new ArrayList<>();
      Matcher escape = ESCAPE.matcher(text);
      int at = 0;
      while (at < text.length()) {
        char each = text.charAt(at);
        if ((each == '\\' || each == '%') && escape.region(at, text.length()).lookingAt()) {
          at = escape.end();
          continue;
        }
        if (Character.isLetterOrDigit(each)) {
          chars.append(Character.toLowerCase(each));
          if (withPlaces) {
            places.add(at);
          }
        }
        at++;
      }
      return new Letters(chars.toString(), places);
    }
  }

  Quotations(String text) {
    this.text = text;
    this.letters = Letters.of(text, true);
    this.names = new String[text.length()];
    long window = 0;
    for (int i = 0; i < letters.chars().length(); i++) {
      window = shift(window, letters.chars().charAt(i));
      if (i >= PART - 1) {
        windows.computeIfAbsent(window, _ -> new ArrayList<>()).add(i - PART + 1);
        filter.set(bucket(window));
      }
    }
  }

  private static long shift(long window, char next) {
    return (window << BITS | (next & ((1 << BITS) - 1))) & WINDOW;
  }

  private static int bucket(long window) {
    return (int) ((window * 0x9E3779B97F4A7C15L) >>> 48);
  }

  /**
   * Marks every place where the text quotes the value or a part of it.
   *
   * @param name the name that replaces the value in the redacted text
   */
  void find(String name, String value) {
    String chars = Letters.of(value, false).chars();
    if (chars.length() < PART) {
      findWhole(name, value);
      return;
    }
    findParts(name, chars);
    // A program without a UTF-8 locale prints other letters as question marks or escape sequences.
    String ascii = NOT_ASCII.matcher(chars).replaceAll("");
    if (ascii.length() < PART) {
      findWhole(name, ascii);
    } else if (ascii.length() < chars.length()) {
      findParts(name, ascii);
    }
  }

  private void findParts(String name, String chars) {
    long window = 0;
    for (int i = 0; i < chars.length(); i++) {
      window = shift(window, chars.charAt(i));
      List<Integer> starts =
          i >= PART - 1 && filter.get(bucket(window)) ? windows.remove(window) : null;
      if (starts != null) {
        starts.forEach(start -> mark(name, indexInText(start), indexInText(start + PART - 1) + 1));
      }
    }
  }

  /**
   * Marks each occurrence of a complete sensitive value in the text for redaction. Occurrences
   * inside a longer word are ignored.
   *
   * @param name the name that replaces the value in the redacted text
   * @param whole the sensitive value
   */
  void findWhole(String name, String whole) {
    String value = whole.strip();
    String chars = Letters.of(value, false).chars();
    if (chars.length() >= MIN_LENGTH) {
      String all = letters.chars();
      for (int at = all.indexOf(chars); at >= 0; at = all.indexOf(chars, at + 1)) {
        markWord(name, indexInText(at), indexInText(at + chars.length() - 1) + 1);
      }
    }
    if (value.length() >= MIN_LENGTH) {
      for (int at = text.indexOf(value); at >= 0; at = text.indexOf(value, at + value.length())) {
        markWord(name, at, at + value.length());
      }
    }
  }

  private int indexInText(int letter) {
    return letters.places().get(letter);
  }

  private void markWord(String name, int from, int to) {
    if (!continuesWord(from - 1, -1) && !continuesWord(to, 1)) {
      mark(name, from, to);
    }
  }

  private boolean continuesWord(int at, int direction) {
    return isLetter(at) || (isLetter(at + direction) && text.charAt(at) == '_');
  }

  private boolean isLetter(int at) {
    return at >= 0 && at < text.length() && Character.isLetterOrDigit(text.charAt(at));
  }

  private void mark(String name, int from, int to) {
    empty = false;
    for (int i = from; i < to; i++) {
      if (names[i] == null) {
        names[i] = name;
      }
    }
  }

  boolean isEmpty() {
    return empty;
  }

  /**
   * Returns the text with each detected occurrence of a sensitive value replaced by the name of
   * that value. If an occurrence covers only part of a word, the whole word is replaced, because
   * the rest of the word probably belongs to the value too.
   *
   * @param harmless the indexes of the characters that are safe to show. An occurrence that
   *     consists only of such characters is not replaced
   */
  String replace(BitSet harmless) {
    StringBuilder result = new StringBuilder();
    int done = 0;
    int from = 0;
    while (from < text.length()) {
      String name = names[from];
      if (name == null) {
        from++;
        continue;
      }
      int to = from;
      int first = -1;
      int last = -1;
      for (; to < text.length() && names[to] != null; to++) {
        if (!harmless.get(to) && !isDelimiterOrPunctuation(to)) {
          first = first < 0 ? to : first;
          last = to;
        }
      }
      if (first >= 0) {
        int start = wordStart(first, done);
        int end = wordEnd(last + 1);
        result.append(text, done, start).append("(hidden: ").append(names[first]).append(')');
        done = end;
      }
      from = Math.max(to, done);
    }
    return result.append(text, done, text.length()).toString();
  }

  private boolean isDelimiterOrPunctuation(int at) {
    return isDelimiter(at) || PUNCTUATION.indexOf(text.charAt(at)) >= 0;
  }

  private boolean isDelimiter(int at) {
    return DELIMITERS.indexOf(text.charAt(at)) >= 0;
  }

  private int wordStart(int from, int limit) {
    int start = from;
    while (start > limit && !isDelimiter(start - 1)) {
      start--;
    }
    while (start < from && isDelimiterOrPunctuation(start)) {
      start++;
    }
    return start;
  }

  private int wordEnd(int to) {
    int end = to;
    while (end < text.length() && !isDelimiter(end)) {
      end++;
    }
    while (end > to && isDelimiterOrPunctuation(end - 1)) {
      end--;
    }
    return end;
  }
}
