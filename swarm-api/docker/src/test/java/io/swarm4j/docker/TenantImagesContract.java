package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Admission;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.Swarm;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import io.swarm4j.testing.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks which images tenants can run on a real engine. Each subclass uses one image store. */
@Tag("integration")
@Tag("engines")
@Timeout(300)
abstract class TenantImagesContract {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final String REGISTRY = TestRegistry.ADDRESS;
  private static final String APP = REGISTRY + "/acme/app";
  private static final String PRIVATE = "localhost/operator/billing";
  private static final Payload LOGIN =
      Payload.of("{\"username\": \"me\", \"password\": \"right\"}");

  @TempDir Path folder;
  private TestRegistry registry;
  private int services;

  abstract Host host();

  @BeforeEach
  void startRegistry() throws IOException {
    registry = new TestRegistry(host(), folder);
  }

  @AfterEach
  void stopRegistry() {
    registry.close();
  }

  /**
   * Makes a new image with a name, as the operator would, and returns its id without the algorithm.
   */
  private String build(String name) {
    String container = host().docker("create", "swarm4j/base", "true");
    host().docker("commit", "--change=LABEL origin=" + container, container, name);
    host().docker("rm", container);
    return host().docker("inspect", "--format={{.Id}}", name).replace("sha256:", "");
  }

  /** Puts a new image into the registry, but not on the engine, and returns its digest. */
  private String publish(String name) {
    build(name);
    DockerHosts.run(
        List.of("docker", "--config", folder.toString(), "-H", host().uri(), "push", name));
    host().docker("rmi", name);
    int colon = name.lastIndexOf(':');
    return host()
        .shell(
            "curl -sI -u me:right -H 'Accept: application/vnd.docker.distribution.manifest.v2+json, application/vnd.oci.image.manifest.v1+json' http://127.0.0.1:5000/v2"
                + name.substring(REGISTRY.length(), colon)
                + "/manifests/"
                + name.substring(colon + 1)
                + " | grep -i ^docker-content-digest | cut -d ' ' -f 2");
  }

  private RuntimeFactory docker(PullPolicy policy) {
    return DockerRuntime.factory(
        docker -> docker.engine(EngineAddress.of(host().uri())).pull(policy));
  }

  private static ServiceSpec sleeper(String name, String image) {
    return ServiceSpec.of(name, image).withArgs("sleep", "600").withStopGrace(Duration.ZERO);
  }

  private ServiceSpec once(String image) {
    return sleeper("app" + ++services, image).withRestart(RestartPolicy.RestartCondition.NONE);
  }

  /** Creates a service, and returns the status of its task once that runs or has ended. */
  private static TaskStatus outcome(Swarm tenant, ServiceSpec spec) {
    tenant.services().create(spec);
    Polling.until(
        "the start or the end of " + spec.name(),
        () ->
            tenant.services().tasks(spec.name()).stream()
                .anyMatch(task -> !task.state().isBefore(TaskState.RUNNING)));
    return tenant.services().tasks(spec.name()).get(0).status();
  }

  private static void assertRuns(Swarm tenant, ServiceSpec spec) {
    TaskStatus status = outcome(tenant, spec);
    assertThat(status.state())
        .as("%s: %s", spec.task().container().image(), status)
        .isEqualTo(TaskState.RUNNING);
  }

  private static String refusal(Swarm tenant, ServiceSpec spec) {
    TaskStatus status = outcome(tenant, spec);
    assertThat(status.reason())
        .as("%s: %s", spec.task().container().image(), status)
        .isInstanceOf(Reason.Image.class);
    return ((Reason.Image) status.reason()).detail();
  }

  private static void allow(Swarm swarm, String... patterns) {
    swarm.scopes().setPolicy("acme", ScopePolicy.NONE.withImages(patterns));
  }

