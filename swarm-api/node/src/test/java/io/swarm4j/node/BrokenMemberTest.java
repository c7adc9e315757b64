package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Workers;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.testing.Mounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Breaks the member that runs a singleton, and checks that the member steps aside. */
@Timeout(180)
class BrokenMemberTest {
  @TempDir private Path root;
  private final Set<Integer> holders = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean overlapped = new AtomicBoolean();

  private Workers workers(int member) {
    return Workers.builder()
        .singleton(
            "billing",
            lease -> {
              holders.add(member);
              overlapped.compareAndSet(false, holders.size() > 1);
              try {
                lease.awaitEnd();
              } finally {
                holders.remove(member);
              }
            })
        .singleton("only-on-m" + member, lease -> lease.awaitEnd())
        .build();
  }

  /**
   * Starts the members with an ordinary task on each, and returns the member with the singleton.
   */
  private int start(ThreeMembers members) {
    members.heal();
    members
        .nodes[0]
        .swarm()
        .services()
        .create(ServiceSpec.of("plain", "idle").withMode(new ServiceMode.Global()));
    members.nodes[0].swarm().services().awaitConverged("plain", TestNodes.LIMIT);
    ThreeMembers.eventually(() -> assertThat(holders).hasSize(1));
    return holders.iterator().next();
  }

  private void assertStepsAside(ThreeMembers members, int broken, String cause) {
    SwarmNode other = members.nodes[(broken + 1) % 3];
    ThreeMembers.eventually(() -> {
      assertThat(holders).hasSize(1).doesNotContain(broken);
      assertThat(members.nodes[broken].troubles().toString()).contains(cause);
      assertThat(other.warnings().toString()).contains("node m" + broken, cause);
      assertThat(other.troubles()).isEmpty();
    });
    assertThat(overlapped).isFalse();
    assertThat(other.swarm().services().tasks("plain"))
        .hasSize(3)
        .allMatch(task -> task.state() == TaskState.RUNNING);
    other.swarm().services().awaitConverged("only-on-m" + broken, TestNodes.LIMIT);
  }

  private static void assertResumes(ThreeMembers members, int member) {
    TestCluster.awaitWhole(List.of(members.nodes));
    members.write();
    members.assertLedgerOn(member);
    ThreeMembers.eventually(() -> assertThat(members.nodes[(member + 1) % 3].warnings()).isEmpty());
  }

  @Test
  @Tag("integration")
  void memberWithAFullDiskStepsAsideAndResumesWithoutARestart() throws Exception {
    List<Path> disks = new ArrayList<>();
    try (ThreeMembers members = new ThreeMembers(root, this::workers)) {
      for (int member = 0; member < 3; member++) {
        Mounts.make("tmpfs", Files.createDirectory(members.cluster.directory(member)), "size=32m");
        disks.add(members.cluster.directory(member));
      }
      int broken = start(members);
      Mounts.resize(disks.get(broken), "2m");
      members.fillSegment();

      assertStepsAside(members, broken, "Free some space");
      assertThat(members.nodes[broken].failure()).isEmpty();

      Mounts.resize(disks.get(broken), "32m");
      assertResumes(members, broken);
    } finally {
      for (Path disk : disks) {
        Mounts.end(disk);
      }
    }
  }

  @Test
  @Tag("slow")
  void memberWithABlockedManagerStepsAsideAndResumes() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    try (ThreeMembers members = new ThreeMembers(root, this::workers)) {
      int broken = start(members);
      members.depose(broken);
      members.heal();
      try {
        members.manager(broken).manager().loop().execute(released::join);

        assertStepsAside(members, broken, "applies no more entries");
      } finally {
        released.complete(null);
      }
      assertResumes(members, broken);
    }
  }

  @Test
  @Tag("slow")
  void memberThatHasLostATaskToAFullHeapStepsAsideAndAsksForARestart() {
    try (ThreeMembers members = new ThreeMembers(root, this::workers)) {
      int broken = start(members);

      members
          .manager(broken)
          .manager()
          .loop()
          .execute(() -> {
            throw new OutOfMemoryError("Java heap space");
          });

      assertStepsAside(members, broken, "the heap was full");
      assertThat(members.nodes[broken].failure().orElseThrow()).contains("Restart the process");
    }
  }

  @Test
  @Tag("slow")
  void memberWhoseLogIsGoneStepsAsideAndIsNotReady() throws IOException {
    try (ThreeMembers members = new ThreeMembers(root, this::workers)) {
      int broken = start(members);

      Files.delete(members.cluster.directory(broken).resolve("raft/member"));

      assertStepsAside(members, broken, "takes no part");
      assertThat(members.nodes[broken].failure()).isPresent();
      assertThat(members.nodes[broken].isReady()).isFalse();
    }
  }
}
