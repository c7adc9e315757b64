package io.swarm4j.docker;

import static io.swarm4j.docker.ComposeFixture.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.model.Cluster;
import io.swarm4j.testing.DockerHosts;
import java.nio.file.Files;
import java.nio.file.Path;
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

/**
 * Checks when the unnamed volumes of a swarm with {@code docker()} are kept and deleted, on a real
 * engine.
 */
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

  @Test
  void eachSlotKeepsItsRowsThroughEveryEvent() throws Exception {
    shop.write(FILE.formatted(", deploy: {replicas: 2}"));
    UnaryOperator<Swarm.Builder> options =
        builder -> builder.workers(1).dataDirectory(folder.resolve("data"));
    Swarm swarm = shop.start(options);
    shop.up(swarm);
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
  }

  @Test
  void startFirstUpdateStopsFirstAndKeepsTheRows() throws Exception {
    String startFirst = ", deploy: {update_config: {order: start-first}}, environment: {V: %d}";
    shop.write(FILE.formatted(startFirst.formatted(1)));
    Swarm swarm = shop.start();
    shop.up(swarm);
    writeRows("shop_db", "a");

    shop.write(FILE.formatted(startFirst.formatted(2)));
    shop.up(swarm);

    assertThat(shop.inside("shop_db", READ)).isEqualTo("aa");
    assertThat(volumes()).hasSize(2);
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
  void volumesOutliveTheirServiceUntilTheyAreDeleted() throws Exception {
    shop.write(FILE.formatted(""));
    Swarm swarm = shop.start();
    shop.up(swarm);
    writeRows("shop_db", "a");

    remove(swarm);
    shop.up(swarm);
    assertThat(shop.inside("shop_db", READ)).isEqualTo("aa");

    remove(swarm);
    volumes().forEach(swarm.volumes()::delete);
    awaitVolumes(0);
  }

  private static void remove(Swarm swarm) {
    swarm.stacks().remove("shop");
    assertThat(swarm.await(view -> view.tasks().isEmpty(), LIMIT)).isTrue();
  }

  @Test
  void volumeInTheRecordOfTheFormerReleasePassesOn() throws Exception {
    shop.write(FILE.formatted(", scale: 0"));
    Swarm swarm = shop.start();
    shop.up(swarm);
    String former = "0123456789abcdef".repeat(4);
    host.docker(
        "run",
        "--rm",
        "-v",
        former + ":/data",
        "localhost/db:1",
        "sh",
        "-c",
        "echo a > /data/rows");
    String entry = swarm.view().serviceNamed("shop_db").id() + " 1 VOLUME %2Fdata%2F " + former;
    swarm.close();
    Files.write(folder.resolve("data/slots.txt"), List.of("swarm4j slots 1", entry));

    shop.write(FILE.formatted(""));
    swarm = shop.start();
    shop.up(swarm);
    swarm.close();
    shop.up(shop.start());

    assertThat(shop.inside("shop_db", READ)).isEqualTo("a");
  }

  @Test
  void damagedRecordStopsTheStart() throws Exception {
    shop.write(FILE.formatted(""));
    Swarm swarm = shop.start();
    shop.up(swarm);
    swarm.close();
    Files.writeString(folder.resolve("data/slots.txt"), "half a line");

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
