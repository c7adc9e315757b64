package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceBuilder;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.ImageLabels;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests for which services the restricted profile has nodes check the repository of the image. */
class RepositoryCheckTest {
  private static final Admission.Restricted PROFILE = Admission.restricted().onAnyRuntime();
  private static final ServiceSpec WEB = ServiceSpec.of("web", "abcd");

  private SimulatedSwarm sim;
  private Services services;

  private void start(String patterns, Admission... hooks) {
    SimulatedSwarm.Builder builder = SimulatedSwarm.builder();
    List.of(hooks).forEach(builder::admission);
    sim = builder.start();
    services = sim.swarm().scopes().create("acme", ScopeQuota.NONE).services();
    allow(patterns);
  }

  private void allow(String patterns) {
    sim.swarm()
        .scopes()
        .setPolicy(
            "acme",
            patterns.isEmpty()
                ? ScopePolicy.NONE
                : ScopePolicy.NONE.withImages(patterns.split(" ")));
  }

  private static boolean isChecked(Service service) {
    return ImageLabels.checksRepository(service.spec());
  }

  @AfterEach
  void close() {
    sim.close();
  }

  @ParameterizedTest
  @CsvSource({
    "library/*, true",
    "docker.io/*, true",
    "library/abcd, true",
    "'', false",
    "library/* *, false",
    "library/* abcd, false"
  })
  void thePolicyDecidesWhateverTheClientSends(String patterns, boolean checked) {
    start(patterns, PROFILE);

    assertThat(isChecked(services.create(ImageLabels.withCheck(WEB, !checked)))).isEqualTo(checked);
    assertThat(isChecked(services.update("web", spec -> ImageLabels.withCheck(spec, !checked))))
        .isEqualTo(checked);
    assertThat(services.apply(WEB).specVersion()).isEqualTo(1);
    assertThat(isChecked(services.update("web", spec -> spec.withLabels(Map.of()).withReplicas(0))))
        .isEqualTo(checked);
  }

  @Test
  void aTighterPolicyAppliesAtTheNextUpdateAndToARollback() {
    start(
        "*",
        PROFILE,
        request -> request.change(ServiceSpec.class, spec -> spec.withEnv("HOOK", "1")));
    services.create(WEB);
    allow("library/*");

    assertThat(services.apply(WEB).specVersion()).isEqualTo(1);
    assertThat(isChecked(services.get("web"))).isFalse();
    assertThat(isChecked(services.apply(WEB.withImage("nginx")))).isTrue();
    assertThat(isChecked(services.rollback("web"))).isTrue();
  }

  @Test
  void listingTheReferenceAndApplyingTheSpecAgainEndsTheCheck() {
    start("library/*", PROFILE);
    services.create(WEB);
    allow("library/* abcd");

    assertThat(isChecked(services.apply(WEB))).isFalse();
  }

  @Test
  void aServiceThatThePolicyNoLongerAllowsCanShrinkWithoutSendingTheLabel() {
    start("library/*", PROFILE);
    ServiceSpec stored = services.create(WEB.withReplicas(2)).spec();
    allow("example.com/*");

    assertThat(isChecked(services.apply(stored.withLabels(Map.of()).withReplicas(1)))).isTrue();
  }

  @Test
  void nothingIsCheckedWithoutTheProfile() {
    start("library/*");

    assertThat(isChecked(services.create(WEB))).isFalse();
  }

  @Test
  void nothingIsCheckedIfTheProfileAllowsAnyImage() {
    start("library/*", PROFILE.allowing("ServiceSpec.task.container.image"));

    assertThat(isChecked(services.create(WEB))).isFalse();
  }

  @Test
  void theCheckOfAServiceThatWasStoredWithoutItBeginsWithItsFirstUpdate() {
    start("library/*", PROFILE);
    Service web = services.create(WEB);
    ServiceSpec unchecked = ImageLabels.withCheck(web.spec(), false);
    sim.cluster()
        .join(
            sim.cluster()
                .submit(tx ->
                    tx.put(ServiceBuilder.builder(tx.service(web.id())).spec(unchecked).build())));

    assertThat(services.apply(WEB).specVersion()).isEqualTo(1);
    assertThat(isChecked(services.apply(WEB.withEnv("A", "1")))).isTrue();
  }
}
