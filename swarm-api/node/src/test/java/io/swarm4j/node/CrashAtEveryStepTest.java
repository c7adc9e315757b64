package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ConfigSpec;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.testing.Repetitions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills members at each step of an operation, and checks that they continue from what is on their
 * disks. By default, the middle one of each operation's {@link CrashImages} is started. {@code
 * -Dswarm4j.crash.images=1000} starts all of them, as the exhaustive check does.
 */
@Tag("slow")
@Timeout(3600)
class CrashAtEveryStepTest {
  private static final int IMAGES =
      Integer.getInteger("swarm4j.crash.images", Repetitions.of(1, 1000));

  @TempDir private Path root;
  private final List<String> addresses = TestCluster.freeAddresses(3);
  private final List<String> alone = addresses.subList(0, 1);
  private Path live;
  private String key = "none";

  @BeforeEach
  void createDirectory() throws IOException {
    live = Files.createDirectory(root.resolve("live"));
  }

  /**
   * Carries out one operation. The arguments are the directory, the operation, a key and the
   * members.
   */
  static final class Operation {
    public static void main(String[] args) {
      Path directory = Path.of(args[0]);
      TestCluster cluster = new TestCluster(directory, List.of(args[3].split(",")));
      SwarmNodeBuilder first = cluster.builder(0);
      switch (args[1]) {
        case "start" -> cluster.startAll();
        case "backup" -> System.out.println("key " + first.backup(directory.resolve("backup")));
        case "restore" -> first.restore(directory.resolve("backup"), args[2]);
        case "force" -> first.forceNewCluster(first.planRecovery());
        default -> TestNodes.builder(cluster.directory(0), "m0").start().leave(true);
      }
      Runtime.getRuntime().halt(0);
    }
  }

  private interface Continuation {
    void check(TestCluster cluster, Path image) throws IOException;
  }

  private void crashDuring(String operation, List<String> members, Continuation continuation)
      throws Exception {
    List<Path> images =
        CrashImages.of(Operation.class, live, List.of(operation, key, String.join(",", members)));
    assertThat(images).hasSizeGreaterThan(1);
    int count = Math.min(IMAGES, images.size());
    for (int i = 0; i < count; i++) {
      Path image = images.get((2 * i + 1) * images.size() / (2 * count));
      System.out.println(operation + ": " + image.getFileName() + " of " + images.size());
      try (TestCluster cluster = new TestCluster(image, members)) {
        continuation.check(cluster, image);
      } catch (AssertionError | RuntimeException failed) {
        throw new AssertionError("after a crash at " + image.getFileName(), failed);
      }
    }
  }

  private void foundAlone() {
    try (TestCluster cluster = new TestCluster(live, alone)) {
      SwarmNode founder = cluster.startAll().get(0);
      founder.swarm().configs().create(ConfigSpec.of("kept", "x"));
      key = founder.backup(live.resolve("backup"));
    }
  }

  private static void assertKept(SwarmNode member) {
    assertThat(member.swarm().configs().list()).hasSize(1);
  }

  @Test
  void foundingEndsInOneCluster() throws Exception {
    crashDuring(
        "start",
        addresses,
        (cluster, image) ->
            assertThat(cluster.startAll().get(2).swarm().nodes().list()).hasSize(3));
  }

  @Test
  void joinersReturnAndTheClusterKeepsItsData() throws Exception {
    foundAlone();
    crashDuring("start", addresses, (cluster, image) -> assertKept(cluster.startAll().get(2)));
  }

  @Test
  void backupLeavesTheEarlierOrTheNewFile() throws Exception {
    foundAlone();
    byte[] earlier = Files.readAllBytes(live.resolve("backup"));
    crashDuring(
        "backup",
        alone,
        (cluster, image) -> {
          Path file = image.resolve("backup");
          String printed =
              Files.readString(root.resolve("output"))
                  .replaceFirst("(?s).*key (SWMKEY\\S+).*", "$1");
          cluster.loseDisk(0);
          try (SwarmNode restored =
              cluster
                  .builder(0)
                  .restore(
                      file, Arrays.equals(earlier, Files.readAllBytes(file)) ? key : printed)) {
            assertKept(restored);
          }
        });
  }

  @Test
  void restoreCanBeRepeatedOrIsCompletedByTheNextStart() throws Exception {
    foundAlone();
    LocalFiles.deleteTree(live.resolve("m0"));
    crashDuring(
        "restore",
        alone,
        (cluster, image) -> {
          if (Files.notExists(image.resolve("m0/node.properties"))) {
            if (Files.exists(image.resolve("m0/raft"))) {
              assertThatThrownBy(() -> cluster.start(0)).hasMessageContaining("repeat the restore");
            }
            cluster.builder(0).restore(image.resolve("backup"), key).close();
          }
          assertKept(cluster.startAll().get(0));
        });
  }

  @Test
  void forcedNewClusterContinuesInTheFormerOrTheNewGroup() throws Exception {
    foundAlone();
    crashDuring("force", alone, (cluster, image) -> assertKept(cluster.startAll().get(0)));
  }

  @Test
  void lastManagerThatLeavesHasItsStateInPlaceOrAside() throws Exception {
    foundAlone();
    crashDuring(
        "leave",
        alone,
        (cluster, image) -> {
          NodeDirectory.open(cluster.directory(0)).close();
          Path aside = cluster.directory(0).resolve("former-states/1");
          assertThat(
                  SwarmNode.builder(Files.exists(aside) ? aside : cluster.directory(0))
                      .planRecovery()
                      .state()
                      .configs())
              .hasSize(1);
        });
  }
}
