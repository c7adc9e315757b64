package io.swarm4j.store.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Adds and verifies checksums of small text files. The checksum is on a comment line, which earlier
 * versions ignore. A file without that line is assumed to come from an earlier version, and is
 * accepted unverified.
 */
public final class TextChecksum {

  private static final String MARK = "# written by Swarm4J, crc32c ";
  private static final Pattern LINE =
      Pattern.compile(Pattern.quote(MARK) + "(.{8}).?", Pattern.DOTALL);

  private TextChecksum() {}

  /**
   * Returns the checksum line for a text. Put the line first if the format allows it, so that it
   * survives a truncation of the file.
   */
  public static String line(String text) {
    return MARK + of(text.getBytes(UTF_8)) + "\n";
  }

  /** Returns the CRC32C checksum of the bytes as eight hexadecimal digits. */
  public static String of(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }

  /**
   * Verifies the checksum in the content of a file, and returns the content without the checksum
   * line.
   *
   * @throws IOException if the checksum does not match, or the file is empty or ends within a
   *     leading checksum line
   */
  public static String verify(String file) throws IOException {
    if (MARK.startsWith(file.substring(0, Math.min(file.length(), MARK.length())))
        && file.length() < line("").length()) {
      throw new IOException("the file is cut short");
    }
    Matcher found = LINE.matcher(file);
    if (!found.find()) {
      return file;
    }
    String text = file.substring(0, found.start()) + file.substring(found.end());
    if (!found.group().equals(line(text))) {
      throw new IOException(
          "its checksum does not match its content (if you edited the file on purpose, delete the"
              + " line with crc32c)");
    }
    return text;
  }
}
