package io.swarm4j.agent.internal;

import io.swarm4j.agent.internal.VolumeLedger.Stored;
import io.swarm4j.model.Payload;
import io.swarm4j.model.SwarmException;
import io.swarm4j.store.internal.Encoded;
import io.swarm4j.store.seal.SafeFile;
import io.swarm4j.time.Loop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file of a {@link VolumeLedger}, which consists of a checksum and the encoded ledger. A loop
 * of its own writes the file, so that a slow disk delays no heartbeat. Changes that arrive during a
 * write share the next one. This class is thread-safe.
 */
final class LedgerFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LedgerFile.class);

  private final Path path;
  private final Supplier<Loop> newLoop;
  private final Object writing = new Object();
  private @Nullable Loop loop;
  private @Nullable Stored wanted;
  private volatile @Nullable Stored saved;
  private CompletableFuture<Boolean> latestWrite = CompletableFuture.completedFuture(true);
  private boolean closed;

  LedgerFile(Path path, Supplier<Loop> newLoop) {
    this.path = path;
    this.newLoop = newLoop;
  }

  /** Returns the content, or null if the file is absent or damaged. */
  synchronized @Nullable Stored read() {
    try {
      byte[] bytes = Files.readAllBytes(path);
      byte[] content = Arrays.copyOfRange(bytes, Math.min(Long.BYTES, bytes.length), bytes.length);
      if (content.length == 0 || ByteBuffer.wrap(bytes).getLong() != checksum(content)) {
        throw new IOException("the checksum does not match");
      }
      wanted = Encoded.read(Stored.class, new Payload(content));
      saved = wanted;
    } catch (NoSuchFileException absent) {
      // The node has never had a volume.
    } catch (IOException | SwarmException damaged) {
      LOG.warn(
          "{} cannot be read, so the node relies on the leader's records of its volumes",
          path,
          damaged);
    }
    return wanted;
  }

  /**
   * Schedules a write if the content is new or the last write has failed. No empty ledger is
   * created.
   */
  synchronized void save(Stored latest) {
    if (closed
        || (wanted == null && latest.manifest().entries().isEmpty())
        || (latest.equals(wanted) && latestWrite.getNow(true))) {
      return;
    }
    wanted = latest;
    loop = loop == null ? newLoop.get() : loop;
    latestWrite = CompletableFuture.supplyAsync(this::write, loop);
  }

  /**
   * Returns a future that completes when all changes so far are synced, or their write has failed.
   */
  synchronized CompletableFuture<Boolean> written() {
    return latestWrite;
  }

  private synchronized @Nullable Stored wanted() {
    return wanted;
  }

  private boolean write() {
    synchronized (writing) {
      Stored latest = wanted();
      if (latest != null && !latest.equals(saved)) {
        byte[] content = Encoded.of(Stored.class, latest).bytes();
        try {
          SafeFile.write(
              path,
              ByteBuffer.allocate(Long.BYTES + content.length)
                  .putLong(checksum(content))
                  .put(content)
                  .array());
          saved = latest;
        } catch (IOException failure) {
          LOG.warn(
              "{} cannot be written; free some space, or correct the permissions", path, failure);
          return false;
        }
      }
      return true;
    }
  }

  private static long checksum(byte[] content) {
    CRC32C sum = new CRC32C();
    sum.update(content);
    return sum.getValue();
  }

  /** Writes any pending change, and ignores later ones. */
  @Override
  public void close() {
    Loop started;
    synchronized (this) {
      closed = true;
      started = loop;
    }
    if (started != null) {
      write();
      started.close();
    }
  }
}
