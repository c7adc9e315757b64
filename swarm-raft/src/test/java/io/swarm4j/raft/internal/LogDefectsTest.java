package io.swarm4j.raft.internal;

import static io.swarm4j.testing.PlantedDefect.named;

import io.swarm4j.testing.DefectSearch;
import io.swarm4j.testing.DefectsContract;
import io.swarm4j.testing.PlantedDefect;
import java.nio.file.Path;
import java.util.List;

/**
 * Shows that {@link RandomLeaders} and {@link RandomFaults} find defects in the code of the log.
 */
class LogDefectsTest extends DefectsContract {
  private static final String REQUESTS = "raft.internal.ratis.LeaderRequests";
  private static final String APPENDS = "raft.internal.ratis.AppendRequests";
  private static final String MACHINE = "raft.internal.ReplicaStateMachine";

  private static final List<PlantedDefect> OF_A_FOLLOWER =
      List.of(
          named("a snapshot keeps a conflicting log (d8a83e110)", 1)
              .edit(REQUESTS, "discardFrom(last.getIndex(), member);", ""),
          named("a snapshot is installed while another is loaded (d8a83e110)", 1)
              .edit(
                  MACHINE,
                  "if (!applying.tryLock()) { return false; }",
                  "if (!halted) return true;")
              .edit(
                  MACHINE,
                  "member.logFailed(failed); } finally { applying.unlock(); }",
                  "member.logFailed(failed); }"),
          named("a crash during a truncation prevents the start (d8a83e110)", 1)
              .edit("raft.internal.LogFiles", "!LogTruncation.beganAt(group, last + 1)", "true"),
          named("the voters of a snapshot are forgotten (d8a83e110)", 1)
              .edit(REQUESTS, ".setIndex(last.getIndex()) .build();", ".build();"),
          named("the voters of a rejected snapshot are adopted (d8a83e110)", 2)
              .edit(REQUESTS, ".clearLastRaftConfigurationLogEntryProto()", ""),
          named("a heartbeat commits another leader's entry (d8a83e110)", 5)
              .edit(APPENDS, "return request.hasPreviousLog()", "return true"),
          named("a truncation drops the voters of its request (ff7fdeabf)", 1)
              .edit(
                  APPENDS, "awaitBriefly(server.appendEntriesAsync(prefix(request, i + 1)));", ""),
          named("a repeated entry drops the later voters (ff7fdeabf)", 5)
              .edit(APPENDS, "member.getRaftConf().getLogEntryIndex() > last.getIndex()", "false"),
          named("a start keeps the conflicting log of 0.9.0 (d8a83e110)", 1)
              .edit(
                  "raft.internal.MetadataRepair",
                  "if (!files.conflicting().isEmpty())",
                  "if (false)"),
          named("a snapshot without its key prevents the start (d8a83e110)", 1)
              .edit(MACHINE, "if (!hasOtherVoters() || !snapshots.isIntact())", "if (true)"),
          named("a key is deleted before its last entries (d8a83e110)", 14)
              .edit("raft.internal.KeyRotation", "&& lastAppliedKey == vault.ring().newest()", ""),
          named("a snapshot whose key was deleted counts as damaged (d8a83e110)", 1)
              .edit("raft.internal.FetchedKeys", "throw new KeysUnavailableException(number);", ""),
          named("a repeated entry is acknowledged before its sync", 2)
              .edit(
                  "raft.internal.ratis.DurableReplies",
                  "reply.getMatchIndex() >= firstUnsynced(member)",
                  "false"),
          named("a vote is stored with the former term", 1)
              .edit(
                  "raft.internal.ratis.VoteFile",
                  "write(file, next.getTerm(),",
                  "write(file, stored.getTerm(),"),
          named("a torn entry prevents the start", 1)
              .edit("raft.internal.OpenSegment", "&& !segment.isInterruptedWrite()", ""));

  private static final List<PlantedDefect> OF_A_GROUP =
      List.of(
          named("writes are confirmed before their sync", 2)
              .edit(
                  "raft.internal.RatisSettings",
                  "RaftServerConfigKeys.Log.setPurgeGap(properties, 1);",
                  "RaftServerConfigKeys.Log.setPurgeGap(properties, 1);"
                      + "RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, true);"));

  /** Runs {@link RandomLeaders}. */
  public static final class Follower implements DefectSearch.Checker {
    @Override
    public List<String> check(int seed, Path folder) throws Exception {
      try {
        new RandomLeaders(folder, seed).run();
        return List.of();
      } catch (AssertionError violation) {
        return List.of(violation.getMessage());
      }
    }
  }

  /** Runs one round of {@link RandomFaults} with three managers. */
  public static final class Group implements DefectSearch.Checker {
    @Override
    @SuppressWarnings("try") // The listener of file operations only has to be registered.
    public List<String> check(int seed, Path folder) throws Exception {
      RandomFaults group = new RandomFaults(folder, 3, false, seed);
      try (FileSteps _ = new FileSteps(group::fileStep)) {
        group.run(1, () -> false);
        return List.of();
      } catch (AssertionError violation) {
        return List.of(violation.getMessage());
      }
    }
  }

  @Override
  protected List<Findings> expected() {
    return List.of(
        new Findings(new Follower(), OF_A_FOLLOWER), new Findings(new Group(), OF_A_GROUP));
  }
}
