package io.swarm4j.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.ExecResult;
import io.swarm4j.Swarm;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.TaskId;
import io.swarm4j.testing.DockerHosts.Host;
import io.swarm4j.testing.Polling;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds, pushes and runs the images of tenants on a real engine. Each subclass uses one builder
 * and one image store.
 */
@Tag("integration")
@Tag("engines")
@Timeout(300)
abstract class ScopeBuildsContract {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final String BASE = "localhost/build-base";
  private static final String WEB = TestRegistry.ADDRESS + "/acme/web";

  private final List<String> output = new CopyOnWriteArrayList<>();

  @TempDir Path folder;
  @TempDir Path checkout;
  private TestRegistry registry;
  @AutoClose private Swarm swarm;
  private Swarm acme;
  private Swarm other;

  abstract Host host();

  @BeforeEach
  void start() throws IOException {
    registry = new TestRegistry(host(), folder);
    host().docker("tag", "swarm4j/base", BASE);

    swarm =
        Swarm.builder()
            .runtime(
                DockerRuntime.factory(docker ->
                    docker
                        .engine(EngineAddress.of(host().uri()))
                        .removeImages(Duration.ofHours(1), 100)))
            .start();
    acme = swarm.scopes().create("acme", ScopeQuota.NONE);
    other = swarm.scopes().create("other", ScopeQuota.NONE);
    allowBuilds(LIMIT);
    acme.images().login(TestRegistry.ADDRESS, "me", "right");
  }

  @AfterEach
  void stopRegistry() {
    registry.close();
  }

  private void allowBuilds(Duration limit) {
    swarm.scopes().setPolicy("acme", ScopePolicy.NONE.withUnisolatedBuilds(limit));
    swarm.scopes().setPolicy("other", ScopePolicy.NONE.withUnisolatedBuilds(limit));
  }

