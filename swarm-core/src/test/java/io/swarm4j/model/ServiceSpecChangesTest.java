package io.swarm4j.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Checks that each common change to a spec takes one call and leaves all other fields unchanged.
 */
class ServiceSpecChangesTest {
  private static final ServiceSpec WEB = ServiceSpec.of("web", "web:1").withReplicas(3);

  @Test
  void aNewImageKeepsTheRest() {
    ServiceSpec changed = WEB.withEnv("LEVEL", "info").withImage("web:2");
    assertThat(changed.task().container().image()).isEqualTo("web:2");
    assertThat(changed.task().container().env()).containsEntry("LEVEL", "info");
    assertThat(changed.withImage("web:1")).isEqualTo(WEB.withEnv("LEVEL", "info"));
  }

  @Test
  void aVariableIsAddedOrReplaced() {
    ServiceSpec changed = WEB.withEnv("A", "1").withEnv("B", "2").withEnv("A", "3");
    assertThat(changed.task().container().env())
        .containsOnly(Map.entry("A", "3"), Map.entry("B", "2"));
  }

  @Test
  void aPortIsAddedOrLeadsElsewhere() {
    ServiceSpec changed = WEB.withPort(8080, 80).withPort(8443, 443).withPort(8080, 81);
    assertThat(changed.endpoint().ports())
        .containsExactly(PortSpec.ingress(8443, 443), PortSpec.ingress(8080, 81));
  }

  @Test
  void aNetworkIsJoinedOnce() {
    assertThat(WEB.withNetwork("back").withNetwork("back").task().networks())
        .containsExactly(NetworkAttachmentSpec.of("back"));
  }

  @Test
  void conditionsForNodesAddUp() {
    ServiceSpec changed =
        WEB.withConstraint("node.role==worker").withConstraint("node.labels.disk==ssd");
    assertThat(changed.task().placement())
        .isEqualTo(Placement.constrained("node.role==worker", "node.labels.disk==ssd"));
  }

  @Test
  void aMountIsAddedOrReplacesTheOneAtItsTarget() {
    ServiceSpec changed =
        WEB.withVolume("old", "/data")
            .withMount(Mount.bind("/srv/logs", "/logs"))
            .withVolume("new", "/data");
    assertThat(changed.task().container().mounts())
        .containsExactly(Mount.volume("new", "/data"), Mount.bind("/srv/logs", "/logs"));
  }

  @Test
  void aConfigIsAddedOrReplacesTheOneInItsFile() {
    ConfigReference other = new ConfigReference("b", FileTarget.of("/a"), ChangePolicy.NONE);
    ServiceSpec changed = WEB.withConfig("a").withConfig("c").withConfig(other);
    assertThat(changed.task().container().configs())
        .containsExactly(other, ConfigReference.of("c"));
  }

  @Test
  void eachLimitAndTheReservationKeepTheOthers() {
    ServiceSpec changed =
        WEB.withMemoryLimit(64 << 20)
            .withReservation(Resources.of(0.25, 32 << 20))
            .withCpuLimit(0.5);
    assertThat(changed.task().resources())
        .isEqualTo(
            new ResourceRequirements(Resources.of(0.5, 64 << 20), Resources.of(0.25, 32 << 20), 0));
    assertThat(changed.withMemoryLimit(0).withCpuLimit(0).withReservation(Resources.NONE))
        .isEqualTo(WEB);
  }

  @Test
  void aMemoryLimitInMegabytesInsteadOfBytesIsRejected() {
    assertThatThrownBy(() -> WEB.withMemoryLimit(256))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContainingAll("memoryBytes", "256", "4194304");
  }

  @Test
  void aLabelIsAddedOrReplaced() {
    assertThat(WEB.withLabel("a", "1").withLabel("b", "2").withLabel("a", "3").labels())
        .containsOnly(Map.entry("a", "3"), Map.entry("b", "2"));
  }

  @Test
  void invalidPortOrVariableNameIsRefusedImmediately() {
    assertThatThrownBy(() -> WEB.withPort(8080, 0)).hasMessageContaining("target");
    assertThatThrownBy(() -> WEB.withEnv("A=B", "1")).isInstanceOf(InvalidSpecException.class);
  }

  @Test
  void severalTargetsCanBePublishedOnFreePorts() {
    ServiceSpec both = WEB.withPort(0, 80).withPort(0, 443);

    assertThat(both.endpoint().ports()).extracting(PortSpec::target).containsExactly(80, 443);
    assertThat(both.withPort(0, 443)).isEqualTo(both);
  }
}
