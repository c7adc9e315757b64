package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Records;
import io.swarm4j.Swarm;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the states of managers with a real log, and damages a record in one manager's heap. */
@Tag("slow")
class DifferingStatesTest {
  @TempDir Path root;

  private static Records<String> notes(Swarm swarm) {
    return swarm.records("note", Records.Codec.TEXT);
  }

  private static void damage(Swarm swarm) throws ReflectiveOperationException {
    Field bytes = Payload.class.getDeclaredField("bytes");
    bytes.setAccessible(true);
    ((byte[]) bytes.get(swarm.view().record(RecordId.of("", "note", "kept")).value()))[0]++;
    notes(swarm).put("later", "a manager computes its digest once for each revision");
  }

  private static void awaitDiffering(Swarm swarm, int managers) {
    TestCluster.await(
        () ->
            swarm.doctor().check().toString().contains("differs from the state") == (managers > 0)
                && swarm.counts().store().differingManagers() == managers,
        () -> swarm.doctor().check());
  }

  @Test
  void membersAgreeDuringOrderedBurstsAndReportADamagedRecord() throws Exception {
    try (TestCluster cluster = new TestCluster(root, 3)) {
      List<SwarmNode> members = cluster.startAll();
      TestCluster.awaitWhole(members);
      Swarm damaged = members.get(2).swarm();
      notes(damaged).put("kept", "1");
      damaged.services().create(TestNodes.idle("web", 3));
      for (SwarmNode member : members) {
        burstBesideDoctor(member.swarm(), "member" + members.indexOf(member));
      }

      damage(damaged);

      awaitDiffering(damaged, 2);
      awaitDiffering(members.get(0).swarm(), 1);
      assertThat(members.get(0).warnings())
          .anyMatch(each -> each.contains("differs from the state"));
      assertThat(members.get(2).failure()).isEmpty();

      notes(damaged).put("kept", "written again");
      awaitDiffering(damaged, 0);
    }
  }

  private static void burstBesideDoctor(Swarm swarm, String name) {
    boolean follows = !swarm.counts().leading();
    List<CompletableFuture<Long>> calls = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      String value = name + " " + i;
      calls.add(
          swarm
              .transactAsync(value, tx -> tx.put(notes(swarm), "cursor", value))
              .toCompletableFuture());
    }
    assertThat(swarm.doctor().check().toString()).doesNotContain("differs from the state");
    List<Long> revisions = calls.stream().map(CompletableFuture::join).toList();
    if (follows) { // A leader's calls would lose their order in an election.
      assertThat(revisions).isSorted();
      assertThat(notes(swarm).get("cursor")).isEqualTo(name + " 499");
    }
  }

  @Test
  void anEmbeddedSwarmComparesItsManagersToo() throws Exception {
    try (Swarm swarm = Swarm.builder().managers(3).dataDirectory(root).network(false).start()) {
      notes(swarm).put("kept", "1");
      assertThat(swarm.doctor().check()).allMatch(each -> each.isHealthy());

      damage(swarm);

      awaitDiffering(swarm, 2);
    }
  }
}
