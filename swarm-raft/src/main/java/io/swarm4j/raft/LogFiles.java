package io.swarm4j.raft;

import io.swarm4j.store.CorruptDataException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.jspecify.annotations.Nullable;

/**
 * The files of one Raft group in a manager's directory, verified to be known and complete.
 *
 * <p>Ratis skips files that it does not know, and formats a folder that lacks its metadata; either
 * would turn a damaged log into an empty one.
 *
 * @param snapshot the newest one; null if there is none
 * @param segments in order
 * @param configuration the last entry with members that was applied; null if there is none
 */
record LogFiles(
    @Nullable Path snapshot, List<LogSegmentPath> segments, @Nullable LogEntryProto configuration) {

  static final String SNAPSHOTS = "sm";
  static final String ENTRIES = "current";
  private static final String VOTES = "raft-meta";
  private static final String CHECKSUM = ".md5";

  /** Where Ratis keeps the former snapshots while it installs one that has arrived. */
  private static final String REPLACED = SNAPSHOTS + ".tmp";

  private static final Pattern IN_GROUP =
      Pattern.compile("current|sm|sm\\.tmp.*|tmp|in_use\\.lock");
  private static final Pattern IN_ENTRIES =
      Pattern.compile(
          "raft-meta(\\.conf)?(\\.tmp)?|log_\\d{1,18}-\\d{1,18}|log_inprogress_\\d{1,18}");
  private static final Pattern IN_SNAPSHOTS =
      Pattern.compile("snapshot\\.\\d{1,18}_\\d{1,18}(\\.md5)?(\\.tmp)?");

  /**
   * Lists the folder of a member that has been started before. Changes nothing.
   *
   * @throws CorruptDataException if a file is unknown or missing, naming it
   */
  static LogFiles of(Path group) throws IOException {
    Path entries = group.resolve(ENTRIES);
    for (Path part : List.of(group, entries, entries.resolve(VOTES))) {
      if (Files.notExists(part)) {
        throw Damage.missing(part.toString());
      }
    }
    known(group, IN_GROUP);
    List<LogSegmentPath> segments = new ArrayList<>();
    for (Path file : known(entries, IN_ENTRIES)) {
      if (FileTrees.name(file).startsWith("log_")) {
        segments.add(LogSegmentPath.matchLogSegment(file));
      }
    }
    segments.sort(Comparator.comparing(LogSegmentPath::getStartEnd));
    LogFiles files =
        new LogFiles(
            newestSnapshot(snapshotFolder(group)),
            segments,
            configuration(entries.resolve(VOTES + ".conf")));
    files.requireNoGap(group);
    return files;
  }

  /** Whether Ratis has begun to use a folder for a group. */
  static boolean isGroupWithVotes(Path folder) {
    return Files.exists(folder.resolve(ENTRIES).resolve(VOTES));
  }

  /** Whether a group's folder has more than what Ratis writes before its first vote or entry. */
  static boolean holdsData(Path group) throws IOException {
    for (Path part : FileTrees.list(group)) {
      for (Path file : FileTrees.list(part)) {
        if (!List.of(VOTES, VOTES + ".tmp").contains(FileTrees.name(file))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Undoes the installation of a snapshot that ended between its two renames. */
  static void restoreSnapshots(Path group) throws IOException {
    Path inForce = snapshotFolder(group);
    if (!inForce.endsWith(SNAPSHOTS)) {
      Files.move(inForce, group.resolve(SNAPSHOTS));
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
        throw Damage.unknown(file);
      }
    }
    return files;
  }

  /** A checksum without its snapshot shows that one is missing, unless there is a later one. */
  private static @Nullable Path newestSnapshot(Path folder) throws IOException {
    Path newest =
        known(folder, IN_SNAPSHOTS).stream()
            .map(FileTrees::name)
            .filter(name -> !name.endsWith(".tmp"))
            .map(name -> folder.resolve(name.replace(CHECKSUM, "")))
            .max(Comparator.comparing(LogFiles::lastEntryOf))
            .orElse(null);
    if (newest != null && Files.notExists(newest)) {
      throw Damage.missing(newest.toString());
    }
    return newest;
  }

  /** The last entry that is part of a snapshot. */
  static TermIndex lastEntryOf(Path snapshot) {
    return SimpleStateMachineStorage.getTermIndexFromSnapshotFile(snapshot.toFile());
  }

  private static @Nullable LogEntryProto configuration(Path file) throws IOException {
    if (!Files.exists(file)) {
      return null;
    }
    byte[] bytes = Files.readAllBytes(file);
    try {
      return LogEntryProto.parseFrom(bytes);
    } catch (IOException damage) {
      throw Damage.of(file, damage);
    }
  }

  private void requireNoGap(Path group) {
    long next = snapshot == null ? 0 : lastEntryOf(snapshot).getIndex() + 1;
    for (LogSegmentPath segment : segments) {
      // log_FIRST-LAST, or log_inprogress_FIRST
      String[] bounds = FileTrees.name(segment.getPath()).replaceFirst("\\D+", "").split("-", -1);
      long first = Long.parseLong(bounds[0]);
      if (first > next) {
        throw missingEntries(group, next, first - 1);
      }
      if (bounds.length == 1) {
        return;
      }
      next = Math.max(next, Long.parseLong(bounds[1]) + 1);
    }
    // Without a term it has come with a snapshot, which may never have been installed.
    if (configuration != null && configuration.getTerm() > 0 && configuration.getIndex() >= next) {
      throw missingEntries(group, next, configuration.getIndex());
    }
  }

  private static CorruptDataException missingEntries(Path group, long first, long last) {
    return Damage.missing(
        "the snapshot or the log file with entries " + first + " to " + last + " in " + group);
  }
}
