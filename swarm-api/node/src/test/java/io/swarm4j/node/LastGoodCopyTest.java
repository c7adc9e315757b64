package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Records;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.testing.LiveFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that backups, restores and recoveries never destroy the only copy of a write. */
@Tag("slow")
@Timeout(300)
class LastGoodCopyTest {
  @TempDir private Path root;
  private TestCluster cluster;
  private TestNodes nodes;
  private Path file;

  @BeforeEach
  void setUp() {
    cluster = new TestCluster(root, 3);
    nodes = new TestNodes(root.resolve("others"));
    file = root.resolve("nightly");
  }

  @AfterEach
  void tearDown() {
    nodes.close();
    cluster.close();
  }

  private static Records<String> notes(SwarmNode node) {
    return node.swarm().records("note", Records.Codec.TEXT);
  }

  private static void awaitConflict(SwarmNode node) {
    Supplier<Object> problems = () -> List.of(node.troubles(), node.warnings());
    TestCluster.await(() -> problems.get().toString().contains("second swarm"), problems);
  }

  @Test
  void restoreBesideAWorkingClusterIsRefusedOrReportedByBothSides() {
    List<SwarmNode> members = cluster.startAll();
    String key = members.get(1).backup(file);
    members.get(2).close();
    cluster.loseDisk(2);
    notes(members.get(0)).put("newer", "x");
    members
        .subList(0, 2)
        .forEach(member -> TestCluster.await(() -> member.troubles().isEmpty(), member::troubles));

    assertThatThrownBy(() -> cluster.builder(2).restore(file, key))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("Start this member without a restore");

    members.forEach(SwarmNode::close);
    SwarmNode restored = nodes.own(cluster.builder(2).restore(file, key));
    SwarmNode first = cluster.start(0);
    awaitConflict(first);
    SwarmNode second = cluster.start(1);
    List.of(second, restored).forEach(LastGoodCopyTest::awaitConflict);
    notes(second).put("newest", "x");
    assertThat(notes(first).list()).hasSize(2);
    assertThat(notes(restored).list()).isEmpty();

    restored.close();
    cluster.loseDisk(2);
    TestCluster.awaitWhole(List.of(first, second, cluster.start(2)));
  }

  @Test
  void managersThatJoinedByTokenIgnoreAndReportAForcedNewCluster() {
    SwarmNode first = nodes.own(nodes.builder("a").listen(cluster.addresses.get(0)).start());
    first.init();
    SwarmNode second = nodes.manager(first, "b");
    SwarmNode third = nodes.manager(first, "c");
    first.close();
    SwarmNodeBuilder builder = nodes.builder("a").listen(cluster.addresses.get(0));
    SwarmNode forced = nodes.own(builder.forceNewCluster(builder.planRecovery()));

    List.of(forced, second, third).forEach(LastGoodCopyTest::awaitConflict);

    notes(second).put("b", "x");
    notes(third).put("c", "x");
    assertThat(notes(second).list()).hasSize(2);
    assertThat(notes(forced).list()).isEmpty();
  }

  @Test
  void memberThatARestoredClusterHasReplacedKeepsAStateFromWhichToContinue() {
    List<SwarmNode> members = cluster.startAll();
    String key = members.get(0).backup(file);
    notes(members.get(2)).put("only-here", "x");
    members.forEach(SwarmNode::close);
    cluster.loseDisk(0);
    cluster.loseDisk(1);

    SwarmNode restored = nodes.own(cluster.builder(0).restore(file, key));
    TestCluster.awaitWhole(List.of(restored, cluster.start(1), cluster.start(2)));

    Path rescued = root.resolve("rescued");
    String newKey =
        SwarmNode.builder(cluster.directory(2).resolve("former-states/1")).backup(rescued);
    assertThat(notes(nodes.own(nodes.builder("n").restore(rescued, newKey))).list()).hasSize(1);
  }

  @Test
  void backupWithoutAMajorityHoldsTheOwnLogAndNeverReplacesANewerFile() throws IOException {
    List<SwarmNode> members = cluster.startAll();
    notes(members.get(0)).put("first", "x");
    members.get(0).close();
    notes(members.get(1)).put("second", "x");
    String key = members.get(2).backup(file);
    assertThat(SwarmNode.describeBackup(file, null))
        .contains("2 records")
        .doesNotContain("Warning");
    members.forEach(SwarmNode::close);

    assertThatThrownBy(() -> cluster.builder(0).backup(file))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("the file is unchanged");

    // A crashed member would have no snapshot, and would therefore start with an empty view.
    try (Stream<Path> files = Files.walk(cluster.directory(2))) {
      for (Path snapshot : files.filter(each -> each.getParent().endsWith("sm")).toList()) {
        Files.delete(snapshot);
      }
    }
    String newKey = cluster.start(2).backup(file);
    assertThat(SwarmNode.describeBackup(file, newKey))
        .contains("2 records", "intact", "Warning: No majority");
    assertThat(SwarmNode.describeBackup(root.resolve("nightly.previous"), key))
        .contains("2 records");
  }

  @Test
  void newSwarmKeepsTheBackupAndTheLastThreeStatesOfItsPredecessors() {
    SwarmNode node = nodes.manager();
    notes(node).put("first", "x");
    String key = node.backup(file);
    for (int i = 0; i < 4; i++) {
      node.leave(true);
      node.init();
    }

    node.backup(file);
    node.backup(file);

    assertThat(SwarmNode.describeBackup(root.resolve("nightly.previous"), key))
        .contains("1 records");
    assertThat(root.resolve("others/m1/former-states").toFile().list())
        .containsExactlyInAnyOrder("2", "3", "4");
  }

  @Test
  void cutBackupIsRefusedBeforeAnythingIsWritten() throws IOException {
    String key = nodes.manager().backup(file);
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) / 2));

    assertThatThrownBy(() -> SwarmNode.describeBackup(file, null))
        .hasMessageContaining("cut short");
    assertThatThrownBy(() -> cluster.builder(0).restore(file, key))
        .hasMessageContainingAll("ends too early", "use another backup");
    assertThat(cluster.directory(0)).doesNotExist();
  }

  @Test
  void managerWithoutALeaderWritesNoBackupIfItCannotReadItsLog() throws IOException {
    cluster.startAll().forEach(SwarmNode::close);
    SwarmNode alone = cluster.start(2);
    for (Path each : LiveFolder.files(cluster.directory(2))) {
      if (each.getParent().endsWith("sm") || each.getFileName().toString().startsWith("log_")) {
        Files.writeString(each, "these bytes are neither a snapshot nor a segment");
      }
    }

    assertThatThrownBy(() -> alone.backup(file))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("could not read its own log");
    assertThat(file).doesNotExist();
  }
}
