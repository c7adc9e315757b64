package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.SwarmException;
import io.swarm4j.testing.Repetitions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Empties, cuts and removes the files of a stopped member whose log has been compacted. By default,
 * only the files with the vote, the voters and the digest are emptied. The exhaustive check tries
 * everything.
 */
@Tag("slow")
@Timeout(1200)
class DamagedMemberTest {
  @TempDir private Path root;

  enum Damage {
    EMPTIED,
    CUT,
    REMOVED
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void founderOrJoinerWorksOrNamesARemedyThatHelps(int member) throws IOException {
    try (ThreeMembers members = new ThreeMembers(root)) {
      members.heal();
      members.depose(member);
      members.fillSegment();
      members.compact(member);
      members.stop(member);
      Path directory = members.cluster.directory(member);
      List<String> wrong = new ArrayList<>();
      for (String kind : files(directory).keySet()) {
        if (kind.matches(Repetitions.of("raft-meta.*|.*md#", ".*"))) {
          for (Damage damage : Repetitions.of(List.of(Damage.EMPTIED), List.of(Damage.values()))) {
            Path file = files(directory).get(kind);
            String outcome = startWith(members, member, file, damage);
            System.out.println(
                "outcome of m" + member + ", " + kind + ", " + damage + ": " + outcome);
            if (!outcome.equals("works")
                && !(outcome.contains(directory.toString()) && outcome.contains("aside"))) {
              wrong.add(kind + ", " + damage + ": " + outcome);
            }
          }
        }
      }
      assertThat(wrong).isEmpty();

      Files.move(directory, root.resolve("aside"));
      members.heal();
      members.assertLedgerOn(member);
    }
  }

  /**
   * Starts and stops the damaged member. After a refusal, undoes the damage and returns the
   * message.
   */
  private static String startWith(ThreeMembers members, int member, Path file, Damage damage)
      throws IOException {
    byte[] whole = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(whole, damage == Damage.CUT ? whole.length / 2 : 0));
    if (damage == Damage.REMOVED) {
      Files.delete(file);
    }
    try {
      members.start(member);
    } catch (SwarmException refused) {
      if (!refused.getMessage().matches(".*delete th(e|is) file.*")) {
        Files.write(file, whole);
        return refused.getMessage();
      }
      Files.delete(file);
    }
    members.heal();
    members.write();
    members.assertLedgerOn(member);
    members.stop(member);
    return "works";
  }

  /** Returns the newest file of each kind. The kind is the file's name without numbers. */
  private static Map<String, Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile)
          .filter(file -> !file.getFileName().toString().contains("lock"))
          .sorted(Comparator.comparingLong(file -> file.toFile().lastModified()))
          .collect(
              Collectors.toMap(
                  file -> file.getFileName().toString().replaceAll("[0-9]+", "#"),
                  file -> file,
                  (older, newer) -> newer,
                  TreeMap::new));
    }
  }

  /** Leaves the files as a full disk did under version 0.7.0, which kept no copy of the voters. */
  private static void damageAsReleased(Path directory, String... names) throws IOException {
    Map<String, Path> files = files(directory);
    Files.delete(files.get("voters"));
    Files.delete(files.get("clean-stop"));
    for (String name : names) {
      Files.write(files.get(name), new byte[0]);
    }
  }

  @Test
  void founderThatHasLostItsVotersWaitsForTheOthersAndCanBeBackedUp() throws IOException {
    try (ThreeMembers members = new ThreeMembers(root)) {
      members.heal();
      members.depose(0);
      members.fillSegment();
      members.compact(0);
      List.of(0, 1, 2).forEach(members::stop);
      damageAsReleased(members.cluster.directory(0), "raft-meta.conf");

      assertThat(members.cluster.builder(0).planRecovery().givenUp()).hasSize(2);
      members.start(0);
      TestCluster.awaitTrouble(members.nodes[0], "confirms nothing", "has lost the list of voters");
      assertThat(members.voters(0)).isEmpty();
      assertThat(members.nodes[0].failure()).isEmpty();
      members.stop(0);
      assertThat(members.cluster.builder(0).backup(root.resolve("backup"))).startsWith("SWMKEY");

      members.heal();
      members.assertLedgerOn(0);
    }
  }

  @Test
  void founderThatHasLostItsVotersLearnsThemFromAnIdleMajority() throws IOException {
    try (ThreeMembers members = new ThreeMembers(root)) {
      members.heal();
      members.depose(0);
      members.fillSegment();
      members.compact(0);
      members.stop(0);
      damageAsReleased(members.cluster.directory(0), "raft-meta.conf");
      members.write();

      members.heal();

      members.assertLedgerOn(0);
    }
  }

  @Test
  void membersThatHaveAllLostTheirVotesContinueOrCanBeRecovered() throws IOException {
    try (ThreeMembers members = new ThreeMembers(root)) {
      members.heal();
      members.write();
      List.of(0, 1, 2).forEach(members::stop);
      for (int member : List.of(0, 1, 2)) {
        damageAsReleased(members.cluster.directory(member), "raft-meta");
      }
      members.heal();
      members.assertLedgerOn(2);

      List.of(0, 1, 2).forEach(members::stop);
      damageAsReleased(members.cluster.directory(2), "raft-meta", "raft-meta.conf");
      SwarmNodeBuilder survivor = members.cluster.builder(2);
      members.nodes[2] = survivor.forceNewCluster(survivor.planRecovery());
      members.assertLedgerOn(2);
    }
  }

  @Test
  void onlyManagerThatHasLostItsVotersContinues() throws IOException {
    try (ThreeMembers members = new ThreeMembers(root)) {
      SwarmNodeBuilder builder = TestNodes.builder(members.cluster.directory(0), "m0");
      members.nodes[0] = builder.start();
      members.nodes[0].init();
      members.fillSegment();
      members.compact(0);
      members.stop(0);
      damageAsReleased(members.cluster.directory(0), "raft-meta.conf");

      members.nodes[0] = builder.start();

      members.write();
      members.assertLedgerOn(0);
    }
  }
}
