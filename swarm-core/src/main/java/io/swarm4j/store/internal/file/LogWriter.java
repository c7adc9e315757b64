package io.swarm4j.store.internal.file;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Writes batches of records to disk, and starts a new segment when the current segment is full.
 *
 * <p>Only one thread may write and close, but any thread may delete old segments concurrently.
 * After a failure, the writer can only be closed.
 */
final class LogWriter {
  private static final int MAX_BYTES_PER_FORCE = 1 << 20;

  private final Disk disk;
  private final OpenOptions options;
  private final SortedSet<Long> segments;
  private final List<Entry> unsynced = new ArrayList<>();
  private SegmentWriter active;
  private long lastIndex;
  private long lastTerm;
  private volatile long syncedIndex;

  /**
   * Creates a writer that appends after {@code lastIndex}, which must be on disk.
   *
   * @param segments the first index of each segment
   * @param active the writer of the newest segment
   */
  LogWriter(
      Disk disk,
      OpenOptions options,
      SortedSet<Long> segments,
      SegmentWriter active,
      long lastIndex,
      long lastTerm) {
    this.disk = disk;
    this.options = options;
    this.segments = new TreeSet<>(segments);
    this.active = active;
    this.lastIndex = lastIndex;
    this.lastTerm = lastTerm;
    this.syncedIndex = lastIndex;
  }

  /** Returns the index of the newest record that has been synced to disk. */
  long syncedIndex() {
    return syncedIndex;
  }

  /**
   * Writes a batch of records with as few fsyncs as possible, and completes each record's future
   * when the record is on disk.
   *
   * @throws IOException if the disk fails; records whose futures were not completed may or may not
   *     be on disk
   */
  void write(List<Entry> batch) throws IOException {
    int bytes = 0;
    for (Entry entry : batch) {
      if (!active.hasRoomFor(entry.payload().length)) {
        force();
        roll();
      }
      active.addRecord(entry.index(), entry.term(), unsynced.size(), entry.payload());
      lastIndex = entry.index();
      lastTerm = entry.term();
      unsynced.add(entry);
      bytes += entry.payload().length;
      if (bytes >= MAX_BYTES_PER_FORCE) {
        force();
        bytes = 0;
      }
    }
    force();
  }

  private void force() throws IOException {
    if (unsynced.isEmpty()) {
      return;
    }
    active.force();
    syncedIndex = lastIndex;
    for (Entry entry : unsynced) {
      entry.done().complete(entry.index());
    }
    unsynced.clear();
  }

  /**
   * Starts a new segment. The previous segment is sealed only after the new segment exists on disk.
   */
  private void roll() throws IOException {
    SegmentWriter full = active;
    active = SegmentWriter.create(disk, lastIndex + 1, options);
    synchronized (segments) {
      segments.add(lastIndex + 1);
    }
    full.close(Frame.Kind.SEALED, lastIndex, lastTerm);
  }

  /**
   * Deletes the segments whose records all have an index of at most {@code index}. The newest
   * segment is always kept.
   */
  void dropThrough(long index) throws IOException {
    synchronized (segments) {
      SortedSet<Long> needless = new TreeSet<>(segments.headSet(index + 2));
      if (!needless.isEmpty()) {
        needless.remove(needless.last());
      }
      for (long first : needless) {
        disk.delete(FileNames.segment(first));
        segments.remove(first);
      }
    }
  }

  /** Writes the end marker, closes the log, and records the clean shutdown. */
  void close() throws IOException {
    active.close(Frame.Kind.CLOSED, lastIndex, lastTerm);
    if (lastIndex > 0) {
      CleanStop.write(disk, lastIndex);
    }
  }

  /** Closes the log without writing an end marker. */
  void abandon() throws IOException {
    active.close();
  }
}
