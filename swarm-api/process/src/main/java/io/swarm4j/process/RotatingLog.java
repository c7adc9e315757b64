package io.swarm4j.process;

import io.swarm4j.agent.LogLine;
import io.swarm4j.agent.LogSink.Stream;
import io.swarm4j.agent.LogStorage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a task's output in rotating files, and deletes the oldest file when there are too many.
 *
 * <p>Each line has the form {@code 2026-01-01T00:00:00.123456789Z stdout F text}. Other container
 * runtimes use the same format, so common log tools can read it. The position of a line is the
 * total number of bytes that were written before it, and each file is named after the position of
 * its first line.
 */
final class RotatingLog implements LogStorage {
  private static final Logger LOG = LoggerFactory.getLogger(RotatingLog.class);
  private static final int CHUNK = 128 * 1024;

  private final Path folder;
  private final long mostBytes;
  private final int mostFiles;
  private final TreeMap<Long, Path> files = new TreeMap<>();
  private @Nullable FileChannel current;
  private long next;
  private boolean closed;
  private boolean broken;

  /**
   * Creates an empty log.
   *
   * @param folder the folder of the log files, which is created on the first write
   * @param mostBytes the size in bytes at which a new file is started
   * @param mostFiles the number of files to keep
   */
  RotatingLog(Path folder, long mostBytes, int mostFiles) {
    this.folder = folder;
    this.mostBytes = mostBytes;
    this.mostFiles = mostFiles;
  }

  @Override
  public synchronized void append(LogLine line) {
    if (closed) {
      return;
    }
    byte[] record = encode(line);
    try {
      if (current == null || next - files.lastKey() >= mostBytes) {
        rotate();
      }
      ByteBuffer buffer = ByteBuffer.wrap(record);
      while (current != null && buffer.hasRemaining()) {
        current.write(buffer);
      }
      next += record.length;
    } catch (IOException failure) {
      if (!broken) {
        LOG.warn("output of a task is lost: {} cannot be written", folder, failure);
      }
      broken = true;
    }
  }

  private void rotate() throws IOException {
    closeCurrent();
    Files.createDirectories(folder);
    Path file = folder.resolve(String.format(Locale.ROOT, "output-%016d.log", next));
    current = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    files.put(next, file);
    while (files.size() > mostFiles) {
      Files.deleteIfExists(files.pollFirstEntry().getValue());
    }
  }

  private void closeCurrent() throws IOException {
    if (current != null) {
      current.close();
      current = null;
    }
  }

  private static byte[] encode(LogLine line) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(line.bytes().length + 48);
    String stream = line.stream() == Stream.STDOUT ? " stdout F " : " stderr F ";
    bytes.writeBytes((line.at() + stream).getBytes(StandardCharsets.US_ASCII));
    bytes.writeBytes(line.bytes());
    bytes.write('\n');
    return bytes.toByteArray();
  }

  @Override
  public synchronized long next() {
    return next;
  }

  @Override
  public synchronized Batch read(long position) {
    if (files.isEmpty() || position >= next) {
      return new Batch(List.of(), Math.max(position, next), position < next);
    }
    long from = Math.max(position, files.firstKey());
    Map.Entry<Long, Path> file = files.floorEntry(from);
    Long following = files.higherKey(from);
    long end = following == null ? next : following;
    try (FileChannel channel = FileChannel.open(file.getValue(), StandardOpenOption.READ)) {
      Batch batch = new Batch(List.of(), from);
      // Double the chunk size until the chunk contains a whole line.
      for (long size = CHUNK; batch.lines().isEmpty(); size *= 2) {
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(size, end - from));
        while (chunk.hasRemaining()
            && channel.read(chunk, from - file.getKey() + chunk.position()) > 0) {
          // Keep reading until the chunk is full or the file ends.
        }
        batch = decode(chunk.array(), chunk.position(), from);
        if (size >= end - from) {
          break;
        }
      }
      return new Batch(batch.lines(), batch.next(), from > position);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static Batch decode(byte[] bytes, int length, long position) {
    List<LogLine> lines = new ArrayList<>();
    int from = 0;
    for (int i = 0; i < length; i++) {
      if (bytes[i] == '\n') {
        lines.add(decode(bytes, from, i));
        from = i + 1;
      }
    }
    return new Batch(lines, position + from);
  }

  private static LogLine decode(byte[] bytes, int from, int to) {
    int space = from;
    while (bytes[space] != ' ') {
      space++;
    }
    Instant at = Instant.parse(new String(bytes, from, space - from, StandardCharsets.US_ASCII));
    int text = space + " stdout F ".length();
    Stream stream = bytes[space + " std".length()] == 'o' ? Stream.STDOUT : Stream.STDERR;
    byte[] line = new byte[to - text];
    System.arraycopy(bytes, text, line, 0, line.length);
    return new LogLine(at, stream, line);
  }

  /** Closes the log. The files are not deleted here, but together with the task's folder. */
  @Override
  public synchronized void close() {
    closed = true;
    files.clear();
    try {
      closeCurrent();
    } catch (IOException failure) {
      LOG.debug("a log file could not be closed", failure);
    }
  }
}