  @Test
  void noNodeRunsAPrivateImageWithoutALoginAlsoAfterARestart() {
    String digest = publish(APP + ":shared");
    Swarm.Builder builder =
        Swarm.builder()
            .dataDirectory(folder.resolve("data"))
            .workers(2)
            .runtime(docker(PullPolicy.MISSING))
            .runtime("w2", docker(PullPolicy.MISSING));
    for (String run : List.of("first", "second")) {
      try (Swarm swarm = builder.start()) {
        if (run.equals("first")) {
          Stream.of("acme", "other").forEach(name -> swarm.scopes().create(name, ScopeQuota.NONE));
          ServiceSpec pulling =
              once(APP + ":shared").withRegistryLogin(LOGIN).withConstraint("node.hostname==w1");
          assertRuns(swarm.scopes().open("acme"), pulling);
          swarm.scopes().open("acme").services().remove(pulling.name());
        }
        String id = host().docker("inspect", "--format={{.Id}}", APP + ":shared");
        for (String node : List.of("m1", "w1", "w2")) {
          for (String image : List.of(APP + ":shared", APP + "@" + digest, id)) {
            assertThat(
                    refusal(
                        swarm.scopes().open("other"),
                        once(image).withConstraint("node.hostname==" + node)))
                .isNotEmpty();
          }
          assertRuns(
              swarm.scopes().open("acme"),
              once(APP + ":shared").withConstraint("node.hostname==" + node));
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NEVER", "ALWAYS"})
  void anAllowedNameRunsNoImageOfAnotherRepository(PullPolicy policy) {
    String id = build(PRIVATE);
    try (Swarm swarm =
        Swarm.builder().runtime(docker(policy)).admission(Admission.restricted()).start()) {
      Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE);
      allow(swarm, "docker.io/*");

      for (String image :
          List.of(
              id.substring(0, 2),
              id.substring(0, 4),
              id.substring(0, 12),
              "sha256:" + id.substring(0, 12),
              "app@sha256:" + id,
              "docker.io/" + id.substring(0, 12))) {
        assertThat(refusal(acme, once(image))).doesNotContain("billing");
      }
      for (String image : List.of("billing", "operator/billing", "docker.io/" + PRIVATE)) {
        assertThat(refusal(acme, once(image)).replace("docker.io/" + PRIVATE, ""))
            .doesNotContain(id.substring(0, 12));
      }
      for (String image : List.of(id, "sha256:" + id)) {
        assertThat(refusal(acme, once(image)))
            .contains("add exactly this reference to the policy")
            .doesNotContain("billing");
      }
    }
  }

  @Test
  void aListedIdRunsAndStillRestartsUnderATighterPolicy() {
    String id = "sha256:" + build(PRIVATE);
    try (Swarm swarm =
        Swarm.builder()
            .runtime(docker(PullPolicy.NEVER))
            .admission(Admission.restricted())
            .start()) {
      Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE);
      allow(swarm, "*");
      assertRuns(acme, once(id));
      allow(swarm, "localhost/operator/*", id);
      assertRuns(acme, once(PRIVATE));
      assertRuns(acme, sleeper("listed", id));

      allow(swarm, "docker.io/*");
      Task first = acme.tasks().get("listed.1");
      host().docker("kill", first.status().container().id());

      assertThat(
              acme.await(
                  view ->
                      view.tasksOf(first.serviceId()).stream()
                          .anyMatch(task ->
                              !task.id().equals(first.id()) && task.state() == TaskState.RUNNING),
                  LIMIT))
          .isTrue();
    }
  }

  @Test
  void anAllowedImageRunsByTagAndByDigestAlsoAfterItsTagHasMoved() {
    String first = publish(APP + ":moving");
    build("team/local:1");
    try (Swarm swarm =
        Swarm.builder()
            .runtime(docker(PullPolicy.ALWAYS))
            .admission(Admission.restricted())
            .start()) {
      Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE);
      allow(swarm, APP, "team/*");
      assertRuns(acme, once(APP + ":moving").withRegistryLogin(LOGIN));
      assertRuns(acme, once(APP + ":moving@" + first).withRegistryLogin(LOGIN));

      String second = publish(APP + ":moving");

      for (String image :
          List.of(
              APP + ":moving",
              APP + ":moving@" + first,
              APP + "@" + first,
              APP + "@" + second,
              "team/local:1",
              "index.docker.io/team/local:1")) {
        assertRuns(
            acme, image.startsWith(APP) ? once(image).withRegistryLogin(LOGIN) : once(image));
      }
    }
  }
}
