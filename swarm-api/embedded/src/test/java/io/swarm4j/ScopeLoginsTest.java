package io.swarm4j;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which login a registry is asked with, and which logins a scope accepts. */
class ScopeLoginsTest {
  private static final String REGISTRY = "registry.example.com";

  private final List<String> asked = new CopyOnWriteArrayList<>();

  @AutoClose
  private final Swarm swarm =
      Swarm.builder()
          .network(false)
          .admission(Admission.unrestricted())
          .imageResolver((_, login) -> {
            asked.add(
                login == null ? "none" : new String(Base64.getUrlDecoder().decode(login), UTF_8));
            return CompletableFuture.completedFuture(Optional.empty());
          })
          .start();

  private final Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE);

  private String loginFor(Swarm scope, String image) {
    scope.services().create(ServiceSpec.of("app" + asked.size(), image).withReplicas(0));
    return asked.getLast();
  }

  @Test
  void aLoginServesOnlyItsRegistryAndItsScope() {
    acme.images().login(REGISTRY, "acme", "first");

    assertThat(loginFor(acme, REGISTRY + "/acme/web")).contains("first");
    assertThat(
            List.of(
                REGISTRY + ":5000/web",
                REGISTRY + ".other.example/web",
                "web",
                "other.example/" + REGISTRY))
        .allSatisfy(image -> assertThat(loginFor(acme, image)).isEqualTo("none"));
    assertThat(loginFor(swarm, REGISTRY + "/acme/web")).isEqualTo("none");
    assertThat(loginFor(swarm.scopes().create("other", ScopeQuota.NONE), REGISTRY + "/acme/web"))
        .isEqualTo("none");
  }

  @Test
  void oneCallReplacesOrRemovesALoginUnderEachNameOfItsRegistry() {
    acme.images().login("index.docker.io", "acme", "first");
    acme.images().login("docker.io", "acme", "sec\"ond\n");

    assertThat(acme.images().logins()).containsExactly("docker.io");
    assertThat(loginFor(acme, "acme/web")).contains("sec\\u0022ond\\u000a");
    assertThat(acme.images().logout("docker.io")).isTrue();
    assertThat(acme.images().logout("docker.io")).isFalse();
    assertThat(loginFor(acme, "acme/web")).isEqualTo("none");
  }

  @Test
  void aLoginIsNoSecretAndIsInNoSpec() {
    acme.images().login(REGISTRY, "acme", "hunter2");

    Service web = acme.services().create(ServiceSpec.of("web", REGISTRY + "/acme/web"));

    assertThat(web.spec().registryLogin()).isNull();
    assertThat(acme.secrets().list()).isEmpty();
    assertThatThrownBy(() -> acme.records("swarm4j.logins", Records.Codec.TEXT))
        .isInstanceOf(InvalidSpecException.class);
  }

  @Test
  void aNewScopeWithTheSameNameHasNoLogins() {
    acme.images().login(REGISTRY, "acme", "hunter2");

    swarm.scopes().remove("acme");

    assertThat(swarm.scopes().create("acme", ScopeQuota.NONE).images().logins()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "acme",
        "https://me:hunter2@registry.example.com",
        "registry.example.com/acme",
        "a.b\nc.d"
      })
  void aRegistryThatIsNoHostIsRefused(String registry) {
    assertThatThrownBy(() -> acme.images().login(registry, "acme", "hunter2"))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("such as registry.example.com:5000")
        .hasMessageNotContaining("hunter2");
  }
}
