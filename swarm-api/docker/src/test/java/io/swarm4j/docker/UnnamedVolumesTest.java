package io.swarm4j.docker;

import static io.swarm4j.docker.ComposeFixture.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Convergence;
import io.swarm4j.Swarm;
import io.swarm4j.model.Cluster;
import io.swarm4j.testing.DockerHosts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks when the unnamed volumes of a file for Compose are kept and deleted, on a real engine. */
@Tag("integration")
@Timeout(180)
class UnnamedVolumesTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(1);

  private final DockerHosts.Host host = HOSTS.host(0);
  @TempDir Path folder;
  private ComposeFixture shop;

  @BeforeAll
  static void makeImages() {
    ComposeFixture.makeImage(HOSTS.host(0), "localhost/plain:1");
    ComposeFixture.makeImage(HOSTS.host(0), "localhost/db:1", "VOLUME /data");
  }

  @BeforeEach
  void open() {
    shop = new ComposeFixture(host, folder);
  }

  @AfterEach
  void close() {
    shop.close();
  }

  private static final String FILE =
      "services: {db: {image: 'localhost/db:1', SERVER, restart: always, volumes: [/more]%s}}";
  private static final String READ = "cat /data/rows /more/rows 2> /dev/null | tr -d '\\n'";

  enum Event {
    CRASH,
    UPDATE,
    ENGINE_RESTART,
    CLOSE,
    REMOVED_CONTAINER
  }

  private void writeRows(String slot, String rows) {
    shop.inside(slot, "echo " + rows + " | tee /data/rows > /more/rows");
  }

  private List<String> volumes() {
    return host.docker("volume", "ls", "-q").lines().toList();
  }

  private void awaitVolumes(int count) {
    host.shell(
        "until [ $(docker -H "
            + host.uri()
            + " volume ls -q | wc -l) = "
            + count
            + " ]; do sleep 0.1; done");
  }

  private void replaceBy(Swarm swarm, Runnable event) {
    String former = shop.only("shop_db.1");
    event.run();
    assertThat(
            swarm.await(
                view ->
                    view.tasks().stream()
                        .noneMatch(
                            task -> former.endsWith("." + task.id()) && task.isDesiredAlive()),
                LIMIT))
        .isTrue();
    swarm.stacks().awaitConverged("shop", LIMIT);
  }

  /** A stack file's containers have the engine's own anonymous volumes, as those of 0.11.0 have. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachSlotKeepsItsRowsThroughEveryEvent(boolean beginsAsStackFile) throws Exception {
    Path file = shop.write(FILE.formatted(", deploy: {replicas: 2}"));
    UnaryOperator<Swarm.Builder> options =
        builder -> builder.workers(1).dataDirectory(folder.resolve("data"));
    Swarm swarm = shop.start(options);
    if (beginsAsStackFile) {
      swarm.stacks().deploy("shop", file);
      swarm.stacks().awaitConverged("shop", LIMIT);
    } else {
      shop.up(swarm);
    }
    writeRows("shop_db.1", "a");
    writeRows("shop_db.2", "b");
    shop.up(swarm);
    Cluster cluster = swarm.view().cluster();
    swarm.update(cluster.meta().version(), cluster.spec().withTaskHistoryLimit(1));

    for (Event event : Event.values()) {
      switch (event) {
        case CRASH ->
            replaceBy(swarm, () -> host.docker("kill", "-s", "USR1", shop.only("shop_db.1")));
        case UPDATE -> shop.write(FILE.formatted(", scale: 2, environment: {NEW: 1}"));
        case ENGINE_RESTART -> {
          swarm.detach();
          HOSTS.engine(host, DockerHosts.EngineAction.STOP);
          HOSTS.engine(host, DockerHosts.EngineAction.START);
          swarm = shop.start(options);
        }
        case CLOSE -> {
          swarm.close();
          swarm = shop.start(options);
        }
        case REMOVED_CONTAINER ->
            replaceBy(swarm, () -> host.docker("rm", "-fv", shop.only("shop_db.1")));
      }
      shop.up(swarm);
      assertThat(shop.inside("shop_db.1", READ) + shop.inside("shop_db.2", READ))
          .as(event.name())
          .isEqualTo("aabb");
    }

    assertThat(volumes()).hasSize(4);
    swarm.stacks().remove("shop");
    awaitVolumes(0);
  }

  @Test
  void startFirstUpdateBeginsEmptyAndItsVolumesThenPassOn() throws Exception {
    String startFirst = ", deploy: {update_config: {order: start-first}}, environment: {V: %d}";
    shop.write(FILE.formatted(startFirst.formatted(1)));
    Swarm swarm = shop.start();
    shop.up(swarm);
    writeRows("shop_db", "a");

    shop.write(FILE.formatted(startFirst.formatted(2)));
    shop.up(swarm);
    assertThat(shop.inside("shop_db", READ)).isEmpty();
    writeRows("shop_db", "b");
    swarm.close();
    shop.up(shop.start());

    assertThat(shop.inside("shop_db", READ)).isEqualTo("bb");
    awaitVolumes(2);
  }

  @Test
  void failedStartFirstUpdateLeavesTheSlotItsVolumes() throws Exception {
    String startFirst = ", deploy: {update_config: {order: start-first, failure_action: rollback}}";
    shop.write(FILE.formatted(startFirst));
    Swarm swarm = shop.start();
    shop.up(swarm);
    writeRows("shop_db", "a");

    shop.write(
        FILE.formatted(startFirst + ", healthcheck: {test: 'false', interval: 200ms, retries: 1}"));
    shop.deploy(swarm);
    assertThat(swarm.services().await("shop_db", LIMIT)).isInstanceOf(Convergence.RolledBack.class);
    swarm.close();
    shop.start();
    host.shell("until docker -H " + host.uri() + " ps | grep -q shop_db; do sleep 0.1; done");

    assertThat(shop.inside("shop_db", READ)).isEqualTo("aa");
  }

  @Test
  void taskWaitsWhileAFormerContainerRunsOnItsVolumes() throws Exception {
    shop.write(FILE.formatted(""));
    Swarm swarm = shop.start();
    shop.up(swarm);
    writeRows("shop_db", "a");
    String former = shop.only("shop_db");
    String labels = "-l io.swarm4j.task=" + "0".repeat(25);
    host.docker(
        ("run -d --name old "
                + labels
                + " --volumes-from "
                + former
                + " localhost/plain:1 sleep 600")
            .split(" "));

    host.docker("stop", former);
    assertThat(
            swarm.await(
                view ->
                    view.tasks().stream()
                        .anyMatch(
                            task -> task.status().err().contains("the container old still has")),
                LIMIT))
        .isTrue();
    assertThat(shop.running("shop_db")).isEmpty();
    host.docker("kill", "old");

    swarm.stacks().awaitConverged("shop", LIMIT);
    assertThat(shop.inside("shop_db", READ)).isEqualTo("aa");
  }

  @Test
  void closeWithoutADataDirectoryDeletesTheVolumes() throws Exception {
    shop.write(FILE.formatted(", scale: 2"));
    Swarm swarm = shop.start(builder -> builder.workers(1));
    shop.up(swarm);
    assertThat(volumes()).hasSize(4);

    swarm.close();

    assertThat(volumes()).isEmpty();
  }

  @Test
  void serviceWithoutContainersLosesItsVolumesOnlyWhenItIsRemoved() throws Exception {
    shop.write(FILE.formatted(""));
    Swarm swarm = shop.start();
    shop.up(swarm);
    swarm.services().scale("shop_db", 0);
    swarm.close();
    swarm = shop.start();
    assertThat(volumes()).hasSize(2);

    swarm.services().remove("shop_db");

    awaitVolumes(0);
  }

  @Test
  void volumesOfALostStateAreKeptAndNamed() throws Exception {
    shop.write(FILE.formatted(""));
    Swarm swarm = shop.start();
    shop.up(swarm);
    swarm.close();
    Path other = Files.createDirectory(folder.resolve("other"));
    Files.copy(folder.resolve("data/slots.txt"), other.resolve("slots.txt"));

    try (Warnings warnings = new Warnings()) {
      shop.start(builder -> builder.dataDirectory(other)).close();
      assertThat(warnings.containing("no longer has its service")).hasSize(2);
    }
    assertThat(volumes()).hasSize(2);
  }

  @Test
  void damagedRecordStopsTheStart() throws Exception {
    shop.write(FILE.formatted(""));
    Swarm swarm = shop.start();
    shop.up(swarm);
    swarm.close();
    Files.writeString(folder.resolve("data/slots.txt"), "half a line", StandardOpenOption.APPEND);

    assertThatThrownBy(shop::start).hasMessageContainingAll("slots.txt", "restore it");
    assertThat(volumes()).hasSize(2);
  }

  @Test
  void jobGetsNewVolumesThatGoWithItsContainer() throws Exception {
    shop.write(
        "services: {db: {image: 'localhost/db:1', command: 'true', deploy: {mode: replicated-job}}}");
    Swarm swarm = shop.start();
    shop.up(swarm);

    swarm.close();

    assertThat(volumes()).isEmpty();
  }
}
