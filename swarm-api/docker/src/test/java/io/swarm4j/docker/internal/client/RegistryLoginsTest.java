package io.swarm4j.docker.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.github.dockerjava.api.model.AuthConfig;
import io.swarm4j.docker.RegistryCredentials;
import io.swarm4j.model.Payload;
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

  @Test
  void aLoginForAnotherRegistryStaysWithThat() {
    String login = "{\"username\":\"ann\",\"serveraddress\":\"other.example\"}";

    assertThat(logins("registry.example/app", login).get(0).getRegistryAddress())
        .isEqualTo("other.example");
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
