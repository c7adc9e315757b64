package io.swarm4j.docker.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.github.dockerjava.api.model.AuthConfig;
import io.swarm4j.docker.RegistryCredentials;
import io.swarm4j.internal.admission.ServiceLogins;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegistryLoginsTest {
  @TempDir Path empty;

  private List<AuthConfig> logins(String image, String ofService) {
    RegistryCredentials own = any -> Optional.of(new RegistryCredentials.Login("node", "secret"));
    return new RegistryLogins(own, new StoredLogins(empty)).of(image, Payload.of(ofService), true);
  }

  @ParameterizedTest
  @CsvSource({
    "registry.example:5000/team/app:1, registry.example:5000",
    "team/app, https://index.docker.io/v1/"
  })
  void aLoginThatNamesNoRegistryIsForThatOfTheImage(String image, String registry) {
    assertThat(logins(image, "{\"username\":\"ann\",\"password\":\"secret\"}"))
        .extracting(AuthConfig::getUsername, AuthConfig::getRegistryAddress)
        .containsExactly(tuple("ann", registry), tuple("node", registry));
  }

  @ParameterizedTest
  @CsvSource({
    "registry.example/app, other.example, false",
    "registry.example/app, registry.example:5000, false",
    "registry.example/app, https://index.docker.io/v1/, false",
    "Registry/app, https://index.docker.io/v1/, false",
    "docker.io/registry.example/app, registry.example, false",
    "team/app, team, false",
    "registry.example/app, '', true",
    "registry.example/app, Registry.example:443, true",
    "registry.example:5000/app, https:\\/\\/registry.example:5000\\/v2\\/, true",
    "Registry/app, Registry, true",
    "team/app, https://index.docker.io/v1/, true",
    "index.docker.io/app, docker.io, true",
    "app, registry-1.docker.io, true"
  })
  void aLoginOfAServiceGoesOnlyToItsOwnRegistry(String image, String address, boolean sent) {
    String login = "{\"username\":\"ann\", \"serveraddress\": \"" + address + "\"}";
    ServiceSpec spec = ServiceSpec.of("web", image).withRegistryLogin(Payload.of(login));

    assertThat(logins(image, login))
        .extracting(AuthConfig::getUsername)
        .isEqualTo(sent ? List.of("ann", "node") : List.of("node"));
    assertThat(ServiceLogins.of(image, List.of(spec))).hasSize(sent ? 1 : 0);
  }

  @Test
  void theLookupOfATagDoesNotTakeTheLoginOfASimilarNameInAnotherRegistry() {
    ServiceSpec spec =
        ServiceSpec.of("web", "registry.example/app")
            .withRegistryLogin(Payload.of("{\"username\":\"ann\"}"));

    assertThat(ServiceLogins.of("registry.example/app:2", List.of(spec))).hasSize(1);
    assertThat(ServiceLogins.of("docker.io/registry.example/app", List.of(spec))).isEmpty();
  }

  @Test
  void aScopeDoesNotGetTheLoginOfTheNode() {
    RegistryCredentials own = any -> Optional.of(new RegistryCredentials.Login("node", "secret"));

    assertThat(new RegistryLogins(own, new StoredLogins(empty)).of("app", null, false)).isEmpty();
  }

  @Test
  void malformedTaskLoginIsSkippedInFavourOfTheNodesLogin() {
    assertThat(logins("app", "[1]")).extracting(AuthConfig::getUsername).containsExactly("node");
  }
}
