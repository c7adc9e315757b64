package io.swarm4j.raft.internal;

import io.swarm4j.os.internal.DirectorySync;
import io.swarm4j.raft.internal.ratis.LogTruncation;
import io.swarm4j.raft.internal.ratis.VoteFile;
import io.swarm4j.raft.internal.ratis.VoterFiles;
import io.swarm4j.store.internal.CorruptDataException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;

/**
 * The files of one Raft group in a manager's directory, after checking that none is unknown,
 * missing or damaged.
 *
 * <p>Ratis ignores unknown files, and formats a directory that has no metadata. Either behaviour
 * would silently turn a damaged log into an empty log. The term, the vote and the voters are
 * checked by {@link MetadataRepair}, because a backup or a recovery does not need them.
 *
 * @param snapshot the newest snapshot, or null if there is none
 * @param segments the log segments, in index order
 * @param configuration the last applied configuration entry, or null if it is missing or damaged
 * @param end the last readable entry
 * @param conflicting the segments that contradict the snapshot, in the order of their deletion
 */
record LogFiles(
    @Nullable Path snapshot,
    List<LogSegmentPath> segments,
    @Nullable LogEntryProto configuration,
    End end,
    List<LogSegmentPath> conflicting) {

  static final String SNAPSHOTS = "sm";
  static final String ENTRIES = "current";
  static final String VOTES = VoteFile.NAME;
  static final String CHECKSUM = ".md5";

  /**
   * Name prefix of the directory that holds the previous snapshots while Ratis installs a received
   * snapshot.
   */
  static final String REPLACED = SNAPSHOTS + ".tmp";

  private static final Pattern IN_GROUP =
      Pattern.compile("current|sm|sm\\.tmp.*|tmp|in_use\\.lock");
  private static final Pattern IN_ENTRIES =
      Pattern.compile(
          "raft-meta(\\.conf|\\.bootstrap)?(\\.tmp)?|log_\\d{1,18}-\\d{1,18}|log_inprogress_\\d{1,18}");
  private static final Pattern IN_SNAPSHOTS =
      Pattern.compile("snapshot\\.\\d{1,18}_\\d{1,18}(\\.md5)?(\\.tmp)?");

  /**
   * The position of the last entry of a log.
   *
   * @param index the index of the last entry, or -1 if the log is empty
   * @param file the segment or snapshot that contains that entry, relative to the group's directory
   * @param torn the newest segment if it has a torn tail, or else null
   * @param shortenedName the right name of the newest segment if a crash has interrupted its
   *     truncation, or else null
   */
  record End(long index, String file, @Nullable OpenSegment torn, @Nullable String shortenedName) {}

  /**
   * Lists and verifies the group directory of a member that has been started before. Does not
   * modify any file.
   *
   * @throws CorruptDataException if a file is unknown, missing or damaged; the message names the
   *     file
   */
  static LogFiles of(Path group) throws IOException {
    Path entries = group.resolve(ENTRIES);
    for (Path part : List.of(group, entries)) {
      if (Files.notExists(part)) {
        throw DamageErrors.missing(part.toString());
      }
    }
    known(group, IN_GROUP);
    // Reads the mark before the segments, because both grow while a member runs.
    long committed = CommitMark.read(group);
    List<LogSegmentPath> segments = new ArrayList<>();
    Path empty = null;
    for (Path file : known(entries, IN_ENTRIES)) {
      if (FileTrees.name(file).startsWith("log_inprogress") && Files.size(file) == 0) {
        // Leaves an empty in-progress segment file out of the list of segments. A crash can leave
        // such a file behind, and Ratis would delete the file if it were asked to read it.
        empty = file;
      } else if (FileTrees.name(file).startsWith("log_")) {
        segments.add(LogSegmentPath.matchLogSegment(file));
      }
    }
    segments.sort(Comparator.comparing(LogSegmentPath::getStartEnd));
    Path snapshot = newestSnapshot(snapshotFolder(group));

    TermIndex covered = snapshot == null ? TermIndex.valueOf(0, -1) : lastEntryOf(snapshot);
    ConflictingSegments conflicts = new ConflictingSegments(covered);
    Map<Long, LogEntryProto> laterVoters = new HashMap<>();
    LogEntryProto voters = VoterFiles.read(group);
    End end =
        end(
            group,
            snapshot,
            segments,
            (segment, entry) -> {
              conflicts.add(segment, entry);
              if (entry.hasConfigurationEntry() && entry.getIndex() > covered.getIndex()) {
                laterVoters.put(entry.getIndex(), entry.toBuilder().clearTerm().build());
              }
            });
    List<LogSegmentPath> conflicting = conflicts.inOrderOfDeletion();
    if (voters != null && voters.getTerm() == 0 && conflicting.isEmpty()) {
      // These voters came with a snapshot. Ratis does not start if the log has others at their
      // index.
      voters = laterVoters.getOrDefault(voters.getIndex(), voters);
    }

    LogFiles files = new LogFiles(snapshot, segments, voters, end, conflicting);
    try {
      files.requireNoGap(group);
    } catch (CorruptDataException gap) {
      throw empty == null ? gap : DamageErrors.of(empty, new IOException("it is empty", gap));
    }
    CleanStop.verify(group, files.end);
    files.requireUnconfirmedTail(committed);
    return files;
  }

  /**
   * Rejects a tail that looks torn, but begins with an entry that this member knew as committed.
   */
  private void requireUnconfirmedTail(long marked) {
    long committed = Math.max(marked, snapshot == null ? -1 : lastEntryOf(snapshot).getIndex());
    if (configuration != null && configuration.getTerm() > 0) {
      committed = Math.max(committed, configuration.getIndex());
    }
    OpenSegment torn = end.torn();
    if (torn != null && torn.nextIndex() <= committed) {
      throw DamageErrors.of(
          segments.getLast().getPath(),
          new IOException("entry " + torn.nextIndex() + " was confirmed, but cannot be read"));
    }
  }

  /** Completes a truncation that a crash has interrupted, and returns whether there was one. */
  boolean completeTruncation(Path group) throws IOException {
    String name = end.shortenedName();
    if (name != null) {
      Path newest = segments.getLast().getPath();
      Files.move(newest, newest.resolveSibling(name), StandardCopyOption.ATOMIC_MOVE);
      DirectorySync.sync(group.resolve(ENTRIES));
    }
    Files.deleteIfExists(LogTruncation.file(group));
    return name != null;
  }

  /**
   * Deletes the segments that a snapshot from the leader has replaced, and returns whether there
   * were any. Ratis ignores a failure to close or delete them, and then refuses them at its next
   * start.
   */
  boolean dropReplacedSegments(Path group) throws IOException {
    int replaced = 0;
    for (int i = 0; snapshot != null && i + 1 < segments.size(); i++) {
      long[] bounds = bounds(segments.get(i));
      long next = bounds(segments.get(i + 1))[0];
      long last =
          bounds.length == 1 ? readOpen(segments.get(i), _ -> {}).nextIndex() - 1 : bounds[1];
      if (Math.max(last, next - 1) <= lastEntryOf(snapshot).getIndex()
          && (bounds.length == 1 || next != last + 1)) {
        replaced = i + 1;
      }
    }
    if (isOpenBeforeSnapshot()) {
      long committed = CommitMark.read(group);
      if (committed > end.index()) {
        throw missingEntries(group, end.index() + 1, committed);
      }
      replaced = segments.size();
    }
    if (replaced > 0) {
      DirectorySync.sync(group); // The rename that installed the snapshot may not be durable yet.
    }
    for (LogSegmentPath segment : segments.subList(0, replaced)) {
      Files.delete(segment.getPath());
    }
    return replaced > 0;
  }

  /**
   * Checks whether the newest segment is open, and its last entry is older than the snapshot. That
   * happens if a member stops just after it has installed a snapshot. Ratis would keep the segment
   * open, and refuse each new entry because of the gap.
   */
  private boolean isOpenBeforeSnapshot() {
    if (snapshot == null || segments.isEmpty() || end.index() > lastEntryOf(snapshot).getIndex()) {
      return false;
    }
    LogSegmentPath newest = segments.getLast();
    if (bounds(newest).length > 1) {
      return false;
    }
    long next = readOpen(newest, _ -> {}).nextIndex();
    return next > bounds(newest)[0] && next <= end.index();
  }

  /** Removes the remains of an interrupted write, which Ratis would refuse to read. */
  void dropTornTail(Path group) throws IOException {
    OpenSegment torn = end.torn();
    if (torn != null) {
      torn.dropTail(group);
    }
  }

  /**
   * Returns whether Ratis has initialized the directory for a Raft group, by checking for the file
   * that stores the term and vote.
   */
  static boolean isGroupWithVotes(Path folder) {
    return Files.exists(folder.resolve(ENTRIES).resolve(VOTES));
  }

  /**
   * Reads all segments to find the last entry, and rejects truncated closed segments. Ratis itself
   * only logs a warning for a truncated segment, and deletes an empty segment.
   */
  private static End end(
      Path group,
      @Nullable Path snapshot,
      List<LogSegmentPath> segments,
      BiConsumer<LogSegmentPath, LogEntryProto> entries)
      throws IOException {
    String shortenedName = null;
    long index = snapshot == null ? -1 : lastEntryOf(snapshot).getIndex();
    String file = snapshot == null ? ENTRIES : group.relativize(snapshot).toString();
    OpenSegment torn = null;
    for (LogSegmentPath segment : segments) {
      if (torn != null) {
        throw DamageErrors.missing("entry " + torn.nextIndex() + " of the log in " + group);
      }
      long[] bounds = bounds(segment);
      long last;
      if (bounds.length == 1) {
        OpenSegment open = readOpen(segment, entry -> entries.accept(segment, entry));
        torn = open.isTorn() ? open : null;
        last = open.nextIndex() - 1;
      } else {
        last = bounds[0] + readClosed(segment, entry -> entries.accept(segment, entry)) - 1;
        if (last < bounds[1]) {
          if (last < bounds[0]
              || !segment.equals(segments.getLast())
              || !LogTruncation.beganAt(group, last + 1)) {
            throw DamageErrors.of(segment.getPath(), new IOException("it ends with entry " + last));
          }
          shortenedName = "log_" + bounds[0] + "-" + last;
        }
      }
      if (last > index) {
        index = last;
        file = group.relativize(segment.getPath()).toString();
      }
    }
    return new End(index, file, torn, shortenedName);
  }

  /**
   * Parses the indexes in a segment's file name. Returns two numbers for {@code log_FIRST-LAST},
   * and one for {@code log_inprogress_FIRST}.
   */
  private static long[] bounds(LogSegmentPath segment) {
    return Stream.of(FileTrees.name(segment.getPath()).replaceFirst("\\D+", "").split("-", -1))
        .mapToLong(Long::parseLong)
        .toArray();
  }

  /**
   * Passes each complete entry of a segment to {@code entries}.
   *
   * @throws CorruptDataException if the segment is damaged; the message names the file
   */
  static void read(LogSegmentPath segment, Consumer<LogEntryProto> entries) {
    if (bounds(segment).length == 1) {
      readOpen(segment, entries);
    } else {
      readClosed(segment, entries);
    }
  }

  private static OpenSegment readOpen(LogSegmentPath segment, Consumer<LogEntryProto> entries) {
    try {
      return OpenSegment.read(segment.getPath(), bounds(segment)[0], entries);
    } catch (IOException damage) {
      throw DamageErrors.of(segment.getPath(), damage);
    }
  }

  /** Passes each entry of a full segment to {@code entries}, and returns the number of entries. */
  private static int readClosed(LogSegmentPath segment, Consumer<LogEntryProto> entries) {
    try {
      return LogSegment.readSegmentFile(
          segment.getPath().toFile(),
          segment.getStartEnd(),
          SizeInBytes.valueOf(RatisSettings.MAX_ENTRY_LENGTH),
          CorruptionPolicy.EXCEPTION,
          null,
          entries);
    } catch (IOException | IllegalStateException damage) {
      throw DamageErrors.of(segment.getPath(), damage);
    }
  }

  /**
   * Returns whether a group's directory contains more than the metadata files that Ratis writes
   * before its first vote or entry.
   */
  static boolean holdsData(Path group) throws IOException {
    for (Path part : FileTrees.list(group)) {
      for (Path file : FileTrees.list(part)) {
        if (!FileTrees.name(file).matches("raft-meta(\\.bootstrap)?(\\.tmp)?")) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Moves the previous snapshots back if the installation of a snapshot was interrupted between the
   * two directory renames.
   */
  static void restoreSnapshots(Path group) throws IOException {
    Path inForce = snapshotFolder(group);
    if (!inForce.endsWith(SNAPSHOTS)) {
      Files.move(inForce, group.resolve(SNAPSHOTS));
    }
  }

  /**
   * Syncs the log segment that was being written. After a crash of the process, its last entries
   * may be only in the operating system's cache, but Ratis regards all entries that it reads as
   * durable. The bytes are written again first, because Linux regards the pages of a failed sync as
   * clean.
   */
  static void syncOpenSegments(Path group) throws IOException {
    try (DirectoryStream<Path> segments =
        Files.newDirectoryStream(group.resolve(ENTRIES), "log_inprogress_*")) {
      for (Path segment : segments) {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
          file.write(Files.readAllBytes(segment));
          file.getFD().sync();
        }
      }
    }
  }

  private static Path snapshotFolder(Path group) throws IOException {
    Path usual = group.resolve(SNAPSHOTS);
    return Files.exists(usual)
        ? usual
        : FileTrees.list(group).stream()
            .filter(folder -> FileTrees.name(folder).startsWith(REPLACED))
            .max(Comparator.naturalOrder())
            .orElse(usual);
  }

  private static List<Path> known(Path folder, Pattern names) throws IOException {
    List<Path> files = FileTrees.list(folder);
    for (Path file : files) {
      if (!names.matcher(FileTrees.name(file)).matches()) {
        throw DamageErrors.unknown(file);
      }
    }
    return files;
  }

  /**
   * Returns the newest snapshot in a directory, or null if there is none. Throws an exception if
   * the newest checksum file has no snapshot, because that snapshot has been lost.
   */
  private static @Nullable Path newestSnapshot(Path folder) throws IOException {
    Path newest =
        known(folder, IN_SNAPSHOTS).stream()
            .map(FileTrees::name)
            .filter(name -> !name.endsWith(".tmp"))
            .map(name -> folder.resolve(name.replace(CHECKSUM, "")))
            .max(Comparator.comparing(LogFiles::lastEntryOf))
            .orElse(null);
    if (newest != null && Files.notExists(newest)) {
      throw DamageErrors.missing(newest.toString());
    }
    return newest;
  }

  /**
   * Returns the term and index of the last entry that a snapshot includes, as given by its file
   * name.
   */
  static TermIndex lastEntryOf(Path snapshot) {
    return SimpleStateMachineStorage.getTermIndexFromSnapshotFile(snapshot.toFile());
  }

  private void requireNoGap(Path group) {
    long next = snapshot == null ? 0 : lastEntryOf(snapshot).getIndex() + 1;
    for (LogSegmentPath segment : segments) {
      long[] bounds = bounds(segment);
      long first = bounds[0];
      if (first > next) {
        throw missingEntries(group, next, first - 1);
      }
      if (bounds.length == 1) {
        return;
      }
      next = Math.max(next, bounds[1] + 1);
    }
    // Reports missing entries if the stored Raft configuration has an index beyond the end of the
    // log. The check is skipped for a configuration without a term. Such a configuration came from
    // a snapshot, whose installation may never have finished.
    if (configuration != null && configuration.getTerm() > 0 && configuration.getIndex() >= next) {
      throw missingEntries(group, next, configuration.getIndex());
    }
  }

  private static CorruptDataException missingEntries(Path group, long first, long last) {
    return DamageErrors.missing(
        "the snapshot or the log file with entries " + first + " to " + last + " in " + group);
  }
}
