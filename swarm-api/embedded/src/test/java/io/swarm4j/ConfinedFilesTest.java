package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.entry;

import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.TaskId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deploys compose files that are confined to a checkout, as a tenant of a simulated swarm. */
class ConfinedFilesTest {
  @AutoClose private final SimSwarm sim = SimSwarm.workers(1);
  private final Swarm acme = sim.swarm.scopes().create("acme", ScopeQuota.NONE);

  @TempDir Path home;
  private Path checkout;

  @BeforeEach
  void createCheckout() throws IOException {
    checkout = Files.createDirectory(home.resolve("checkout"));
  }

  private Path write(String name, String text) throws IOException {
    Path file = checkout.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  private void deploy(String text) throws IOException {
    acme.stacks()
        .deploy(
            write("compose.yml", text),
            ComposeOptions.builder("shop").confinedTo(checkout).build());
  }

  private String refusal(String text) {
    Throwable refused = catchThrowable(() -> deploy(text));
    assertThat(refused).isInstanceOf(SwarmException.class);
    assertThat(acme.view().services()).isEmpty();
    assertThat(acme.configs().list()).isEmpty();
    return refused.getMessage();
  }

  private ContainerSpec container(String service) {
    return acme.services().get(service).spec().task().container();
  }

  @Test
  void aFileReadsOtherFilesOfItsFolderButNoVariableOfTheProcess() throws IOException {
    write(".env", "TAG=7\n");
    write("env/web.env", "MODE=live\nPATH\n");
    write("base.yml", "services: {base: {environment: {FROM: base}}}");
    write("db/compose.yml", "services: {db: {image: db}}");

    deploy(
        """
        include: [db/compose.yml]
        services:
          web:
            image: web:${TAG}
            extends: {file: base.yml, service: base}
            env_file: env/web.env
            environment: {HOME: null, SEARCH: "${PATH:-unset}"}
        """);

    assertThat(container("shop_web").image()).isEqualTo("web:7");
    assertThat(container("shop_web").env())
        .containsOnly(entry("MODE", "live"), entry("FROM", "base"), entry("SEARCH", "unset"));
    assertThat(container("shop_db").image()).isEqualTo("db");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "services: {web: {image: web, env_file: 'PATH'}}",
        "services: {web: {image: web, extends: {file: 'PATH', service: base}}}",
        "{include: ['PATH'], services: {web: {image: web}}}",
        "services: {web: {image: web, volumes: ['PATH:/file']}}",
        "services: {web: {build: 'PATH'}}",
        "services: {web: {build: {context: ., dockerfile: 'PATH'}}}",
        "services: {web: {build: {context: ., additional_contexts: {other: 'PATH'}}}}",
        "{services: {web: {image: web, secrets: [key]}}, secrets: {key: {file: 'PATH'}}}",
        "{services: {web: {image: web, configs: [key]}}, configs: {key: {file: 'PATH'}}}"
      })
  void aPathThatLeavesTheFolderIsRefusedInTheSameWayIfItExists(String file) throws IOException {
    sim.swarm
        .scopes()
        .setPolicy("acme", ScopePolicy.NONE.withUnisolatedBuilds(Duration.ofMinutes(1)));
    Path outside = home.resolve("outside");
    Files.createSymbolicLink(checkout.resolve("relative"), Path.of("../outside"));
    Files.createSymbolicLink(checkout.resolve("absolute"), outside);
    Files.createSymbolicLink(checkout.resolve("up"), Path.of(".."));

    for (String path :
        List.of("../outside", outside.toString(), "./relative", "./absolute", "./up/outside")) {
      Files.deleteIfExists(outside);
      String whileMissing = refusal(file.replace("PATH", path));
      Files.writeString(outside, "services: {base: {image: base}}");

      assertThat(refusal(file.replace("PATH", path))).isEqualTo(whileMissing).contains("folder");
    }
  }

  @Test
  void aLinkedDotEnvIsNotRead() throws IOException {
    Files.createSymbolicLink(
        checkout.resolve(".env"), Files.writeString(home.resolve("outside"), "TAG=7"));

    assertThat(refusal("services: {web: {image: 'web:${TAG}'}}"))
        .contains("leads out of the project's folder");
  }

  @Test
  void mountedFilesBecomeConfigsAndAChangedFileReplacesTheTask() throws IOException {
    write("site/index.html", "one");
    write("site/css/empty.css", "");
    write("nginx.conf", "events {}");
    String file =
        "services: {web: {image: web, volumes: ['./site:/srv', './nginx.conf:/etc/nginx.conf']}}";

    deploy(file);
    acme.services().awaitConverged("shop_web", SimSwarm.LONG);
    TaskId first = acme.tasks().get("shop_web.1").id();
    write("site/index.html", "two");
    deploy(file);
    acme.services().awaitConverged("shop_web", SimSwarm.LONG);

    assertThat(container("shop_web").configs())
        .extracting(each -> each.file().name())
        .containsExactlyInAnyOrder("/srv/index.html", "/srv/css/empty.css", "/etc/nginx.conf");
    assertThat(container("shop_web").mounts())
        .extracting(Mount::type)
        .containsExactly(Mount.MountType.TMPFS);
    assertThat(acme.tasks().get("shop_web.1").id()).isNotEqualTo(first);
  }

  @Test
  void aRollbackRestoresTheMountedFilesOfItsRelease() throws IOException {
    String file = "services: {web: {image: web, volumes: ['./app.sh:/app.sh']}}";
    write("app.sh", "works");
    deploy(file);
    write("app.sh", "broken");
    deploy(file);

    acme.services().rollback("shop_web");

    String config = container("shop_web").configs().getFirst().config();
    assertThat(acme.configs().get(config).spec().data()).isEqualTo(Payload.of("works"));
  }

  @Test
  void copiesGoWithTheLastSpecThatHasThem() throws IOException {
    write("site/index.html", "page");
    write("site/same.html", "page");
    for (int n = 1; n <= 30; n++) {
      Path bundle = write("site/app-" + n + ".js", "release " + n);
      deploy("services: {web: {image: web, volumes: ['./site:/srv']}}");
      acme.services().awaitConverged("shop_web", SimSwarm.LONG);
      Files.delete(bundle);
    }

    assertThat(acme.configs().list()).hasSizeLessThan(15);
    acme.services().rollback("shop_web");
    acme.services().awaitConverged("shop_web", SimSwarm.LONG);
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing", "empty", "kept", "large", "many", "linked"})
  void aFolderThatCannotBeCopiedIsRefusedAndAVolumeIsRecommended(String folder) throws IOException {
    Files.createDirectory(checkout.resolve("empty"));
    write("kept/.gitkeep", "");
    write("large/dump", "x".repeat(1_000_001));
    for (int n = 0; n <= (folder.equals("many") ? 500 : 0); n++) {
      write("many/" + n, "x");
    }
    Files.createSymbolicLink(write("linked/file", "x").resolveSibling("out"), home);

    assertThat(refusal("services: {web: {image: web, volumes: ['./" + folder + ":/data']}}"))
        .contains("./" + folder, "named volume");
  }

  @Test
  void aTenantMayNotBuildByDefault() throws IOException {
    write("Dockerfile", "FROM scratch");

    assertThat(refusal("services: {web: {build: .}}")).contains("withUnisolatedBuilds");
    assertThatThrownBy(() -> acme.images().build(checkout, "web", _ -> {}))
        .isInstanceOf(PermissionDeniedException.class);
  }
}
