package io.swarm4j.raft.internal;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.swarm4j.testing.LiveFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Tracks the bytes that one manager has written to its log but has not synced, so that a crash can
 * lose them. All other files count as durable as soon as they are written.
 *
 * <p>Ratis logs its output stream before it writes entries. This filter then replaces the stream's
 * file channel, and so observes the real syncs instead of trusting the index that Ratis reports.
 */
final class WriteCache extends TurboFilter implements AutoCloseable {
  private static final int SECTOR = 512;

  private final LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
  private final String manager;

  /** Older threads belong to an earlier run of the manager, which may still be closing. */
  private final long firstThread = new Thread(() -> {}).threadId();

  private volatile CompletableFuture<Void> fastAgain = new CompletableFuture<>();
  private volatile Duration syncTime = Duration.ZERO;
  private Segment segment;

  WriteCache(String manager) {
    this.manager = manager;
    logging.addTurboFilter(this);
  }

  /** Makes each sync take the given time, until {@link #speedUp} is called. */
  void slowDown(Duration time) {
    speedUp();
    fastAgain = new CompletableFuture<>();
    syncTime = time;
  }

  void speedUp() {
    syncTime = Duration.ZERO;
    fastAgain.complete(null);
  }

  /**
   * Copies the manager's directory as a power failure would have left it, and returns whether any
   * bytes were lost.
   *
   * @param tears whether the first unsynced sector reaches the disk
   */
  synchronized boolean copyAsAfterPowerFailure(Path directory, Path copy, boolean tears) {
    LiveFolder.copy(directory, copy);
    if (segment == null) {
      return false;
    }
    try (Stream<Path> files = Files.walk(copy)) {
      Path file = files.filter(each -> each.endsWith(segment.name)).findAny().orElse(null);
      if (file == null) {
        return false;
      }
      byte[] written = Files.readAllBytes(file);
      byte[] durable = written.clone();
      long end = tears ? (segment.synced / SECTOR + 1) * SECTOR : segment.synced;
      Arrays.fill(durable, (int) Math.min(end, durable.length), durable.length, (byte) 0);
      Files.write(file, durable);
      return !Arrays.equals(written, durable);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public FilterReply decide(
      Marker marker, Logger logger, Level level, String text, Object[] args, Throwable failure) {
    if ("{}: flush {}".equals(text)
        && args[0].toString().startsWith(manager + "@")
        && Thread.currentThread().threadId() > firstThread) {
      try {
        observe(field(args[1], "out").get(args[1]));
      } catch (ReflectiveOperationException | IOException changed) {
        throw new IllegalStateException("the syncs of Ratis cannot be observed", changed);
      }
    }
    return FilterReply.NEUTRAL;
  }

  private synchronized void observe(Object writer)
      throws ReflectiveOperationException, IOException {
    Field channel = field(writer, "fileChannel");
    if (!(channel.get(writer) instanceof Segment)) {
      segment = new Segment(writer.toString().split(" ", -1)[0], (FileChannel) channel.get(writer));
      channel.set(writer, segment);
    }
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  @Override
  public void close() {
    speedUp();
    logging.getTurboFilterList().remove(this);
  }

  /** The channel of the open segment, with only the operations that Ratis uses. */
  private final class Segment extends FileChannel {
    final String name;
    long synced;
    private final FileChannel file;

    Segment(String name, FileChannel file) throws IOException {
      this.name = name;
      this.file = file;
      this.synced = file.position();
    }

    @Override
    public void force(boolean metaData) throws IOException {
      long written = file.position();
      if (!syncTime.isZero()) {
        fastAgain.copy().completeOnTimeout(null, syncTime.toMillis(), TimeUnit.MILLISECONDS).join();
      }
      synchronized (WriteCache.this) {
        synced = written;
      }
    }

    @Override
    protected void implCloseChannel() throws IOException {
      synchronized (WriteCache.this) {
        segment = null;
      }
      file.close();
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
      return file.write(source);
    }

    @Override
    public int write(ByteBuffer source, long position) throws IOException {
      return file.write(source, position);
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
      return file.write(sources, offset, length);
    }

    @Override
    public long position() throws IOException {
      return file.position();
    }

    @Override
    public FileChannel position(long position) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
      file.truncate(size);
      return this;
    }

    @Override
    public int read(ByteBuffer target) {
      throw new UnsupportedOperationException();
    }

    @Override
    public int read(ByteBuffer target, long position) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) {
      throw new UnsupportedOperationException();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) {
      throw new UnsupportedOperationException();
    }
  }
}
