package io.swarm4j.node;

import static io.swarm4j.Records.Codec.TEXT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Records;
import io.swarm4j.Swarm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("slow")
class ReplicatedRecordsTest {
  @TempDir Path root;

  /**
   * Books one of two seats. Bookings write different records, so they can conflict only through
   * their reads.
   */
  private static CompletableFuture<Long> book(Swarm swarm, String name) {
    Records<String> seats = swarm.records("seat", TEXT);
    return swarm
        .transactAsync(
            name,
            tx -> {
              if (tx.list(seats).size() < 2) {
                tx.put(seats, name, "confidential");
              }
            })
        .toCompletableFuture();
  }

  @Test
  void membersShareRecordsRequestIdsAndOneControllerAndABackupHasThem() throws Exception {
    Path backup = root.resolve("backup");
    String key;
    long revision;
    try (TestCluster cluster = new TestCluster(root, 3)) {
      List<SwarmNode> members = new ArrayList<>();
      Map<String, String> watched = new ConcurrentHashMap<>();
      for (int i = 0; i < 3; i++) {
        members.add(cluster.start(i));
        Swarm swarm = members.get(i).swarm(); // The cluster has not formed yet.
        Records<String> seats = swarm.records("seat", TEXT);
        Records<String> tickets = swarm.records("ticket", TEXT);
        swarm.control(seats, (name, tx) -> tx.put(tickets, name, "issued").ownedBy(seats, name));
        if (i == 0) {
          tickets.watch((name, value) -> watched.put(name, value.orElse("gone")));
        }
      }
      TestCluster.awaitWhole(members);

      List<CompletableFuture<Long>> bookings = new ArrayList<>();
      for (int i = 0; i < 9; i++) {
        bookings.add(book(members.get(i % 3).swarm(), "r" + i));
      }
      for (int i = 0; i < 9; i++) {
        assertThat(book(members.get((i + 1) % 3).swarm(), "r" + i).join())
            .isEqualTo(bookings.get(i).join());
      }
      assertThat(members.get(1).swarm().records("seat", TEXT).list()).hasSize(2);
      TestCluster.await(() -> watched.size() == 2, () -> watched);

      revision = bookings.get(0).join();
      key = members.get(0).backup(backup);
    }
    assertThat(Files.readString(backup, ISO_8859_1)).doesNotContain("confidential");

    try (SwarmNode restored = TestNodes.builder(root.resolve("n1"), "n1").restore(backup, key)) {
      Swarm swarm = restored.swarm();
      assertThat(book(swarm, "r0").join()).isEqualTo(revision);
      Records<String> seats = swarm.records("seat", TEXT);
      assertThat(seats.list()).hasSize(2).allMatch(seat -> seat.value().equals("confidential"));

      seats.remove(seats.list().get(0).name());
      assertThat(swarm.records("ticket", TEXT).list()).hasSize(1);
    }
  }
}
