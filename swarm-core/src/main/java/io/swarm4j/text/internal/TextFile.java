package io.swarm4j.text.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads text files in any form that an editor or shell may have saved. It accepts UTF-8, UTF-16 and
 * UTF-32, with or without a byte order mark, and with any line endings.
 *
 * <p>Invalid bytes, such as Latin-1 characters in a comment, do not make decoding fail. They are
 * decoded to an unpaired surrogate, which never occurs in valid text. A parser then calls {@link
 * #requireValid} on the parts that it actually uses. Error messages never quote the content of a
 * file.
 */
public final class TextFile {
  /** The maximum size of a file that can be read, in bytes. */
  public static final int MAX_BYTES = 4 << 20;

  private static final char INVALID = 0xdc80;
  private static final char BYTE_ORDER_MARK = 0xfeff;
  private static final char DOS_END_OF_FILE = 0x1a;

  /**
   * No-break and zero-width spaces, which are often included when text is copied from a web page.
   */
  private static final String INVISIBLE = "\u0085\u00a0\u2007\u202f\u200b\u2060\ufeff";

  private TextFile() {}

  /**
   * Reads a file and {@linkplain #decode decodes} its content.
   *
   * @throws IOException if the file cannot be read, is too large, or is not text
   */
  public static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new IOException("it is larger than " + MAX_BYTES + " bytes");
      }
      return decode(bytes);
    } catch (IllegalArgumentException binary) {
      throw new IOException(binary.getMessage(), binary);
    }
  }

  /**
   * Decodes the content of a text file. Byte order marks are removed, and all line endings are
   * converted to {@code \n}.
   *
   * @throws IllegalArgumentException if the text contains NUL characters. The message names the
   *     line
   */
  public static String decode(byte[] bytes) {
    CharsetDecoder decoder = charset(bytes).newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    CoderResult result = decoder.decode(in, out, true);
    while (result.isError()) {
      in.position(in.position() + result.length());
      out.put(INVALID);
      result = decoder.decode(in, out, true);
    }
    String text = normalize(out.flip().toString());
    int nul = text.indexOf(0);
    if (nul >= 0) {
      throw new IllegalArgumentException(
          "line "
              + lineOf(text, nul)
              + " has NUL characters, so the file is binary or mixes encodings; save it as UTF-8");
    }
    return text;
  }

  /**
   * Detects the encoding from the byte order mark. Without a mark, it uses the zero bytes of the
   * first character, which is assumed to be ASCII.
   */
  private static Charset charset(byte[] bytes) {
    int first = 0;
    for (int i = 0; i < 4; i++) {
      first = first << 8 | (i < bytes.length ? bytes[i] & 0xff : 1);
    }
    if (first == 0x0000feff || first >>> 8 == 0) {
      return Charset.forName("UTF-32BE");
    } else if (first == 0xfffe0000 || (first & 0xffffff) == 0) {
      return Charset.forName("UTF-32LE");
    } else if (first >>> 16 == 0xfeff || first >>> 24 == 0) {
      return StandardCharsets.UTF_16BE;
    } else if (first >>> 16 == 0xfffe || (first >>> 16 & 0xff) == 0) {
      return StandardCharsets.UTF_16LE;
    }
    return StandardCharsets.UTF_8;
  }

  /**
   * Normalizes line endings, and removes byte order marks and a final DOS end-of-file character. A
   * mark may appear at the start of any line, because files are sometimes concatenated.
   */
  private static String normalize(String text) {
    String lines = text.replace("\r\n", "\n").replace('\r', '\n');
    StringBuilder out = new StringBuilder(lines.length());
    boolean lineStart = true;
    for (int i = 0; i < lines.length(); i++) {
      char c = lines.charAt(i);
      if (!(c == BYTE_ORDER_MARK && lineStart)
          && !(c == DOS_END_OF_FILE && i == lines.length() - 1)) {
        out.append(c);
        lineStart = c == '\n';
      }
    }
    return out.toString();
  }

  /**
   * Checks that a part of a decoded text contained no invalid bytes.
   *
   * @param line the number of the line on which the part begins
   * @return the given part
   * @throws IllegalArgumentException if the part contained invalid bytes. The message names the
   *     line
   */
  public static String requireValid(String part, int line) {
    for (int i = part.indexOf(INVALID); i >= 0; i = part.indexOf(INVALID, i + 1)) {
      if (i == 0 || !Character.isHighSurrogate(part.charAt(i - 1))) {
        throw new IllegalArgumentException(
            "line " + (line - 1 + lineOf(part, i)) + " is not UTF-8 text; save the file as UTF-8");
      }
    }
    return part;
  }

  private static int lineOf(String text, int index) {
    return 1 + (int) text.chars().limit(index).filter(c -> c == '\n').count();
  }

  /** Returns whether the character is white space, including no-break and zero-width spaces. */
  public static boolean isBlank(int c) {
    return Character.isWhitespace(c) || INVISIBLE.indexOf(c) >= 0;
  }

  /** Returns the text without leading and trailing {@linkplain #isBlank white space}. */
  public static String strip(String text) {
    int begin = 0;
    int end = text.length();
    while (begin < end && isBlank(text.charAt(begin))) {
      begin++;
    }
    while (begin < end && isBlank(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(begin, end);
  }

  /**
   * Parses a single value from a part of a line. Surrounding white space, enclosing single or
   * double quotes, and a trailing comment are removed. A comment begins with {@code #} at the start
   * of the part or after white space. There are no escape sequences.
   *
   * @param line the number of the line, for error messages
   * @throws IllegalArgumentException if the quotes are unbalanced, or the value contains invalid
   *     bytes
   */
  public static String value(String part, int line) {
    List<String> words = split(part, line, false);
    if (words.size() > 1) {
      throw new IllegalArgumentException(
          "line " + line + " continues after the closing quote; quote the whole value");
    }
    return words.isEmpty() ? "" : words.getFirst();
  }

  /**
   * Splits a part of a line into values that are separated by white space. Quotes and comments are
   * handled as in {@link #value}.
   */
  public static List<String> words(String part, int line) {
    return split(part, line, true);
  }

  private static List<String> split(String text, int line, boolean atBlanks) {
    List<String> words = new ArrayList<>();
    int at = 0;
    while (at < text.length() && text.charAt(at) != '#') {
      char first = text.charAt(at);
      if (isBlank(first)) {
        at++;
      } else if (first == '"' || first == '\'') {
        int end = text.indexOf(first, at + 1);
        if (end < 0) {
          throw new IllegalArgumentException(
              "line " + line + " has a quote that is not closed: " + first);
        }
        words.add(requireValid(text.substring(at + 1, end), line));
        at = end + 1;
      } else if (first >= '\u2018' && first <= '\u201e') {
        throw new IllegalArgumentException(
            "line " + line + " has typographic quotes; write \" or ', or leave them out");
      } else {
        int end = at + 1;
        while (end < text.length()
            && !(isBlank(text.charAt(end)) && (atBlanks || text.startsWith("#", end + 1)))) {
          end++;
        }
        words.add(requireValid(strip(text.substring(at, end)), line));
        at = end;
      }
    }
    return words;
  }

  /**
   * Reads a file that contains a single token or key, ignoring white space, comments and quotes.
   *
   * @throws IOException if the file cannot be read, or does not contain exactly one value
   */
  public static String token(Path file) throws IOException {
    List<String> words = new ArrayList<>();
    int number = 0;
    try {
      for (String line : read(file).lines().toList()) {
        words.addAll(words(line, ++number));
      }
    } catch (IllegalArgumentException malformed) {
      throw new IOException(malformed.getMessage(), malformed);
    }
    String token = words.isEmpty() ? "" : strip(words.getFirst());
    if (words.size() > 1 || token.isEmpty()) {
      throw new IOException(
          (words.size() > 1 ? "it has " + words.size() + " words" : "it is empty")
              + "; it must hold the token or key alone, in one line");
    }
    return token;
  }

  /**
   * Reads a PEM file as ASCII, and strips the white space around each line. Non-ASCII characters,
   * which are legal only between PEM blocks, are replaced by question marks.
   *
   * @throws IOException if the file cannot be read or is not text
   */
  public static byte[] pem(Path file) throws IOException {
    StringBuilder pem = new StringBuilder();
    read(file).lines().forEach(line -> pem.append(strip(line)).append('\n'));
    return pem.toString().getBytes(StandardCharsets.US_ASCII);
  }
}
