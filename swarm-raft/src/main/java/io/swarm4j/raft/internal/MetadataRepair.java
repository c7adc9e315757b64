package io.swarm4j.raft.internal;

import io.swarm4j.os.internal.DirectorySync;
import io.swarm4j.raft.internal.ratis.VoteFile;
import io.swarm4j.raft.internal.ratis.VoterFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the term, the voters and the snapshots' digests of a member before Ratis opens its log.
 * Versions up to 0.7.0 emptied those files when the disk was full. {@code
 * docs/contributors/protocols.md#lost-votes-and-voters} explains why each repair is safe.
 */
final class MetadataRepair {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataRepair.class);

  /** A member whose stored Raft term is lost raises its term by at least this number. */
  private static final long SKIPPED_TERMS = 1_000_000;

  private final Path group;
  private final LogFiles files;
  private final TermIndex snapshot;

  /** The newest configuration entry from which the log has no gap up to the snapshot. */
  private @Nullable LogEntryProto votersInSnapshot;

  private boolean hasLaterVoters;
  private long lastTerm;
  private long nextIndex;

  private MetadataRepair(Path group, LogFiles files) {
    this.group = group;
    this.files = files;
    this.snapshot =
        files.snapshot() == null
            ? TermIndex.valueOf(0, -1)
            : LogFiles.lastEntryOf(files.snapshot());
    this.lastTerm = snapshot.getTerm();
  }

  /**
   * Checks and repairs the folder of a group. The caller must hold the lock of the directory.
   *
   * @param certainVoters returns the voters if they are certain without a stored configuration, or
   *     else an empty list
   * @return whether the log has been compacted, so that the group's founders no longer count
   */
  static boolean run(Path group, Instant now, Supplier<List<RaftPeer>> certainVoters)
      throws IOException {
    LogFiles files = LogFiles.of(group);
    if (files.completeTruncation(group)) {
      files = LogFiles.of(group);
    }
    if (!files.conflicting().isEmpty()) {
      dropConflictingSegments(group, files);
      files = LogFiles.of(group);
    }
    if (files.dropReplacedSegments(group)) {
      files = LogFiles.of(group);
    }
    new MetadataRepair(group, files).repair(now, certainVoters);
    return files.snapshot() != null;
  }

  private static void dropConflictingSegments(Path group, LogFiles files) throws IOException {
    verifyVoteAndVoters(group);
    DirectorySync.sync(group); // The rename that installed the snapshot may not be durable yet.
    CleanStop.delete(group); // The log may become shorter than it was at the stop.
    for (LogSegmentPath segment : files.conflicting()) {
      LOG.warn(
          "{} is deleted, because it belongs to a log that the leader's snapshot has replaced",
          segment.getPath());
      FileUtils.delete(segment.getPath());
      DirectorySync.sync(group.resolve(LogFiles.ENTRIES));
    }
  }

  private static void verifyVoteAndVoters(Path group) throws IOException {
    Path votes = group.resolve(LogFiles.ENTRIES).resolve(VoteFile.NAME);
    if (Files.notExists(votes)) {
      throw DamageErrors.missing(votes.toString());
    }
    if (VoteFile.readTerm(votes) >= 0) {
      CleanStop.verifyUnchanged(group, VoteFile.NAME);
    }
    if (VoterFiles.readOriginal(group) != null) {
      CleanStop.verifyUnchanged(group, VoterFiles.NAME);
    }
  }

  private void repair(Instant now, Supplier<List<RaftPeer>> certainVoters) throws IOException {
    verifyVoteAndVoters(group);
    Path votes = group.resolve(LogFiles.ENTRIES).resolve(VoteFile.NAME);
    long term = VoteFile.readTerm(votes);
    LogEntryProto original = VoterFiles.readOriginal(group);
    files.dropTornTail(group);
    LogFiles.restoreSnapshots(group);
    repairDigests();
    LogEntryProto voters = files.configuration();
    if (term >= 0 && hasVoters(voters) && Objects.equals(voters, original)) {
      return;
    }

    files.segments().forEach(segment -> LogFiles.read(segment, this::scan));
    if (!hasVoters(voters) && files.snapshot() != null) {
      voters =
          votersInSnapshot != null && nextIndex > snapshot.getIndex()
              ? votersInSnapshot
              : configuration(certainVoters.get());
    }
    CleanStop.delete(group);
    if (voters == null) {
      Files.deleteIfExists(VoterFiles.original(group)); // The log still has every entry.
    } else {
      LOG.warn("{} is damaged or outdated, and is replaced", VoterFiles.original(group));
      VoterFiles.store(group, voters);
    }
    if (term < 0) {
      long next = Math.max(lastTerm + SKIPPED_TERMS, now.toEpochMilli());
      LOG.warn(
          "{} has lost the term and the vote, so this manager continues with the unused term {}",
          votes,
          next);
      VoteFile.write(votes, next, "");
    } else if (voters != null && !hasVoters(voters) && !hasLaterVoters) {
      // The newer term causes an election, and each new leader sends the voters.
      VoteFile.write(votes, Math.max(term, lastTerm) + 1, "");
    }
  }

  private static boolean hasVoters(@Nullable LogEntryProto entry) {
    return entry != null && entry.getConfigurationEntry().getPeersCount() > 0;
  }

  private void scan(LogEntryProto entry) {
    if (entry.getIndex() != nextIndex) {
      votersInSnapshot = null; // The earlier entries are from before a snapshot that a leader sent.
    }
    nextIndex = entry.getIndex() + 1;
    lastTerm = Math.max(lastTerm, entry.getTerm());
    if (entry.hasConfigurationEntry() && entry.getTerm() >= snapshot.getTerm()) {
      if (entry.getIndex() > snapshot.getIndex()) {
        hasLaterVoters = true;
      } else {
        votersInSnapshot = entry;
      }
    }
  }

  /** Creates a configuration at the snapshot. A member that has no voters cannot be a candidate. */
  private LogEntryProto configuration(List<RaftPeer> voters) {
    return LogEntryProto.newBuilder()
        .setIndex(snapshot.getIndex())
        .setConfigurationEntry(
            RaftConfigurationProto.newBuilder().addAllPeers(ProtoUtils.toRaftPeerProtos(voters)))
        .build();
  }

  /**
   * Gives each snapshot a readable digest. Ratis would otherwise start from an older snapshot or
   * from none. This hides no damage, because the encryption of a snapshot also authenticates it.
   */
  private void repairDigests() throws IOException {
    for (Path file : FileTrees.list(group.resolve(LogFiles.SNAPSHOTS))) {
      if (SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(FileTrees.name(file)).matches()
          && !hasDigest(file)) {
        SnapshotFile.writeDigest(file, MD5FileUtil.computeMd5ForFile(file.toFile()));
      }
    }
  }

  private static boolean hasDigest(Path snapshot) {
    try {
      return MD5FileUtil.readStoredMd5ForFile(snapshot.toFile()) != null;
    } catch (IOException damaged) {
      return false;
    }
  }
}
