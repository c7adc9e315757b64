package io.swarm4j.raft;

import static io.swarm4j.testing.PlantedDefect.named;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.DefectSearch;
import io.swarm4j.testing.PlantedDefect;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Shows that {@link RandomLeaders} and {@link RandomFaults} find defects in the code of the log.
 * The commit in a defect's name is the fix that the defect reverses.
 */
class LogDefectsTest {
  private static final String REQUESTS = "raft.internal.ratis.LeaderRequests";
  private static final String APPENDS = "raft.internal.ratis.AppendRequests";
  private static final String MACHINE = "raft.ReplicaStateMachine";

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
              .edit("raft.LogFiles", "!LogTruncation.beganAt(group, last + 1)", "true"),
          named("the voters of a snapshot are forgotten (d8a83e110)", 1)
              .edit(REQUESTS, ".setIndex(last.getIndex()) .build();", ".build();"),
          named("the voters of a rejected snapshot are adopted (d8a83e110)", 1)
              .edit(REQUESTS, ".clearLastRaftConfigurationLogEntryProto()", ""),
          named("a heartbeat commits another leader's entry (d8a83e110)", 5)
              .edit(APPENDS, "return request.hasPreviousLog()", "return true"),
          named("a truncation drops the voters of its request (ff7fdeabf)", 1)
              .edit(
                  APPENDS, "awaitBriefly(server.appendEntriesAsync(prefix(request, i + 1)));", ""),
          named("a repeated entry drops the later voters (ff7fdeabf)", 2)
              .edit(APPENDS, "member.getRaftConf().getLogEntryIndex() > last.getIndex()", "false"),
          named("a repeated entry is acknowledged before its sync", 1)
              .edit(
                  "raft.internal.ratis.DurableReplies",
                  "reply.getMatchIndex() >= firstUnsynced(member)",
                  "false"),
          named("a vote is stored with the former term", 1)
              .edit(
                  "raft.internal.ratis.VoteFile",
                  "write(file, next.getTerm(),",
                  "write(file, stored.getTerm(),"),
          named("a torn entry prevents the start", 9)
              .edit("raft.OpenSegment", "&& !segment.isInterruptedWrite()", ""));

  private static final List<PlantedDefect> OF_A_GROUP =
      List.of(
          named("writes are confirmed before their sync", 2)
              .edit(
                  "raft.RatisSettings",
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
      try (FileSteps unused = new FileSteps(group::fileStep)) {
        group.run(1, () -> false);
        return List.of();
      } catch (AssertionError violation) {
        return List.of(violation.getMessage());
      }
    }
  }

  static Stream<Arguments> defects() {
    return Stream.concat(
        DefectSearch.selected(OF_A_FOLLOWER).stream()
            .map(each -> Arguments.of(each, new Follower())),
        DefectSearch.selected(OF_A_GROUP).stream().map(each -> Arguments.of(each, new Group())));
  }

  @Test
  void eachDefectStillAppliesToTheSources() throws IOException {
    for (List<PlantedDefect> defects : List.of(OF_A_FOLLOWER, OF_A_GROUP)) {
      for (PlantedDefect defect : defects) {
        assertThat(defect.editedSources()).isNotEmpty();
      }
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("defects")
  @Tag("slow")
  @Tag("defects")
  @Timeout(3600)
  void checkerFindsTheDefectAndPassesWithoutIt(
      PlantedDefect defect,
      DefectSearch.Checker checker,
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    DefectSearch.assertFinds(checker, defect, folder);
  }
}
