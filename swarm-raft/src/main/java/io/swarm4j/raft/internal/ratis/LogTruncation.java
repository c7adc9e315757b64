package io.swarm4j.raft.internal.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.os.internal.SafeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the removal of uncommitted entries from the end of a log. This class is thread-safe.
 *
 * <p>Ratis shortens a segment first, and then corrects the last index in the segment's name. A
 * crash in between leaves a file that looks damaged, so the index is recorded beforehand. Until
 * both steps are done, Ratis also reports the removed entries' indexes as synced.
 */
public final class LogTruncation {
  private static final Logger LOG = LoggerFactory.getLogger(LogTruncation.class);
  private static final long NONE = Long.MAX_VALUE;

  private final AtomicLong pending = new AtomicLong(NONE);
  private volatile LongSupplier synced = () -> -1;

  public static Path file(Path group) {
    return group.resolve("tmp").resolve("truncated");
  }

  /** Records that Ratis is about to remove the entry at the index, and all later entries. */
  public void begin(RaftServer.Division member, long index) {
    Path group = member.getRaftStorage().getStorageDir().getRoot().toPath();
    synced = member.getRaftLog()::getFlushIndex;
    pending.accumulateAndGet(index, Math::min);
    try {
      if (Files.notExists(group.resolve("tmp"))) {
        Files.createDirectory(group.resolve("tmp"));
      }
      SafeFile.write(file(group), content(index));
    } catch (IOException failed) {
      LOG.warn(
          "the truncation of the log was not recorded in {}: {}", file(group), failed.toString());
    }
  }

  /** Checks whether the latest truncation since the member's start began at the index. */
  public static boolean beganAt(Path group, long index) throws IOException {
    return Files.exists(file(group))
        && Arrays.equals(Files.readAllBytes(file(group)), content(index));
  }

  private static byte[] content(long index) {
    return (index + "\n").getBytes(UTF_8);
  }

  /** Checks for the end of the truncation. Must be called before each sync of the log. */
  public void flushing() {
    pending.updateAndGet(index -> synced.getAsLong() < index ? NONE : index);
  }

  /** Returns the first index at which the disk may lack the log's entry. */
  long firstUnsynced(RaftLog log) {
    return Math.min(pending.get(), log.getFlushIndex() + 1);
  }

  /** Checks whether the files have exactly the entries that the log has in memory. */
  boolean isWritten(RaftLog log) {
    TermIndex last = log.getLastEntryTermIndex();
    return pending.get() == NONE && (last == null || last.getIndex() <= log.getFlushIndex());
  }
}
