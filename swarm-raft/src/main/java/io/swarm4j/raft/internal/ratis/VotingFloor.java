package io.swarm4j.raft.internal.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.os.internal.SafeFile;
import io.swarm4j.store.internal.TextChecksum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;

/**
 * Stores the oldest log position for which a member that has joined a group may vote through {@link
 * StaleVoters}. The floor is the term and commit index in the first request of a leader.
 *
 * <p>A manager that is demoted and promoted again keeps its id, but begins with an empty log. While
 * it catches up, it must not help a candidate that still counts on the entries of its former log. A
 * candidate at or above the floor has all of those entries that were committed.
 */
public final class VotingFloor {
  /** The name is hidden, because every version refuses other unknown files in a group's folder. */
  private static final String NAME = ".voting-floor";

  private VotingFloor() {}

  /** Marks the group's folder of a member that has no log yet, and waits for a leader to add it. */
  public static void awaitLeader(Path group) throws IOException {
    SafeFile.write(group.resolve(NAME), new byte[0]);
  }

  /**
   * Sets the floor if this is the first request of a leader. Call this before Ratis gets the
   * request.
   */
  public static void learn(AppendEntriesRequestProto request, RaftServer.Division member)
      throws IOException {
    if (member.getInfo().getLifeCycleState() != LifeCycle.State.STARTING) {
      return;
    }
    Path file = file(member);
    synchronized (member) {
      if (Files.exists(file) && Files.size(file) == 0) {
        String text = request.getLeaderTerm() + " " + request.getLeaderCommit() + "\n";
        SafeFile.write(file, (TextChecksum.line(text) + text).getBytes(UTF_8));
      }
    }
  }

  /** Checks whether a log reaches the member's floor. A founder of the group has no floor. */
  static boolean isReachedBy(TermIndex last, RaftServer.Division member) {
    Path file = file(member);
    if (Files.notExists(file)) {
      return true;
    }
    try {
      String[] floor = TextChecksum.verify(Files.readString(file, UTF_8)).strip().split(" ");
      return floor.length == 2
          && last.compareTo(TermIndex.valueOf(Long.parseLong(floor[0]), Long.parseLong(floor[1])))
              >= 0;
    } catch (IOException | NumberFormatException unknown) {
      return false;
    }
  }

  private static Path file(RaftServer.Division member) {
    return member.getRaftStorage().getStorageDir().getRoot().toPath().resolve(NAME);
  }
}
