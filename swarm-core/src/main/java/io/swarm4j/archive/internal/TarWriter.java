package io.swarm4j.archive.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;

/** Writes a tar archive in the POSIX format. This class is not thread-safe. */
public final class TarWriter implements Archive.Sink {
  static final int BLOCK = 512;
  private static final int NAME_LENGTH = 100;
  private static final byte[] ZEROS = new byte[2 * BLOCK];

  private final OutputStream out;
  private final byte[] buffer = new byte[64 * 1024];

  public TarWriter(OutputStream out) {
    this.out = out;
  }

  /** Writes a whole archive, and leaves the stream open. A failed archive gets no end marker. */
  public static void write(Archive archive, OutputStream out) throws IOException {
    TarWriter tar = new TarWriter(out);
    archive.forEach(tar);
    tar.finish();
  }

  /** Adds a regular file. */
  public void add(TarEntry entry, byte[] content) throws IOException {
    add(entry.withSize(content.length), new ByteArrayInputStream(content));
  }

  /**
   * Adds an entry.
   *
   * @throws IOException if the content is shorter than the entry says
   */
  @Override
  public void add(TarEntry entry, InputStream content) throws IOException {
    Header header = new Header(entry, (char) ('0' + entry.kind().ordinal()));
    byte[] extension = header.extension.toString().getBytes(ISO_8859_1);
    if (extension.length > 0) {
      TarEntry pax = TarEntry.of("PaxHeader", TarEntry.Kind.FILE, 0, Instant.EPOCH);
      out.write(new Header(pax.withSize(extension.length), 'x').block);
      out.write(extension);
      pad(extension.length);
    }
    out.write(header.block);
    for (long left = entry.size(); left > 0; ) {
      int count = content.read(buffer, 0, (int) Math.min(buffer.length, left));
      if (count < 0) {
        throw new IOException(
            "the file " + TarEntry.text(entry.path()) + " has changed while it was read");
      }
      out.write(buffer, 0, count);
      left -= count;
    }
    pad(entry.size());
  }

  /** Ends the archive, and leaves the stream open. */
  public void finish() throws IOException {
    out.write(ZEROS);
    out.flush();
  }

  private void pad(long size) throws IOException {
    out.write(ZEROS, 0, Math.floorMod(-size, BLOCK));
  }

  /**
   * A header block, whose fields have the offsets and lengths of the ustar format. A value that
   * does not fit into its field goes into the extended header.
   */
  private static final class Header {
    private final byte[] block = new byte[BLOCK];
    private final StringBuilder extension = new StringBuilder();

    Header(TarEntry entry, char type) {
      String path = entry.path().isEmpty() ? "." : entry.path();
      putName("path", 0, entry.kind() == TarEntry.Kind.FOLDER ? path + "/" : path);
      putNumber("mode", 100, 8, entry.mode());
      putNumber("uid", 108, 8, entry.uid());
      putNumber("gid", 116, 8, entry.gid());
      putNumber("size", 124, 12, entry.size());
      putTime(entry.modified());
      block[156] = (byte) type;
      putName("linkpath", 157, entry.link());
      put(257, "ustar\0" + "00");
      putNumber("SCHILY.devmajor", 329, 8, entry.major());
      putNumber("SCHILY.devminor", 337, 8, entry.minor());
      for (Map.Entry<String, String> extra : entry.extras().entrySet()) {
        extend(extra.getKey(), extra.getValue());
      }
      Arrays.fill(block, 148, 156, (byte) ' ');
      long checksum = 0;
      for (byte each : block) {
        checksum += Byte.toUnsignedInt(each);
      }
      putNumber("checksum", 148, 7, checksum);
      block[154] = 0;
    }

    private void put(int offset, String raw) {
      System.arraycopy(raw.getBytes(ISO_8859_1), 0, block, offset, raw.length());
    }

    private void putName(String key, int offset, String name) {
      if (name.length() < NAME_LENGTH) {
        put(offset, name);
      } else {
        put(offset, "extended");
        extend(key, name);
      }
    }

    private void putTime(Instant time) {
      long seconds = time.getEpochSecond();
      if (time.getNano() == 0 && seconds >= 0) {
        putNumber("mtime", 136, 12, seconds);
      } else {
        putNumber("mtime", 136, 12, Math.clamp(seconds, 0, 0xffffffffL));
        extend(
            "mtime",
            BigDecimal.valueOf(time.getEpochSecond())
                .add(BigDecimal.valueOf(time.getNano(), 9))
                .toPlainString());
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
      String rest = " " + key + "=" + value + "\n";
      extension.append(rest.length() + digits(rest.length() + digits(rest.length()))).append(rest);
    }

    private static int digits(int number) {
      return Integer.toString(number).length();
    }
  }
}
