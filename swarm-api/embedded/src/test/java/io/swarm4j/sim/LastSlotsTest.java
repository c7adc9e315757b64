package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Mount;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.Volume;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import io.swarm4j.volume.internal.LastSlots.Stop;
import io.swarm4j.volume.internal.LastSlots.Stops;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a service with local volumes leaves zero replicas in the slots that it had last. */
@Tag("slow")
class LastSlotsTest extends VolumeFixture {
  private List<String> slots(String service) {
    return user.services().tasks(service).stream()
        .filter(Task::isDesiredAlive)
        .map(task -> task.slot().toString())
        .sorted()
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"scale", "quick scale", "new leader", "recreate", "rename", "template"})
  void aDatabaseReturnsToTheCopyThatItLastWrote(String way) {
    ServiceSpec db =
        way.equals("template")
            ? ServiceSpec.of("db", "db").withVolume("data-{{.Task.Slot}}", "/data")
            : DB;
    keepOnlySecondSlot(db);
    String name = way.equals("rename") || way.equals("template") ? "pg" : "db";
    switch (way) {
      case "scale" -> scale(0);
      case "quick scale" -> user.services().scale("db", 0);
      case "new leader" -> {
        scale(0);
        cluster.deposeLeader();
        settle();
      }
      default -> user.services().remove("db");
    }
    user.services().apply(onePerNode(db).withName(name));
    settle();

    if (way.equals("rename")) {
      assertWaits(name, "volume data is on the nodes w1, w2");
      user.volumes().accept("data", "w2");
      settle();
    }
    assertThat(slots(name)).containsExactly("2");
    assertThat(hosts(name)).containsExactly("w2");
  }

  @Test
  void theLastSlotsComeFirstAndInAscendingOrder() {
    user.services().create(onePerNode(DB).withReplicas(3));
    settle();
    cluster.crashTask(user.tasks().get("db.1").id(), 1);
    sim.pass(Duration.ofSeconds(1));
    scale(2);
    assertThat(slots("db")).containsExactly("2", "3");

    for (List<String> expected :
        List.of(List.of("2", "3"), List.of("2"), List.of("1", "2"), List.of("1"))) {
      scale(0);
      scale(expected.size());
      assertThat(slots("db")).isEqualTo(expected);
    }
  }

  @Test
  void releasingTheLastCopyForgetsItsSlot() {
    keepOnlySecondSlot(DB);
    scale(0);
    user.volumes().release("data@w2");
    assertThat(cluster.view().records("swarm4j.last-slots")).isEmpty();
    scale(1);
    assertThat(hosts("db")).containsExactly("w1");
  }

  @Test
  void nothingIsStoredForAServiceThatHasOnlyHadItsFirstSlot() {
    createOn("w1", DB);
    scale(0);
    assertThat(cluster.view().records("swarm4j.last-slots")).isEmpty();
  }

  @Test
  void aStopThatWasStoredBelowLevel11ChoosesNoSlot() {
    keepOnlySecondSlot(DB);
    scale(0);
    cluster.join(cluster.submit(LastSlotsTest::storeTheStopAtLevel10));

    scale(1);

    assertThat(hosts("db")).containsExactly("w1");
    assertThat(user.volumes().list()).map(Volume::qualifiedName).contains("data@w2");
  }

  private static StoredRecord storeTheStopAtLevel10(Transaction tx) {
    RecordKind<Stops> kind = RecordKind.of("swarm4j.last-slots", RecordFormat.encoded(Stops.class));
    StoredRecord stored = kind.all(tx).getFirst();
    Stops stops = kind.read(stored);
    Stop stop = stops.stops().getFirst();
    Stop older = new Stop(stop.service(), stop.revision(), 10, stop.writes(), stop.sources());
    return tx.put(kind.record(stored.name(), new Stops(stops.scope(), List.of(older))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"data", "data-{{.Task.Slot}}"})
  void aScaleDownRemovesTheSlotThatWasAddedWhileTheDataWasAway(String volume) {
    createOn("w1", onePerNode(mounting(DB, Mount.volume(volume, "/data"))));
    cluster.powerOff("w1", false);
    settle();
    for (int i = 0; i < 2; i++) {
      scale(2);
      assertThat(hosts("db")).hasSize(1);
      cluster.deposeLeader();
      scale(1);
    }
    cluster.heal();
    settle();

    assertThat(hosts("db")).containsExactly("w1");
    assertThat(doctor()).isEmpty();
  }

  @Test
  void theAddedSlotIsKeptOnceTheOlderDataIsGivenUp() {
    createOn("w1", onePerNode(DB));
    rebootWithoutDisk();
    scale(2);
    List<String> added = hosts("db");
    user.volumes().release("data@w1");
    settle();

    scale(1);

    assertThat(hosts("db")).hasSize(1).isEqualTo(added);
  }
}