  private Path write(String name, String text) throws IOException {
    Path file = checkout.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  private String build(Swarm tenant, String name, String command) throws IOException {
    write("Dockerfile", "FROM " + BASE + "\nRUN " + command + "\n");
    return tenant.images().build(checkout, name, output::add);
  }

  private static String run(Swarm tenant, String image) {
    return tenant
        .jobs()
        .runOnce(ServiceSpec.of("show", image).withArgs("cat", "/built"), LIMIT)
        .outputOrThrow()
        .strip();
  }

  private List<String> names() {
    return host().docker("images", "--format={{.Repository}}:{{.Tag}}").lines().toList();
  }

  private void removeBuiltImages() {
    host()
        .docker("images", "-q", "--no-trunc", "--filter=label=io.swarm4j.built-for")
        .lines()
        .distinct()
        .forEach(id -> host().docker("rmi", "-f", id));
  }

  private void deploy(String text) throws IOException {
    acme.stacks()
        .deploy(
            write("compose.yml", text),
            ComposeOptions.builder("shop").confinedTo(checkout).buildOutput(output::add).build());
  }

  @Test
  void aPushedImageIsPulledWithTheLoginOfItsScopeAlone() throws IOException {
    String image = build(acme, WEB + ":1", "expr 4200 + 42 | tee /built");

    assertThat(image).matches(WEB + ":1@sha256:[0-9a-f]{64}");
    assertThat(output).anyMatch(line -> line.contains("4242"));
    assertThat(run(acme, image)).isEqualTo("4242");
    assertThatThrownBy(() -> run(other, image)).isInstanceOf(ConflictException.class);

    removeBuiltImages();
    acme.images().login(TestRegistry.ADDRESS, "me", "wrong");
    assertThatThrownBy(() -> run(acme, image)).isInstanceOf(ConflictException.class);
    acme.images().login(TestRegistry.ADDRESS, "me", "right");
    assertThat(run(acme, image)).isEqualTo("4242");
  }

  @Test
  void aBuildWithoutARegistryReplacesNoNameAndIsPrivate() throws IOException {
    host().docker("tag", BASE, "postgres:17");
    List<String> before = names();

    String first = build(acme, "postgres:17", "echo first > /built");
    String second = build(acme, "postgres:17", "echo second > /built");

    assertThat(names())
        .containsAll(before)
        .filteredOn(name -> !before.contains(name) && !name.contains("<none>"))
        .containsExactlyInAnyOrder(first, second);
    assertThat(host().docker("images", "-q", "postgres:17"))
        .isEqualTo(host().docker("images", "-q", BASE));
    assertThat(List.of(run(acme, first), run(acme, second))).containsExactly("first", "second");
    for (String name : List.of(first, host().docker("inspect", "--format={{.Id}}", first))) {
      assertThatThrownBy(() -> run(other, name)).isInstanceOf(ConflictException.class);
    }
  }

  @Test
  void aPushNeverTakesTheNameOfAnotherImage() {
    host().docker("tag", BASE, WEB + ":operator");

    assertThatThrownBy(() -> build(acme, WEB + ":operator", "echo mine > /built"))
        .hasMessageContaining("an image of others");

    assertThat(host().docker("images", "-q", WEB + ":operator"))
        .isEqualTo(host().docker("images", "-q", BASE));
  }

  @Test
  void theImagesOfARemovedScopeAreRemoved() throws IOException {
    String kept = build(other, "web", "echo kept > /built");
    String unpushed = build(acme, "web", "echo unpushed > /built");
    String repository = unpushed.substring(0, unpushed.indexOf(':'));
    run(acme, build(acme, WEB + ":gone", "echo pushed > /built"));

    swarm.scopes().remove("acme");

    Polling.until(
        "the removal", () -> names().stream().noneMatch(name -> name.startsWith(repository)));
    assertThat(names()).contains(kept);
  }

  @Test
  void aBuildPullsItsBaseWithTheLoginOfItsScopeAlone() throws IOException {
    String base = build(acme, WEB + ":base", "echo private > /built");
    removeBuiltImages();
    write("Dockerfile", "FROM " + base + "\nRUN cat /built\n");

    assertThatThrownBy(() -> other.images().build(checkout, "web", output::add))
        .isInstanceOf(ConflictException.class);
    assertThat(run(acme, acme.images().build(checkout, "web", output::add))).isEqualTo("private");
    assertThatThrownBy(() -> run(other, base)).isInstanceOf(ConflictException.class);
  }

  @Test
  void aFailedBuildOrPushSaysWhyAndLeavesNoName() {
    assertThatThrownBy(() -> build(acme, "web", "expr 4200 + 43 && false"))
        .hasMessageContaining("4243")
        .hasMessageNotContaining("building-");
    assertThatThrownBy(() -> build(other, WEB + ":refused", "echo other > /built"))
        .hasMessageContainingAll("the push to " + WEB, "login");

    assertThat(names())
        .noneMatch(name ->
            name.contains("building-") || name.contains(":refused") || name.contains(":swarm4j-"));
  }

  @Test
  void theTimeLimitAndAnInterruptEndTheCommandOfABuild() throws InterruptedException {
    FutureTask<String> cancelled = new FutureTask<>(() -> build(acme, "web", "sleep 4711"));
    Thread caller = Thread.ofPlatform().start(cancelled);
    Polling.until("the command of the build", () -> sleeps());
    caller.interrupt();
    assertThatThrownBy(cancelled::get).hasMessageContaining("is cancelled");

    allowBuilds(Duration.ofSeconds(5));
    assertThatThrownBy(() -> build(acme, "web", "sleep 4711")).hasMessageContaining("limit of 5 s");

    Polling.until("the end of both commands", () -> !sleeps());
  }

  private static boolean sleeps() {
    return ProcessHandle.allProcesses()
        .anyMatch(process -> process.info().commandLine().orElse("").endsWith(" 4711"));
  }

  @Test
  void aLargeContextIsRefusedUnlessItsFilesAreIgnored() throws IOException {
    try (RandomAccessFile sparse = new RandomAccessFile(checkout.resolve("dump").toFile(), "rw")) {
      sparse.setLength(2L << 30);
    }

    assertThatThrownBy(() -> build(acme, "web", "echo small > /built"))
        .hasMessageContainingAll("1 GiB", ".dockerignore");
    assertThat(output).isEmpty();
    write(".dockerignore", "dump");
    assertThat(run(acme, build(acme, "web", "echo small > /built"))).isEqualTo("small");
  }

  @Test
  void aConfinedFileIsBuiltAndItsTasksGetReadOnlyCopies() throws IOException {
    write(
        "app/Dockerfile",
        "FROM " + BASE + "\nRUN mkdir /site && echo hidden > /site/old && echo app > /built\n");
    write("site/index.html", "page");
    write("site/css/empty.css", "");
    write("site/hello", "#!/bin/sh\necho hello").toFile().setExecutable(true);
    String file =
        "services: {web: {build: app, command: sleep 600, stop_grace_period: 0s, volumes: ['./site:/site']}}";

    deploy(file);
    acme.stacks().awaitConverged("shop", LIMIT);
    TaskId task = acme.tasks().get("shop_web.1").id();

    String line =
        "cat /built /site/css/empty.css /site/index.html; echo; /site/hello; ls /site; touch /site/new || touch /site/css/new || echo >> /site/index.html || echo refused";
    assertThat(acme.tasks().exec("shop_web.1", List.of("sh", "-c", line), LIMIT).output().lines())
        .containsExactly("app", "page", "hello", "css", "hello", "index.html", "refused");

    deploy(file);
    write("app/Dockerfile", "FROM " + BASE + "\nRUN false\n");
    write("site/index.html", "changed");
    assertThatThrownBy(() -> deploy(file)).isInstanceOf(ConflictException.class);
    acme.stacks().awaitConverged("shop", LIMIT);
    assertThat(acme.tasks().get("shop_web.1").id()).isEqualTo(task);
  }

  @Test
  void aTenantGetsNoHostNetworkInABuild() throws IOException {
    write("Dockerfile", "FROM " + BASE + "\nRUN --network=host true\n");

    assertThatThrownBy(() -> deploy("services: {web: {build: {context: ., network: host}}}"))
        .hasMessageContaining("default or none");
    assertThatThrownBy(() -> deploy("services: {web: {build: .}}"))
        .isInstanceOf(SwarmException.class);
  }

  @Test
  void aCopyOfAServersDataIsRefused() throws IOException {
    write("Dockerfile", "FROM " + BASE + "\nVOLUME /var/lib/db\n");
    write("data/VERSION", "17");

    assertThatThrownBy(
            () -> {
              deploy(
                  "services: {db: {build: ., command: sleep 600, volumes: ['./data:/var/lib/db']}}");
              acme.stacks().awaitConverged("shop", Duration.ofSeconds(15));
            })
        .hasMessageContainingAll("keeps its data in /var/lib/db", "named volume");
  }

  @Test
  void aOneOffContainerLeavesNoVolume() throws IOException {
    write("Dockerfile", "FROM " + BASE + "\nVOLUME /scratch\n");
    String image = acme.images().build(checkout, "web", output::add);
    String volumes = host().docker("volume", "ls", "-q");

    ExecResult result =
        acme.jobs()
            .runOnce(
                ServiceSpec.of("console", image)
                    .withArgs("sh", "-c", "echo out; echo err >&2; touch /scratch/file; exit 7"),
                LIMIT);

    assertThat(result).isEqualTo(new ExecResult(7, "out\n", "err\n"));
    Polling.until("the removal of the container", () -> host().docker("ps", "-aq").isEmpty());
    Polling.until(
        "the removal of its volume",
        () ->
            volumes
                .lines()
                .toList()
                .containsAll(host().docker("volume", "ls", "-q").lines().toList()));
  }

  @Test
  void aTerminalKeepsItsOutputAfterTheEndOfItsInput() {
    acme.services()
        .create(ServiceSpec.of("web", BASE).withArgs("sleep", "600").withStopGrace(Duration.ZERO));
    acme.services().awaitConverged("web", LIMIT);
    ByteArrayOutputStream shown = new ByteArrayOutputStream();
    ExecStreams streams =
        new ExecStreams(
            new ByteArrayInputStream("sleep 1; expr 4200 + 42; exit 3\n".getBytes(UTF_8)),
            shown,
            shown);

    assertThat(acme.tasks().exec("web.1", ExecSpec.of("sh").withTty(true), streams).exit())
        .succeedsWithin(LIMIT)
        .isEqualTo(3);

    assertThat(shown.toString(UTF_8)).contains("4242");
  }
}
