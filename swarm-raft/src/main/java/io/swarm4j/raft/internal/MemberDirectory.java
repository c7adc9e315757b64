package io.swarm4j.raft.internal;

import io.swarm4j.os.internal.DirectorySync;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.raft.internal.ratis.GroupFolders;
import io.swarm4j.raft.internal.ratis.VoteFile;
import io.swarm4j.raft.internal.ratis.VoterFiles;
import io.swarm4j.raft.internal.ratis.VotingFloor;
import io.swarm4j.store.internal.DiskSpace;
import io.swarm4j.store.internal.file.DirectoryLock;
import io.swarm4j.store.internal.file.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the directory of a Raft member through the steps of a start. All methods block.
 *
 * @param fixedVoters whether the group never has other voters than the founders in the options
 */
record MemberDirectory(RaftOptions options, boolean fixedVoters) {
  private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

  /**
   * Locks the directory, and returns the action that unlocks it. The lock of Ratis is not enough,
   * because a refused second server in this process would release it.
   */
  Runnable lock() {
    DirectoryLock lock;
    try {
      // Checks first, so that a foreign directory or that of a newer version is left unchanged.
      newMember().verify(options.directory());
      lock =
          DirectoryLock.take(LocalFiles.makePrivate(Files.createDirectories(options.directory())));
    } catch (StorageException inUse) {
      throw RaftFailures.inUse(options, inUse);
    } catch (IOException failed) {
      throw RaftFailures.ofStart(options, failed);
    }
    return () -> {
      try {
        lock.close();
      } catch (IOException failed) {
        LOG.warn("the lock on {} was not released cleanly", options.directory(), failed);
      }
    };
  }

  /**
   * Checks that the directory belongs to this member and is intact. Only then does it repair the
   * writes and the renames that a crash or a full disk may have interrupted.
   *
   * @return the voters before the first entry of the log, or an empty list if the member has joined
   *     later or its log has been compacted
   */
  List<String> prepare(Function<String, RaftPeer> peer) {
    Path directory = options.directory();
    try {
      Optional<MemberFile> found = newMember().verify(directory);
      RaftSnapshots.deleteIncomplete(folder());
      VoterFiles.deleteFounders(folder());
      DiskSpace.check(directory);
      boolean compacted = false;
      if (found.isPresent()) {
        compacted =
            MetadataRepair.run(
                folder(), options.time().now(), () -> certainVoters().stream().map(peer).toList());
      } else {
        // A failed first start can leave this file empty. No vote precedes the member file.
        Files.deleteIfExists(folder().resolve(LogFiles.ENTRIES).resolve(VoteFile.NAME));
      }
      GroupFolders.tidy(directory, options.group());
      return compacted ? List.of() : found.orElseGet(this::newMember).founders();
    } catch (IOException failed) {
      throw RaftFailures.ofStart(options, failed);
    }
  }

  private List<String> certainVoters() {
    if (fixedVoters) {
      return options.founders();
    }
    List<String> managers =
        DiskState.possibleVoters(
            DiskState.readWhileRunning(options.directory(), options.keys().ring()));
    return managers.equals(List.of(options.id())) ? managers : List.of();
  }

  /**
   * Completes the start after Ratis has opened the storage, and before it votes or appends an
   * entry.
   */
  void opened() throws IOException {
    Path folder = folder();
    CleanStop.delete(folder);
    VoterFiles.deleteFounders(folder);
    DirectorySync.sync(folder.resolve(LogFiles.ENTRIES));
    if (MemberFile.isMissing(options.directory())) {
      if (options.founders().isEmpty()) {
        VotingFloor.awaitLeader(folder);
      }
      DirectorySync.sync(folder);
      newMember().write(options.directory());
    }
    LogFiles.syncOpenSegments(folder);
  }

  private Path folder() {
    return GroupFolders.of(options.directory(), options.group());
  }

  private MemberFile newMember() {
    return new MemberFile(options.id(), options.group(), options.founders());
  }
}
