package io.swarm4j.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the objects of versions before 0.3.0 belong to the default scope. */
@Tag("slow")
@Timeout(240)
class ReleasedScopesTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir Path directory;

  @ParameterizedTest
  @MethodSource("io.swarm4j.compatibility.Released#beforeLevel3")
  void theFirstScopeSeesNoExistingServices(Released released) throws Exception {
    released.unpack("embedded-1", directory);
    try (Swarm swarm =
        Swarm.builder()
            .workers(1)
            .dataDirectory(directory)
            .image("web", task -> task.awaitStop())
            .image("job", task -> {})
            .start()) {
      List<Service> stored = swarm.services().list();
      assertThat(swarm.view().objects()).extracting(StoreObject::scope).containsOnly("");

      Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE);

      assertThat(acme.services().list()).isEmpty();
      String name = stored.get(0).name();
      acme.services().create(ServiceSpec.of(name, "web"));
      acme.services().awaitConverged(name, LIMIT);
      List<ServiceId> ids = stored.stream().map(Service::id).toList();
      assertThat(swarm.services().list()).extracting(Service::id).isEqualTo(ids);
    }
  }
}
