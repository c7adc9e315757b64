package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import io.swarm4j.Records;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.SwarmException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a worker does beside a restored copy of its swarm, and the rehearsal of a restore. */
@Tag("slow")
class RehearsalTest {
  @TempDir Path root;
  private final List<String> addresses = TestCluster.freeAddresses(3);
  private TestNodes nodes;
  private SwarmNode original;
  private SwarmNode worker;
  private Path backup;
  private String key;

  @BeforeEach
  void backUp() {
    nodes = new TestNodes(root);
    original = nodes.own(nodes.builder("m1").listen(addresses.get(0)).start());
    original.init();
    worker = nodes.worker(original, "w1");
    awaitStoredGroup(original.member().manager().group().groupId());
    original.swarm().records("note", Records.Codec.TEXT).put("kept", "1");
    original.swarm().services().create(TestNodes.idle("web", 2));
    original.swarm().services().awaitConverged("web", TestNodes.LIMIT);
    backup = root.resolve("backup");
    key = original.backup(backup);
  }

  @AfterEach
  void close() {
    nodes.close();
  }

  private SwarmNodeBuilder withForbiddenRuntime() {
    return nodes
        .builder("copy")
        .listen(addresses.get(0))
        .members(addresses)
        .secret(TestCluster.SECRET)
        .runtime((node, time, loop) -> {
          throw new AssertionError("a rehearsal must not create the configured runtime");
        });
  }

  @Test
  void aRehearsalShowsTheBackupButRunsNothingAndAdmitsNobodyEvenAfterARestart() {
    nodes.own(withForbiddenRuntime().rehearse(backup, key)).close();
    SwarmNode copy = nodes.own(withForbiddenRuntime().start());
    TestCluster.await(copy::isReady, copy::troubles);

    assertThat(copy.warnings()).anyMatch(warning -> warning.contains("only rehearses a restore"));
    assertThat(copy.swarm().records("note", Records.Codec.TEXT).get("kept")).isEqualTo("1");
    assertThat(copy.swarm().doctor().check())
        .singleElement()
        .satisfies(diagnosis -> {
          assertThat(diagnosis.failure()).isEmpty();
          assertThat(diagnosis.differences()).singleElement().asString().contains("node w1");
        });
    copy.swarm().services().create(TestNodes.idle("new", 1));
    TestNodes.awaitState(copy, worker.id(), NodeState.DOWN);
    assertThat(copy.swarm().services().tasks("new")).isEmpty();
    assertThat(copy.swarm().view().tasksOn(copy.id())).isEmpty();
    assertThatThrownBy(
            () -> nodes.start("w2").join(copy.joinToken(NodeRole.WORKER), copy.address()))
        .hasMessageContaining("only rehearses a restore");
    assertThat(original.warnings()).isEmpty();
    assertThat(worker.troubles()).isEmpty();
  }

  @Test
  void aFailedRehearsalLeavesTheDirectoryFitForARealRestore() {
    String otherKey = original.backup(root.resolve("other"));
    assertThatThrownBy(() -> nodes.builder("copy").rehearse(backup, otherKey))
        .isInstanceOf(SwarmException.class);
    assertThat(nodes.own(nodes.builder("copy").restore(backup, key)).warnings()).isEmpty();
  }

  @Test
  void aRehearsalRefusesTheDirectoryOfANodeAndLeavesThatNodeReal() {
    original.close();
    assertThatThrownBy(() -> nodes.builder("m1").rehearse(backup, key))
        .isInstanceOf(ConflictException.class);
    assertThat(nodes.start("m1").warnings()).isEmpty();
  }

  @Test
  void aWorkerReportsARestoredSwarmAndFollowsItWhenAnOperatorSaysSo() {
    original.close();
    SwarmNode restored =
        nodes.own(nodes.builder("copy").listen(addresses.get(0)).restore(backup, key));
    String group = restored.member().manager().group().groupId();

    TestCluster.awaitTrouble(worker, "a second swarm with the same id", group);
    assertThat(worker.local().doctor().check().toString()).contains(group);
    assertThat(restored.swarm().doctor().check().toString())
        .contains("worker w1", "another Raft group");

    worker.close();
    SwarmNode following = nodes.own(nodes.builder("w1").followGroup(group).start());
    TestNodes.awaitState(restored, following.id(), NodeState.READY);
    TestCluster.await(() -> following.troubles().isEmpty(), following::troubles);
  }

  @Test
  void aRestartedWorkerStillKnowsTheManagersOfItsFormerGroup() {
    String first = original.member().manager().group().groupId();
    original.close();
    worker.close();
    SwarmNode restored =
        nodes.own(nodes.builder("copy").listen(addresses.get(1)).restore(backup, key));
    String second = restored.member().manager().group().groupId();
    SwarmNode following =
        nodes.own(
            nodes.builder("w1").managers(List.of(restored.address())).followGroup(second).start());
    TestCluster.await(following::isReady, following::troubles);
    awaitStoredGroup(second);
    following.close();
    restored.close();

    nodes.own(nodes.builder("m1").listen(addresses.get(0)).start());
    SwarmNode returning = nodes.own(nodes.builder("w1").followGroup(first).start());

    TestCluster.await(returning::isReady, returning::troubles);
    awaitStoredGroup(first);
    assertThat(root.resolve("w1/raft-group")).content().doesNotContain(second);
  }

  /** Waits for the worker to store its group, which it may do after it has become ready. */
  private void awaitStoredGroup(String group) {
    File file = root.resolve("w1/raft-group").toFile();
    TestCluster.await(
        () -> file.exists() && contentOf(file).contains(group), () -> file + " lacks " + group);
  }

  @Test
  void aWorkerWithADamagedGroupFollowsTheFirstLeaderAndLeavingForgetsTheGroup() throws IOException {
    worker.close();
    Path file = root.resolve("w1/raft-group");
    Files.writeString(file, Files.readString(file).replace('-', '+'));

    SwarmNode restarted = nodes.start("w1");
    TestCluster.await(restarted::isReady, restarted::troubles);
    restarted.leave(false);
    assertThat(file).doesNotExist();
  }

  @Test
  void onlyAWorkerCanBeToldAGroupAndOnlyByItsId() {
    original.close();
    assertThatThrownBy(() -> nodes.builder("m1").followGroup("m2")).hasMessageContaining("UUID");
    assertThatThrownBy(() -> nodes.builder("m1").followGroup(new UUID(1, 2).toString()).start())
        .hasMessageContaining("does not belong to a worker");
  }
}
