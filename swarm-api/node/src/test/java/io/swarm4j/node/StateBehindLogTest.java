package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Diagnosis;
import io.swarm4j.Records;
import io.swarm4j.model.Notice;
import io.swarm4j.node.internal.membership.ManagerGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stages a manager that has skipped entries, by giving its snapshot the bytes of an earlier one.
 */
@Tag("slow")
class StateBehindLogTest {
  @TempDir Path root;

  private static Records<String> notes(SwarmNode member) {
    return member.swarm().records("note", Records.Codec.TEXT);
  }

  /** Writes enough through a member that it leaves a snapshot, and closes it. */
  private static Path snapshotAfterWrites(SwarmNode member, Path directory) throws IOException {
    for (int i = 0; i < 100; i++) {
      notes(member)
          .put("note-" + i, directory + " " + member.swarm().view().revision() + "x".repeat(500));
    }
    member.close();
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> file.getFileName().toString().matches("snapshot\\.\\d+_\\d+"))
          .max(
              Comparator.comparingLong(
                  file -> Long.parseLong(file.toString().replaceAll(".*_", ""))))
          .orElseThrow();
    }
  }

  private static Path digestOf(Path snapshot) {
    return snapshot.resolveSibling(snapshot.getFileName() + ".md5");
  }

  private static ManagerGroup group(SwarmNode member) {
    return member.member().manager().group();
  }

  @Test
  void aManagerBehindItsLogSaysSoAndNeitherReadsNorLeadsButVotes() throws IOException {
    try (TestCluster cluster = new TestCluster(root, 3)) {
      List<SwarmNode> members = cluster.startAll();
      SwarmNode first = members.get(0);
      SwarmNode second = members.get(1);
      Path earlier = snapshotAfterWrites(members.get(2), cluster.directory(2));
      byte[] bytes = Files.readAllBytes(earlier);
      String digest = Files.readString(digestOf(earlier));
      TestCluster.await(
          () -> first.swarm().doctor().check().toString().contains("not compared with manager m2"),
          () -> first.swarm().doctor().check());
      assertThat(first.swarm().doctor().check())
          .allMatch(each -> each.failure().isEmpty())
          .allMatch(each ->
              each.differences().stream().allMatch(it -> it.toString().contains("node m2:")))
          .flatMap(Diagnosis::notices)
          .map(Notice::kind)
          .containsExactly(Notice.Kind.STATE_NOT_COMPARED);
      SwarmNode returned = cluster.start(2);
      TestCluster.awaitWhole(List.of(first, second, returned));
      Path newer = snapshotAfterWrites(returned, cluster.directory(2));
      Files.write(newer, bytes);
      Files.writeString(
          digestOf(newer),
          digest.replace(earlier.getFileName().toString(), newer.getFileName().toString()));

      SwarmNode behind = cluster.start(2);

      TestCluster.awaitTrouble(behind, "lacks confirmed writes");
      assertThat(behind.isReady()).isFalse();
      assertThatThrownBy(() -> notes(behind).list()).hasMessageContaining("answers no reads");
      TestCluster.await(
          () -> first.swarm().doctor().check().toString().contains("lacks confirmed writes"),
          () -> first.swarm().doctor().check());
      assertThat(first.troubles()).isEmpty();

      SwarmNode leader = first.swarm().counts().leading() ? first : second;
      group(leader).transferLeadership(behind.id().toString()).toCompletableFuture().join();
      second.close();
      notes(first).put("later", "needs the vote of the manager that is behind");
      assertThat(first.swarm().counts().leading()).isTrue();
      assertThat(notes(first).list()).hasSize(101);
    }
  }
}
