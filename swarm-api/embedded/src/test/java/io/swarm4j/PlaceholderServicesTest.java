package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.internal.services.Guests;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.GuestServices;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the lifetime of the placeholder service that reserves addresses for a standalone container.
 */
class PlaceholderServicesTest {
  private static final Duration A_WHILE = Duration.ofMinutes(20);

  private final SimSwarm sim = SimSwarm.workers(2);

  @AfterEach
  void close() {
    sim.close();
  }

  private Task placeholderTaskOn(String node) {
    sim.swarm.networks().create(NetworkSpecBuilder.builder().name("desk").attachable(true).build());
    Guests.Wish wish = new Guests.Wish("desk", null, List.of());
    Guests.Guest guest = new Guests.Guest("plain", "app", List.of(wish), List.of());
    NodeId id = sim.nodes().get(node).id();
    sim.services().create(Guests.service(sim.swarm.view(), "guest", id, guest));
    sim.pass(Duration.ofSeconds(10));
    assertThat(sim.running("guest")).extracting(Task::nodeId).containsExactly(id);
    return sim.running("guest").get(0);
  }

  private void stillHolds(Task guest) {
    Task now = sim.swarm.view().task(guest.id());
    assertThat(now.isDesiredAlive() && !now.state().isTerminal()).as("%s", now).isTrue();
    assertThat(now.attachments()).isNotEmpty().isEqualTo(guest.attachments());
  }

  @ParameterizedTest
  @EnumSource
  void placeholderTaskIsAssignedWhateverTheAvailabilityOfItsNode(Availability availability) {
    sim.nodes().availability("w1", availability);

    stillHolds(placeholderTaskOn("w1"));
  }

  @Test
  void placeholderTaskIsNotReplacedWhenTheContainersNameIsRecorded() {
    sim.nodes().availability("w1", Availability.DRAIN);
    Task guest = placeholderTaskOn("w1");
    var identity = new Guests.Identity(guest.serviceId(), "0123456789abcdef", "eager_euler");

    sim.services().update("guest", identity::in);
    sim.pass(A_WHILE);

    stillHolds(guest);
    assertThat(GuestServices.names(sim.services().get("guest").spec()))
        .containsExactly("eager_euler", "0123456789ab");
  }

  @Test
  void aDrainNeitherEndsItNorWaitsForIt() {
    Task guest = placeholderTaskOn("w1");

    sim.nodes().availability("w1", Availability.DRAIN);
    sim.pass(Duration.ofSeconds(1));
    assertThat(sim.nodes().explain("w1").problems()).isEmpty();
    assertThat(sim.nodes().get("w1").drain().tasks()).isZero();

    sim.pass(A_WHILE);
    stillHolds(guest);
  }

  @Test
  void placeholderSurvivesANodeOutageAndIsRemovedWithTheNode() {
    var cluster = sim.swarm.view().cluster();
    sim.swarm.update(
        cluster.meta().version(), cluster.spec().withOrphanAfter(Duration.ofMinutes(1)));
    Task guest = placeholderTaskOn("w1");

    sim.nodes().halt("w1");
    sim.pass(A_WHILE);
    stillHolds(guest);

    sim.nodes().remove("w1", false);
    sim.pass(A_WHILE);
    assertThat(sim.swarm.view().services()).isEmpty();
    sim.swarm.networks().remove("desk");
  }
}
