package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.internal.HostFacts;
import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.sim.SimulatedRuntime;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the profile that restricts the named scopes of a program which has passed none. */
@Timeout(120)
class DefaultProfileTest {
  private static final Mount OF_HOST = Mount.bind("/etc", "/host");
  private static final NetworkSpec WITH_OPTIONS =
      NetworkSpec.overlay("own").withOptions(Map.of("mtu", "1400"));

  private static Swarm.Builder withJavaCode() {
    return Swarm.builder().network(false).image("app", JvmTask::awaitStop);
  }

  /** Returns a swarm whose nodes claim to run every other image as a container. */
  private static Swarm.Builder withContainers() {
    NodeDescription engine =
        HostFacts.describe("28.0").withImages(new NodeDescription.Images(List.of(), true));
    return Swarm.builder()
        .network(false)
        .runtime((_, time, loop) -> {
          SimulatedRuntime runtime = SimulatedRuntime.instant(loop, time.newChance());
          runtime.describeAs(engine);
          return runtime;
        });
  }

  private static Swarm tenantOf(Swarm swarm) {
    return swarm.scopes().create("acme", ScopeQuota.NONE);
  }

  @Test
  void aTenantsContainerGetsLimitsButNoFolderOfTheHost() {
    try (Swarm swarm = withContainers().start()) {
      Services acme = tenantOf(swarm).services();
      ServiceSpec web = ServiceSpec.of("web", "nginx");

      assertThatThrownBy(() -> acme.create(web.withMount(OF_HOST)))
          .hasMessageContaining("restricted profile");
      assertThat(acme.create(web).spec().task().resources().limits()).isNotNull();
      assertThat(swarm.services().create(web.withMount(OF_HOST)).spec().task().resources().limits())
          .isNull();
    }
  }

  @Test
  void javaCodeIsExemptButAnImageThatNoNodeHasIsNot() {
    try (Swarm swarm = withJavaCode().start()) {
      Swarm acme = tenantOf(swarm);
      ServiceSpec app = ServiceSpec.of("app", "app").withConstraint("node.hostname==m1");

      assertThat(acme.services().create(app).spec()).isEqualTo(app);
      assertThatThrownBy(
              () -> acme.services().create(ServiceSpec.of("later", "nginx").withMount(OF_HOST)))
          .hasMessageContaining("Admission.unrestricted()");
      assertThatThrownBy(() -> acme.networks().create(WITH_OPTIONS))
          .hasMessageContaining("restricted profile");
    }
  }

  @Test
  void aPassedProfileReplacesTheDefault() {
    Admission profile = Admission.restricted().allowing("ServiceSpec.task.container.mounts");
    try (Swarm swarm = withContainers().admission(profile).start()) {
      assertThat(
              tenantOf(swarm)
                  .services()
                  .create(ServiceSpec.of("web", "nginx").withMount(OF_HOST))
                  .spec()
                  .task()
                  .container()
                  .mounts())
          .hasSize(1);
    }
  }

  @Test
  void aSpecFromBeforeTheProfileCanBeAppliedAgainButNotExtended(@TempDir Path data) {
    ServiceSpec reader = ServiceSpec.of("reader", "nginx").withMount(OF_HOST);
    long version;
    try (Swarm swarm =
        withContainers().dataDirectory(data).admission(Admission.unrestricted()).start()) {
      version = tenantOf(swarm).services().create(reader).specVersion();
    }
    try (Swarm swarm = withContainers().dataDirectory(data).start()) {
      Services acme = swarm.scopes().open("acme").services();

      assertThat(acme.apply(reader).specVersion()).isEqualTo(version);
      assertThatThrownBy(() -> acme.apply(reader.withReplicas(2)))
          .hasMessageContaining("restricted profile");
    }
  }
}
