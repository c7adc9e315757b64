package io.swarm4j.node.internal;

import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps space on a manager's disk, so that the manager can still store the removal of the tasks
 * that have filled the disk.
 *
 * <p>The reserve is a file in the data directory. When the disk is full, half of the file is
 * released. The other half is for the operator, because a task that keeps writing takes any space
 * that is released before the task has been paused. The file grows again once the disk has room.
 *
 * <p>The checks run on a loop that may block. {@link #warning} may be called from any thread.
 */
final class DiskReserve {
  private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);
  private static final Duration PERIOD = Duration.ofSeconds(2);
  private static final int BLOCK = 1 << 16;
  private static final int PROBE = 2 << 20;
  private static final long MAX_SIZE = 64L << 20;
  private static final long MAX_WARNING_SPACE = 2L << 30;

  private final Path file;
  private final LongSupplier freeBytes;
  private final BooleanSupplier refusesWrites;
  private final long size;
  private final long warningSpace;
  private final Chance chance;
  private volatile String warning = "";

  DiskReserve(Path directory, Chance chance) {
    this(
        directory,
        directory.toFile().getTotalSpace(),
        directory.toFile()::getUsableSpace,
        () -> refusesWrites(directory),
        chance);
  }

  DiskReserve(
      Path directory,
      long totalBytes,
      LongSupplier freeBytes,
      BooleanSupplier refusesWrites,
      Chance chance) {
    this.refusesWrites = refusesWrites;
    this.file = directory.resolve("disk-reserve");
    this.freeBytes = freeBytes;
    this.size = Math.min(MAX_SIZE, totalBytes / 4 / BLOCK * BLOCK);
    this.warningSpace = Math.min(MAX_WARNING_SPACE, totalBytes / 10);
    this.chance = chance;
  }

  /** Checks the disk now and periodically, until the loop is closed. */
  void watch(Loop loop, BooleanSupplier isNeeded) {
    loop.schedule(PERIOD, () -> watch(loop, isNeeded));
    check(isNeeded.getAsBoolean());
  }

  /** Returns a warning if the disk is nearly full, or an empty string. */
  String warning() {
    return warning;
  }

  void check(boolean isNeeded) {
    long free = freeBytes.getAsLong();
    long held = file.toFile().length();
    try {
      if (held > size / 2 && free < size / 16 && refusesWrites.getAsBoolean()) {
        resize(size / 2);
        LOG.warn("the disk is full, so half of {} was released", file);
      } else if (isNeeded && held < size && free > 2 * size) {
        resize(size);
      }
    } catch (IOException failure) {
      LOG.debug("the size of {} cannot be changed", file, failure);
    }
    boolean isLow =
        isNeeded && (free < warningSpace || (file.toFile().length() < size && free <= 2 * size));
    String now =
        isLow
            ? "the disk of "
                + file.getParent()
                + " is nearly full, and a manager needs space for every change; free some, as docs/securing-tenants.md#a-full-disk describes"
            : "";
    if (isLow && warning.isEmpty()) {
      LOG.warn(now);
    }
    warning = now;
  }

  /** Tries a write, because root can still use a twentieth of a disk that reports no free space. */
  private static boolean refusesWrites(Path directory) {
    try {
      Files.write(
          directory.resolve("disk-probe"),
          new byte[PROBE],
          StandardOpenOption.CREATE,
          StandardOpenOption.DELETE_ON_CLOSE);
      return false;
    } catch (IOException full) {
      return true;
    }
  }

  private void resize(long bytes) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.truncate(bytes);
      ByteBuffer block = ByteBuffer.allocate(BLOCK);
      while (channel.size() < bytes) {
        // The content is random, because a file system that compresses would reserve nothing for
        // zeros.
        block.clear();
        while (block.hasRemaining()) {
          block.putLong(chance.nextLong());
        }
        channel.write(block.flip(), channel.size());
      }
    }
  }
}
