package io.swarm4j.raft.internal;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.raft.internal.ratis.GroupFolders;
import io.swarm4j.raft.internal.ratis.HostGuard;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.file.DirectoryLock;
import io.swarm4j.store.internal.file.StorageException;
import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.time.Chance;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.TreeSet;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;

/**
 * The state in the directory of a manager. It consists of the snapshot and all later log entries,
 * including entries that the manager does not know to be committed. Reading it does not modify the
 * log.
 */
final class DiskState {
  private final Path directory;
  private final Seal seal;
  private final MemberFile member;
  private final TreeSet<String> members = new TreeSet<>();
  private View state = View.EMPTY;
  private TermIndex last = TermIndex.valueOf(0, -1);
  private long membersIndex = -1;
  private long firstTerm;

  private DiskState(Path directory, KeyRing keys) {
    this.directory = directory;
    this.seal = new Seal(keys, Chance.secure());
    this.member =
        MemberFile.read(directory)
            .orElseThrow(
                () -> new NotFoundException(directory + " does not contain a manager's log"));
  }

  /**
   * Reads the state from a manager's directory.
   *
   * @throws NotFoundException if the directory does not belong to a manager
   * @throws ConflictException if the manager is running
   * @throws CorruptDataException if a file is damaged; the message names the file
   */
  static DiskState read(Path directory, KeyRing keys) {
    HostGuard.install();
    DiskState disk = new DiskState(directory, keys);
    try {
      disk.read();
    } catch (IOException failed) {
      throw unreadable(directory, failed);
    }
    return disk;
  }

  /**
   * Reads the state from the directory of a manager that runs in this process. The read fails as if
   * the log were damaged when the manager renames or deletes a file at the same time.
   */
  static View readWhileRunning(Path directory, KeyRing keys) {
    DiskState disk = new DiskState(directory, keys);
    try {
      disk.replay(LogFiles.of(GroupFolders.of(directory, disk.member.group())));
    } catch (IOException failed) {
      throw unreadable(directory, failed);
    }
    return disk.state;
  }

  private static UnavailableException unreadable(Path directory, IOException failed) {
    return new UnavailableException(
        directory + " cannot be read: " + FileErrors.reason(failed, directory), failed);
  }

  MemberFile member() {
    return member;
  }

  /**
   * Returns the ids of the managers in the newest Raft configuration. If the configuration is lost,
   * returns the managers that may be voters.
   */
  List<String> members() {
    if (!members.isEmpty()) {
      return List.copyOf(members);
    }
    return state.nodes().isEmpty() ? member.founders() : possibleVoters(state);
  }

  /**
   * Returns the managers in a state. A node is a manager before it votes, and until it no longer
   * votes.
   */
  static List<String> possibleVoters(View state) {
    return state.nodes().stream()
        .filter(node ->
            node.role() == Node.NodeRole.MANAGER
                || node.spec().role() == Node.NodeRole.MANAGER
                || node.manager() != null)
        .map(node -> node.id().toString())
        .sorted()
        .toList();
  }

  View state() {
    return state;
  }

  /**
   * Returns the term and index of the last entry in the log or the snapshot. Raft uses this value
   * to decide which of two logs is more up to date.
   */
  TermIndex last() {
    return last;
  }

  /**
   * Returns the Raft term of the log entry at index 0, or 0 if the log no longer contains that
   * entry.
   */
  long firstTerm() {
    return firstTerm;
  }

  @SuppressWarnings("try") // The directory's lock only has to be held.
  private void read() throws IOException {
    Path group = GroupFolders.of(directory, member.group());
    if (Files.notExists(group)) {
      throw DamageErrors.missing(group.toString());
    }
    // Managers of earlier versions hold only the lock of Ratis. Its file may be opened only under
    // the directory's lock, because closing it would release a lock that this process holds.
    try (var _ = lockDirectory();
        FileChannel lock =
            FileChannel.open(
                group.resolve("in_use.lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE)) {
      if (lock.tryLock() == null) {
        throw running();
      }
      replay(LogFiles.of(group));
    } catch (OverlappingFileLockException ownProcess) {
      throw running();
    }
  }

  private void replay(LogFiles files) throws IOException {
    LogEntryProto configuration = files.configuration();
    if (configuration != null) {
      takeMembers(configuration);
    }
    Path snapshot = files.snapshot();
    if (snapshot != null) {
      state = new SnapshotFile(seal).read(snapshot);
      last = LogFiles.lastEntryOf(snapshot);
    }
    for (LogSegmentPath segment : files.segments()) {
      if (!files.conflicting().contains(segment)) {
        LogFiles.read(segment, this::apply);
      }
    }
  }

  private DirectoryLock lockDirectory() throws IOException {
    try {
      return DirectoryLock.take(directory);
    } catch (StorageException inUse) {
      ConflictException running = running();
      running.addSuppressed(inUse);
      throw running;
    }
  }

  private ConflictException running() {
    return new ConflictException(
        "manager " + member.id() + " in " + directory + " is running; stop it first");
  }

  private void takeMembers(LogEntryProto entry) {
    RaftConfigurationProto configuration = entry.getConfigurationEntry();
    if (entry.getIndex() >= membersIndex) {
      membersIndex = entry.getIndex();
      members.clear();
      configuration.getPeersList().forEach(peer -> members.add(peer.getId().toStringUtf8()));
    }
  }

  private void apply(LogEntryProto entry) {
    if (entry.getIndex() == 0) {
      firstTerm = entry.getTerm();
    }
    // Skips entries that the snapshot supersedes. This includes entries with a higher index but an
    // older term, which can remain in the log after a newer leader has sent its snapshot.
    if (entry.getIndex() <= last.getIndex() || entry.getTerm() < last.getTerm()) {
      return;
    }
    if (entry.getIndex() > last.getIndex() + 1) {
      throw DamageErrors.missing("entry " + (last.getIndex() + 1) + " of the log in " + directory);
    }
    last = TermIndex.valueOf(entry.getTerm(), entry.getIndex());
    if (entry.hasConfigurationEntry()) {
      takeMembers(entry);
    }
    if (entry.hasStateMachineLogEntry()) {
      apply(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    }
  }

  private void apply(ByteBuffer data) {
    if (KeyRotation.isRotationEntry(data)) {
      seal.use(seal.ring().and(KeyRotation.keyIn(data, seal)));
      return;
    }
    for (LogEntry next : Batch.split(seal.open(data, ReplicaStateMachine.ENTRY))) {
      if (ReplicaStateMachine.follows(next, last, state.revision(), directory)) {
        state = next.appliedTo(state);
      }
    }
  }
}
