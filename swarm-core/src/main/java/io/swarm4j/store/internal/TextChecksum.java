package io.swarm4j.store.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A checksum for a small text file, on a comment line that earlier versions skip. A file without
 * that line is theirs, and is taken as it is.
 */
public final class TextChecksum {

  private static final String MARK = "# written by Swarm4J, crc32c ";
  private static final Pattern LINE =
      Pattern.compile(Pattern.quote(MARK) + "(.{8}).?", Pattern.DOTALL);

  private TextChecksum() {}

  /** The line for a text. Put it first, where the format allows: a file is cut at its end. */
  public static String line(String text) {
    return MARK + of(text.getBytes(UTF_8)) + "\n";
  }

  /** Eight hexadecimal digits. */
  public static String of(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }

  /**
   * The text of a file without its checksum.
   *
   * @throws IOException if they do not fit, or nothing is left of the text
   */
  public static String verify(String file) throws IOException {
    if (MARK.startsWith(file.substring(0, Math.min(file.length(), MARK.length())))
        && file.length() < line("").length()) {
      throw new IOException("it is cut short");
    }
    Matcher found = LINE.matcher(file);
    if (!found.find()) {
      return file;
    }
    String text = file.substring(0, found.start()) + file.substring(found.end());
    if (!found.group().equals(line(text))) {
      throw new IOException(
          "its checksum does not fit (after an edit on purpose, delete the line with crc32c)");
    }
    return text;
  }
}
