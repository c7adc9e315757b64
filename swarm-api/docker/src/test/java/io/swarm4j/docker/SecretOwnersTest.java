package io.swarm4j.docker;

import static io.swarm4j.docker.DockerSwarmChecks.deploy;
import static io.swarm4j.docker.DockerSwarmChecks.shell;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.docker.EngineProxy.Fate;
import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.Mount;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks when {@code docker()} copies the secrets of root for a JVM of an ordinary user. The test
 * only gives the JVM the name of such a user, so it tells a copy by the container's mounts.
 */
@Tag("integration")
@Tag("engines")
@Timeout(180)
class SecretOwnersTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.shared(1);

  private static final String WARNING = "instead of root";

  /** An image in which {@code /var/run} is a link to {@code /run}. */
  private static String image;

  private final Closeables resources = new Closeables();
  private final Warnings warnings = resources.own(new Warnings());
  private EngineProxy proxy;
  private Swarm swarm;

  @BeforeAll
  static void makeImage() {
    DockerHosts.Host host = HOSTS.host(0);
    host.docker(
        "run",
        "--name=linked",
        "--network=none",
        "--pids-limit=99",
        "swarm4j/base",
        "sh",
        "-c",
        "mkdir -p /run /var && rm -rf /var/run && ln -s /run /var/run");
    image = host.docker("commit", "linked", "localhost/linked");
    host.docker("rm", "linked");
  }

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    String user = System.setProperty("user.name", "ann");
    resources.own(() -> System.setProperty("user.name", user));
    proxy = resources.own(new EngineProxy(folder.resolve("s"), HOSTS.host(0).socket()));
    swarm =
        resources.own(
            new DockerSwarmChecks(proxy.address().toString(), image, folder).builder().start());
    swarm.secrets().apply(SecretSpec.of("key", "one"));
  }

  @AfterEach
  void close() {
    resources.close();
  }

  /**
   * Runs a task with one secret of root.
   *
   * @param place "read-only", the path of a tmpfs, or null
   */
  private void run(String path, String mode, ChangePolicy policy, String place) {
    ServiceSpec spec =
        ServiceSpec.of("app", image)
            .withArgs("sleep", "600")
            .withStopGrace(Duration.ZERO)
            .withSecret(
                new SecretReference(
                    "key", new FileTarget(path, "0", "0", Integer.parseInt(mode, 8)), policy));
    ContainerSpec container = spec.task().container().withReadOnly("read-only".equals(place));
    if (place != null && place.startsWith("/")) {
      container =
          container.withMounts(
              List.of(
                  Mount.volume("unused", place).withSource(null).withType(Mount.MountType.TMPFS)));
    }
    deploy(swarm, spec.withTask(spec.task().withContainer(container)));
    assertThat(shell(swarm, "app.1", "stat -c '%u %a' " + path + "; cat " + path))
        .isEqualTo("0 " + mode + "\none");
  }

  private boolean isInMemory() {
    String container = swarm.tasks().get("app.1").status().container().id();
    return HOSTS
        .host(0)
        .docker("inspect", "--format={{json .Mounts}}", container)
        .contains("/dev/shm/swarm4j");
  }

  private void assertNewVersionArrives(String path) {
    swarm.secrets().addVersion(SecretSpec.of("key", "two"));
    Polling.until("the new version", () -> shell(swarm, "app.1", "cat " + path).equals("two"));
  }

  @ParameterizedTest
  @CsvSource({
    "/run/secrets/key, 400, HOT, , false, false",
    "/run/secrets/key, 440, NONE, read-only, false, false",
    "/run/secrets/key, 444, HOT, , true, false",
    "/run/secrets/key, 400, HOT, read-only, true, true",
    "/data/key, 400, HOT, /data, true, true",
    "/data/key, 400, NONE, /data, false, false",
    "/dev/shm/key, 400, NONE, , false, false",
    "/var/run/key, 400, HOT, , false, false",
    "/var/run/app/deep/key, 600, HOT, , false, false",
    "/var/run/app/key, 400, NONE, /run, false, false"
  })
  void aHiddenFileIsCopiedUnlessTheCopyCouldNotFollowItsChanges(
      String path,
      String mode,
      ChangePolicy policy,
      String place,
      boolean inMemory,
      boolean warns) {
    run(path, mode, policy, place);

    assertThat(isInMemory()).isEqualTo(inMemory);
    assertThat(warnings.containing(WARNING))
        .hasSize(warns ? 1 : 0)
        .allMatch(text -> text.contains(path));
    if (policy == ChangePolicy.HOT) {
      assertNewVersionArrives(path);
    }
  }

  @Test
  void noArchiveIsUnpackedAcrossTheLink() {
    proxy.rule(request ->
        request.matches("PUT .*path=%2F(var)?&.*")
            ? new Fate.Refuse("path escapes from parent")
            : Fate.PASS);

    run("/var/run/app/key", "400", ChangePolicy.HOT, null);

    assertThat(isInMemory()).isFalse();
    assertNewVersionArrives("/var/run/app/key");
  }

  @ParameterizedTest
  @CsvSource({"HOT, ", "NONE, read-only"})
  void theFilesStayInMemoryIfTheEngineRefusesTheCopy(ChangePolicy policy, String place) {
    proxy.rule(request ->
        request.startsWith("PUT") ? new Fate.Refuse("forbidden by a plugin") : Fate.PASS);

    run("/run/secrets/key", "400", policy, place);

    assertThat(isInMemory()).isTrue();
    assertThat(warnings.containing(WARNING))
        .singleElement()
        .asString()
        .contains("forbidden by a plugin");
    assertThat(HOSTS.host(0).docker("ps", "-aq", "--filter=name=app.1").lines()).hasSize(1);
  }
}
