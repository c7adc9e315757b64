package io.swarm4j.docker.internal.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;

/**
 * Writes the tar archives that an engine unpacks, in the POSIX format. Commons Compress is not
 * used, because it fails with the older commons-lang3 of many applications. This class is not
 * thread-safe.
 */
public final class TarWriter {
  private static final int BLOCK = 512;
  private static final int NAME_LENGTH = 100;

  private final OutputStream out;

  /**
   * The path and the attributes of an entry.
   *
   * @param modified the time of the last change, in seconds since 1970
   */
  public record Entry(String path, int mode, long uid, long gid, long modified) {}

  public TarWriter(OutputStream out) {
    this.out = out;
  }

  public void addFile(Entry entry, byte[] content) throws IOException {
    addFile(entry, content.length, new ByteArrayInputStream(content));
  }

  /**
   * Adds a regular file.
   *
   * @throws IOException if the content does not have the given size
   */
  public void addFile(Entry entry, long size, InputStream content) throws IOException {
    writeHeader(entry, '0', size, "");
    if (content.transferTo(out) != size) {
      throw new IOException("the file " + entry.path() + " has changed while it was read");
    }
    pad(size);
  }

  public void addFolder(Entry entry) throws IOException {
    writeHeader(entry, '5', 0, "");
  }

  public void addLink(Entry entry, String target) throws IOException {
    writeHeader(entry, '2', 0, target);
  }

  /** Ends the archive, and leaves the stream open. */
  public void finish() throws IOException {
    out.write(new byte[2 * BLOCK]);
  }

  private void pad(long size) throws IOException {
    out.write(new byte[Math.floorMod(-size, BLOCK)]);
  }

  /** Writes a header. An extended header precedes it if a value does not fit into its field. */
  private void writeHeader(Entry entry, char type, long size, String link) throws IOException {
    Header header = new Header(entry, type, size, link);
    byte[] extension = header.extension.toByteArray();
    if (extension.length > 0) {
      out.write(new Header(new Entry("PaxHeader", 0, 0, 0, 0), 'x', extension.length, "").block);
      out.write(extension);
      pad(extension.length);
    }
    out.write(header.block);
  }

  /** A header block. The offsets and lengths of its fields are those of the ustar format. */
  private static final class Header {
    private final byte[] block = new byte[BLOCK];
    private final ByteArrayOutputStream extension = new ByteArrayOutputStream();

    Header(Entry entry, char type, long size, String link) {
      putName("path", 0, entry.path());
      putNumber("mode", 100, 8, entry.mode());
      putNumber("uid", 108, 8, entry.uid());
      putNumber("gid", 116, 8, entry.gid());
      putNumber("size", 124, 12, size);
      putNumber("mtime", 136, 12, Math.max(0, entry.modified()));
      block[156] = (byte) type;
      putName("linkpath", 157, link);
      put(257, "ustar\0" + "00");
      Arrays.fill(block, 148, 156, (byte) ' ');
      long checksum = 0;
      for (byte each : block) {
        checksum += Byte.toUnsignedInt(each);
      }
      putNumber("checksum", 148, 7, checksum);
      block[154] = 0;
    }

    private void put(int offset, String text) {
      System.arraycopy(text.getBytes(US_ASCII), 0, block, offset, text.length());
    }

    private void putName(String key, int offset, String name) {
      if (name.length() < NAME_LENGTH && US_ASCII.newEncoder().canEncode(name)) {
        put(offset, name);
      } else {
        put(offset, "extended");
        extend(key, name);
      }
    }

    private void putNumber(String key, int offset, int length, long number) {
      String octal = Long.toOctalString(number);
      if (octal.length() >= length) {
        extend(key, Long.toString(number));
        octal = "";
      }
      put(offset, "0".repeat(length - 1 - octal.length()) + octal);
    }

    /** Adds a record to the extended header. The record begins with its own length in bytes. */
    private void extend(String key, String value) {
      byte[] rest = (" " + key + "=" + value + "\n").getBytes(UTF_8);
      int length = rest.length + digits(rest.length + digits(rest.length));
      extension.writeBytes(Integer.toString(length).getBytes(US_ASCII));
      extension.writeBytes(rest);
    }

    private static int digits(int number) {
      return Integer.toString(number).length();
    }
  }
}
