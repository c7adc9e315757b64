package io.swarm4j.store.internal.file;

import io.swarm4j.store.internal.CorruptDataException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays a log directory when it is opened, repairs the effects of a crash, and prepares the log
 * for writing.
 */
final class LogRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

  private final Disk disk;
  private final OpenOptions options;
  private final Replay replay;
  private final List<String> movedAside = new ArrayList<>();
  private final SortedSet<Long> segments = new TreeSet<>();
  private long snapshotIndex;
  private long lastIndex;
  private long lastTerm;
  private @Nullable SegmentReader reader;
  private Opened.@Nullable TornTail tornTail;

  LogRecovery(Disk disk, OpenOptions options, Replay replay) {
    this.disk = disk;
    this.options = options;
    this.replay = replay;
  }

  /**
   * Replays the log, and returns a writer that appends after the last record.
   *
   * @throws CorruptDataException if the log is damaged and the salvage option is off
   */
  LogWriter run() throws IOException {
    disk.migrate();
    // Syncs the directory before older files are deleted below. The previous process may have
    // exited after renaming a snapshot, but before making the rename durable.
    disk.sync();
    List<String> names = disk.list();
    requireKnownNames(names);
    for (String name : names) {
      if (FileNames.isLeftOver(name)) {
        disk.delete(name);
      }
    }
    readSnapshot(FileNames.snapshots(names));
    segments.addAll(FileNames.segments(names).keySet());
    dropCoveredSegments();
    SegmentWriter active = readSegments();
    return new LogWriter(disk, options, segments, active, lastIndex, lastTerm);
  }

  /**
   * Rejects file names that resemble log files but cannot be parsed. Ignoring such a file could
   * lose the newest records.
   */
  private void requireKnownNames(List<String> names) {
    for (String name : names) {
      if (FileNames.isUnknown(name)) {
        throw new CorruptDataException(
            disk.describe(name)
                + " looks like a log file, but this version does not recognize its name; restore"
                + " its original name, or move it out of the directory");
      }
    }
  }

  /** Returns a report of what the recovery found. */
  Opened opened() {
    return new Opened(snapshotIndex, lastIndex, lastTerm, tornTail, movedAside);
  }

  private void readSnapshot(SortedMap<Long, String> snapshots) throws IOException {
    List<Long> newestFirst = new ArrayList<>(snapshots.keySet());
    Collections.reverse(newestFirst);
    for (long index : newestFirst) {
      if (snapshotIndex > 0) {
        // This snapshot is obsolete, because a newer snapshot has been read completely.
        disk.delete(FileNames.snapshot(index));
      } else if (!options.salvage()) {
        readSnapshot(index);
      } else if (isIntact(index)) {
        readSnapshot(index);
      } else {
        moveAside(FileNames.snapshot(index));
      }
    }
  }

  private void readSnapshot(long index) throws IOException {
    try {
      lastTerm = Snapshots.replay(disk, index, replay);
    } catch (DamageException damage) {
      throw refused(damage);
    }
    snapshotIndex = index;
    lastIndex = index;
  }

  private boolean isIntact(long index) throws IOException {
    try {
      Snapshots.verify(disk, index);
      return true;
    } catch (DamageException damage) {
      LOG.warn("a damaged snapshot is moved aside: {}", damage.getMessage());
      return false;
    }
  }

  /**
   * Deletes the segments whose records are all covered by the snapshot. Such segments remain if the
   * cleanup after the snapshot did not finish.
   */
  private void dropCoveredSegments() throws IOException {
    List<Long> all = List.copyOf(segments);
    for (int i = 0; i + 1 < all.size() && all.get(i + 1) <= snapshotIndex + 1; i++) {
      disk.delete(FileNames.segment(all.get(i)));
      segments.remove(all.get(i));
    }
  }

  private SegmentWriter readSegments() throws IOException {
    long first = segments.isEmpty() ? snapshotIndex + 1 : segments.first();
    try {
      if (segments.isEmpty() && snapshotIndex == 0) {
        CleanStop.verify(disk, FileNames.segment(first), 0);
        return begin(first);
      }
      if (segments.isEmpty() || first > snapshotIndex + 1) {
        throw missing(snapshotIndex + 1);
      }
      for (long next : segments) {
        if (reader != null && reader.nextIndex() != next) {
          throw notContiguous(reader, next);
        }
        first = next;
        reader = null;
        readSegment(next);
      }
      return resume(first);
    } catch (DamageException damage) {
      if (!options.salvage()) {
        throw refused(damage);
      }
      LOG.warn(
          "the damaged log is truncated before record {}: {}", lastIndex + 1, damage.getMessage());
      return truncateAtDamage(first);
    }
  }

  private void readSegment(long first) throws IOException {
    SegmentReader segment = SegmentReader.open(disk, first);
    reader = segment;
    for (Frame frame = segment.readRecord(); frame != null; frame = segment.readRecord()) {
      if (frame.index() > snapshotIndex) {
        replay.record(frame.index(), frame.term(), segment.payload(frame));
        lastIndex = frame.index();
        lastTerm = frame.term();
      }
    }
  }

  /**
   * Validates the end of the newest segment, truncates an interrupted write, and returns a writer
   * that appends to that segment.
   */
  private SegmentWriter resume(long first) throws IOException {
    SegmentReader newest = Objects.requireNonNull(reader);
    SegmentReader.Tail tail = newest.classifyTail();
    if (newest.nextIndex() <= snapshotIndex) {
      throw newest.damage(
          String.format(
              Locale.ROOT,
              "it ends with record %d, though the snapshot was made after record %d",
              newest.nextIndex() - 1,
              snapshotIndex));
    }
    CleanStop.verify(disk, FileNames.segment(first), lastIndex);
    boolean torn = tail == SegmentReader.Tail.TORN;
    if (torn) {
      tornTail = new Opened.TornTail(newest.file(), newest.position());
      LOG.warn(
          "an interrupted write was removed from the end of the log: file={} offset={}"
              + " lastIndex={}",
          newest.file(),
          newest.position(),
          lastIndex);
    }
    return SegmentWriter.resume(disk, first, newest.position(), torn, options);
  }

  private SegmentWriter begin(long index) throws IOException {
    segments.add(index);
    return SegmentWriter.create(disk, index, options);
  }

  /**
   * Salvages a damaged log by truncating it after the last readable record, and returns a writer
   * that appends from there.
   *
   * @param first the first index of the segment that is damaged, or after which a segment is
   *     missing
   */
  private SegmentWriter truncateAtDamage(long first) throws IOException {
    disk.delete(CleanStop.NAME);
    for (long later : newestFirst(segments.tailSet(first + 1))) {
      moveAside(FileNames.segment(later));
      segments.remove(later);
    }
    String name = FileNames.segment(first);
    if (reader != null && reader.nextIndex() > snapshotIndex) {
      copyAside(name);
      return SegmentWriter.resume(disk, first, reader.position(), true, options);
    }
    if (segments.remove(first)) {
      moveAside(name);
    }
    return begin(lastIndex + 1);
  }

  private DamageException missing(long index) {
    return new DamageException(
        disk.describe(FileNames.segment(index))
            + " is missing, or an earlier segment is missing that contains record "
            + index);
  }

  private static DamageException notContiguous(SegmentReader before, long next) {
    return before.damage(
        next < before.nextIndex()
            ? String.format(
                Locale.ROOT,
                "it ends with record %d, and the next segment begins with record %d",
                before.nextIndex() - 1,
                next)
            : String.format(
                Locale.ROOT,
                "records %d to %d cannot be read, and records from %d on are in the next segment",
                before.nextIndex(),
                next - 1,
                next));
  }

  private CorruptDataException refused(DamageException damage) {
    return new CorruptDataException(
        String.format(
            Locale.ROOT,
            "%s. Restore the directory from a backup. A program that opens the log itself can"
                + " instead use OpenOptions.salvage(true), which"
                + " keeps the log up to record %d and moves damaged files aside",
            damage.getMessage(),
            lastIndex),
        damage);
  }

  private static List<Long> newestFirst(SortedSet<Long> indexes) {
    List<Long> reversed = new ArrayList<>(indexes);
    Collections.reverse(reversed);
    return reversed;
  }

  private void moveAside(String name) throws IOException {
    String aside = freeName(name);
    disk.rename(name, aside);
    disk.sync();
    movedAside.add(disk.describe(aside));
  }

  private void copyAside(String name) throws IOException {
    String aside = freeName(name);
    try (Disk.DiskFile from = disk.open(name);
        Disk.DiskFile to = disk.create(aside)) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(from.size()));
      from.read(bytes, 0);
      to.write(bytes.flip(), 0);
      to.force(true);
    }
    disk.sync();
    movedAside.add(disk.describe(aside));
  }

  private String freeName(String name) throws IOException {
    List<String> taken = disk.list();
    String free = name + FileNames.DAMAGED;
    for (int i = 2; taken.contains(free); i++) {
      free = name + "." + i + FileNames.DAMAGED;
    }
    return free;
  }
}
