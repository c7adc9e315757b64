package io.swarm4j;

import static io.swarm4j.SimSwarm.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UpdatePolicy;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which fixed addresses the swarm refuses, and which it accepts although a task must wait. */
class FixedAddressTest {
  private final SimSwarm sim = SimSwarm.workers(1);

  @BeforeEach
  void createNetwork() {
    sim.swarm
        .networks()
        .create(
            NetworkSpec.overlay("back").withPools(List.of(NetworkSpec.IpPool.of("10.9.0.0/24"))));
  }

  @AfterEach
  void close() {
    sim.close();
  }

  private static ServiceSpec fixed(String name, String address) {
    ServiceSpec spec = ServiceSpec.of(name, "app");
    return spec.withTask(
        spec.task()
            .withNetworks(
                List.of(new NetworkAttachmentSpec("back", List.of(), Ip.parse(address)))));
  }

  private List<String> addressesOf(String service) {
    return sim.running(service).stream()
        .flatMap(task -> task.attachments().stream())
        .map(attachment -> attachment.address().toString())
        .toList();
  }

  @Test
  void anAddressThatAnotherServiceHasIsAcceptedAndItsTaskWaitsForIt() {
    sim.services().create(fixed("first", "10.9.0.7"));
    sim.converged("first");

    sim.services().create(fixed("second", "10.9.0.7"));
    sim.pass(LONG);
    assertThat(sim.running("second")).isEmpty();
    assertThat(sim.services().explain("second").toString())
        .contains("address 10.9.0.7 is held by task " + sim.running("first").get(0).id());

    sim.services().remove("first");
    sim.pass(LONG);
    assertThat(addressesOf("second")).containsExactly("10.9.0.7");
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.9.0.0", "10.9.0.1", "10.9.0.255"})
  void aReservedAddressOfTheSubnetIsAcceptedButNeverAssigned(String address) {
    sim.services().create(fixed("db", address));
    sim.pass(LONG);

    assertThat(sim.running("db")).isEmpty();
    assertThat(sim.services().explain("db").toString()).contains(address);
  }

  @Test
  void anAddressOutsideTheSubnetIsRefused() {
    assertThatThrownBy(() -> sim.services().create(fixed("db", "10.8.0.7")))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("an address inside [10.9.0.0/24]");
  }

  @Test
  void anAddressForSeveralReplicasIsRefused() {
    assertThatThrownBy(() -> sim.services().create(fixed("db", "10.9.0.7").withReplicas(2)))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("no fixed address on a service with more than one task");
  }

  @Test
  void startFirstIsAcceptedAndTheNewTaskGetsTheAddress() {
    UpdatePolicy startFirst =
        UpdatePolicy.builder().order(UpdatePolicy.UpdateOrder.START_FIRST).build();
    sim.services().create(fixed("db", "10.9.0.7").withUpdate(startFirst));
    sim.converged("db");
    TaskId old = sim.running("db").get(0).id();

    sim.services().update("db", spec -> spec.withImage("app:2"));
    sim.pass(LONG);

    assertThat(sim.running("db")).extracting(Task::id).doesNotContain(old);
    assertThat(addressesOf("db")).containsExactly("10.9.0.7");
  }
}
