package io.swarm4j.archive.internal;

import static io.swarm4j.archive.internal.TarWriter.BLOCK;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.swarm4j.archive.internal.TarEntry.Kind;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a tar archive in the POSIX or the GNU format, which may be compressed with gzip. No path in
 * the result leads upwards. The reader fails unless the archive has its end marker, and never
 * closes the stream. This class is not thread-safe.
 */
public final class TarReader implements Archive {
  private static final int BUFFER = 64 * 1024;
  private static final int MAX_EXTENSION = 1024 * 1024;
  private static final byte[] END = new byte[BLOCK];

  private final InputStream in;
  private final byte[] block = new byte[BLOCK];
  private final Content content = new Content();
  private @Nullable TarEntry current;

  /** Reads the first header, and blocks until it has arrived. */
  public TarReader(InputStream tar) throws IOException {
    InputStream buffered = new BufferedInputStream(tar, BUFFER);
    buffered.mark(2);
    boolean compressed = (buffered.read() | buffered.read() << 8) == GZIPInputStream.GZIP_MAGIC;
    buffered.reset();
    in = compressed ? new BufferedInputStream(decompressed(buffered)) : buffered;
    current = next();
  }

  /** Decompresses a stream, and explains its early end, for which the JDK may give no message. */
  private static InputStream decompressed(InputStream gzip) throws IOException {
    try {
      return new GZIPInputStream(gzip, BUFFER) {
        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
          try {
            return super.read(into, offset, length);
          } catch (EOFException _) {
            throw truncated();
          }
        }
      };
    } catch (EOFException _) {
      throw truncated();
    }
  }

  /** Returns the entry that {@link #forEach} passes on first, or null if the archive is empty. */
  public @Nullable TarEntry first() {
    return current;
  }

  @Override
  public void forEach(Sink sink) throws IOException {
    for (TarEntry entry = current; entry != null; entry = current = next()) {
      content.left = entry.size();
      sink.add(entry, content);
      skip(content.left + Math.floorMod(-entry.size(), BLOCK));
    }
    // The stream's own failure, such as a wrong checksum of gzip, may follow the end marker.
    in.transferTo(OutputStream.nullOutputStream());
  }

  private @Nullable TarEntry next() throws IOException {
    Map<String, String> extension = new TreeMap<>();
    try {
      for (int read = 0; readHeader(); ) {
        char type = (char) block[156];
        if ("xgLK".indexOf(type) < 0) {
          return entry(type, extension);
        }
        long size = number(124, 12);
        if (size < 0 || size > MAX_EXTENSION - read) {
          throw damaged();
        }
        read += (int) size;
        String raw = new String(readFully(new byte[(int) size]), ISO_8859_1);
        skip(Math.floorMod(-size, BLOCK));
        if (type == 'x') {
          readRecords(raw, extension);
        } else if (type != 'g') {
          extension.put(type == 'L' ? "path" : "linkpath", terminated(raw));
        }
      }
      return null;
    } catch (NumberFormatException
        | IndexOutOfBoundsException
        | ArithmeticException
        | DateTimeException _) {
      throw damaged();
    }
  }

  /** Reads and checks a header block, and returns false at the end marker. */
  private boolean readHeader() throws IOException {
    if (Arrays.equals(readFully(block), END)) {
      return false;
    }
    long sum = 0;
    for (int i = 0; i < BLOCK; i++) {
      sum += i >= 148 && i < 156 ? ' ' : Byte.toUnsignedInt(block[i]);
    }
    if (sum != number(148, 8)) {
      throw damaged();
    }
    return true;
  }

  /** Reads records of the form {@code LENGTH key=value\n}. */
  private static void readRecords(String raw, Map<String, String> records) {
    for (int at = 0; at < raw.length(); ) {
      int space = raw.indexOf(' ', at);
      int end = at + Integer.parseInt(raw, at, space, 10);
      int equals = raw.indexOf('=', space);
      records.put(raw.substring(space + 1, equals), raw.substring(equals + 1, end - 1));
      at = end;
    }
  }

  private TarEntry entry(char type, Map<String, String> extension) throws IOException {
    String prefix = name(257, 6).equals("ustar") ? name(345, 155) : "";
    String path = take(extension, "path", prefix + "/" + name(0, 100));
    String link = take(extension, "linkpath", name(157, 100));
    Kind kind =
        switch (type) {
          case 0, '0', '7' -> path.endsWith("/") ? Kind.FOLDER : Kind.FILE;
          case '1', '2', '3', '4', '5', '6' -> Kind.values()[type - '0'];
          default -> null;
        };
    if (kind == null || extension.keySet().stream().anyMatch(key -> key.startsWith("GNU.sparse"))) {
      throw new IOException(
          "the entry "
              + TarEntry.text(TarEntry.normalized(path))
              + " has an unsupported type; create the archive without options such as --sparse");
    }
    long size = take(extension, "size", number(124, 12));
    long uid = take(extension, "uid", number(108, 8));
    long gid = take(extension, "gid", number(116, 8));
    String time = take(extension, "mtime", Long.toString(number(136, 12)));
    if (size < 0 || uid < 0 || gid < 0 || !time.matches("-?\\d{1,18}(\\.\\d{0,30})?")) {
      throw damaged();
    }
    extension.keySet().removeIf(key -> !key.startsWith("SCHILY.xattr.") && !key.equals("comment"));
    return new TarEntry(
        TarEntry.normalized(path),
        kind,
        (int) number(100, 8) & 07777,
        uid,
        gid,
        instant(new BigDecimal(time)),
        kind == Kind.FILE ? size : 0,
        kind == Kind.HARD_LINK ? TarEntry.normalized(link) : kind == Kind.SYMBOLIC_LINK ? link : "",
        number(329, 8),
        number(337, 8),
        extension);
  }

  private static Instant instant(BigDecimal seconds) {
    BigDecimal whole = seconds.setScale(0, RoundingMode.FLOOR);
    return Instant.ofEpochSecond(
        whole.longValue(), seconds.subtract(whole).movePointRight(9).longValue());
  }

  private static String take(Map<String, String> extension, String key, String ofHeader) {
    return extension.getOrDefault(key, ofHeader);
  }

  private static long take(Map<String, String> extension, String key, long ofHeader) {
    String value = extension.get(key);
    return value == null ? ofHeader : Long.parseLong(value);
  }

  private String name(int offset, int length) {
    return terminated(new String(block, offset, length, ISO_8859_1));
  }

  private static String terminated(String raw) {
    int end = raw.indexOf(0);
    return end < 0 ? raw : raw.substring(0, end);
  }

  /** Reads an octal field, or a binary one that GNU tar marks with the highest bit. */
  private long number(int offset, int length) {
    if (block[offset] < 0) {
      byte[] field = Arrays.copyOfRange(block, offset, offset + length);
      field[0] = (byte) (field[0] << 25 >> 25);
      return new BigInteger(field).longValueExact();
    }
    String octal = name(offset, length).trim();
    return octal.isEmpty() ? 0 : Long.parseLong(octal, 8);
  }

  private byte[] readFully(byte[] into) throws IOException {
    if (in.readNBytes(into, 0, into.length) < into.length) {
      throw truncated();
    }
    return into;
  }

  private void skip(long count) throws IOException {
    try {
      in.skipNBytes(count);
    } catch (EOFException _) {
      throw truncated();
    }
  }

  private static IOException truncated() {
    return new EOFException("the archive is truncated; pass the complete tar archive");
  }

  private static IOException damaged() {
    return new IOException("the archive is damaged, or is neither a tar nor a tar.gz archive");
  }

  /** The bytes of the current file. */
  private final class Content extends InputStream {
    private long left;

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (left == 0) {
        return length == 0 ? 0 : -1;
      }
      int count = in.read(into, offset, (int) Math.min(length, left));
      if (count < 0) {
        throw truncated();
      }
      left -= count;
      return count;
    }
  }
}
