package io.swarm4j.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scope policies, a quota of stored bytes and an aborted update open as a release stored them. */
@ParameterizedClass
@MethodSource("io.swarm4j.compatibility.Released#sinceLevel4")
@Tag("slow")
class ReleasedPolicyTest {
  private static final ServiceSpec ABORTED =
      ServiceSpec.of("shop", "web:2")
          .withReplicas(2)
          .withUpdate(
              UpdatePolicy.builder().monitor(Duration.ofMillis(200)).build().withCanaries(1));

  @Parameter Released released;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void policiesAreKeptAndAnAbortedUpdateDoesNotRestart(int managers, @TempDir Path directory)
      throws IOException {
    released.unpack("policy-" + managers, directory);
    try (Swarm swarm = open(directory, managers)) {
      assertThat(swarm.view().cluster().spec().scopePolicy())
          .isEqualTo(ScopePolicy.NONE.withNodes("node.role==worker").withImages("web:1", "web:2"));
      assertThat(swarm.scopes().get("acme").policy())
          .isEqualTo(
              ScopePolicy.NONE
                  .withPorts("80", "8000-8999")
                  .withConstraints("node.labels.*")
                  .withLocalData(MovePolicy.LocalData.PREFERS));
      assertThat(swarm.scopes().get("acme").quota())
          .isEqualTo(ScopeQuota.NONE.with(ScopeQuota.Resource.STORED_BYTES, 1 << 20));

      swarm.services().apply(ABORTED);

      assertThat(swarm.services().get("shop").spec().task().container().image()).isEqualTo("web:1");
      assertThat(swarm.view().cluster().featureLevel()).isEqualTo(FeatureLevel.OLDEST);
    }
  }

  private static Swarm open(Path directory, int managers) {
    return Swarm.builder()
        .name("policy")
        .managers(managers)
        .workers(2)
        .dataDirectory(directory)
        .network(false)
        .image("web:1", task -> task.awaitStop())
        .image("web:2", task -> task.awaitStop())
        .start();
  }
}
