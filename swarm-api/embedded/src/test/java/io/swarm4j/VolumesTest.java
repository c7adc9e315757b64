package io.swarm4j;

import static io.swarm4j.SimSwarm.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Mount;
import io.swarm4j.model.MountBuilder;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.sim.SimulatedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a volume stays bound to its node even after its tasks, slots and services are gone.
 */
class VolumesTest {
  private static final Duration TO_BE_DOWN = Duration.ofMinutes(1);

  private final SimSwarm sim = SimSwarm.workers(3);
  private final Services services = sim.services();
  private final SwarmVolumes volumes = sim.swarm.volumes();

  @AfterEach
  void close() {
    sim.close();
  }

  private static Map<String, String> policy(String policy) {
    return Map.of("swarm4j.moves.local-data", policy);
  }

  private static ServiceSpec mounting(ServiceSpec spec, Mount... mounts) {
    return spec.withTask(
        spec.task().withContainer(spec.task().container().withMounts(List.of(mounts))));
  }

  private static ServiceSpec spec(String name, String volume, String policy) {
    return mounting(ServiceSpec.of(name, name + ":1"), Mount.volume(volume, "/data"))
        .withConstraint("node.role==worker")
        .withLabels(policy(policy));
  }

  private void run(ServiceSpec spec) {
    services.apply(spec);
    sim.converged(spec.name());
  }

  private String home(String service) {
    return sim.host(sim.running(service).get(0));
  }

  private Map<String, String> places(String service) {
    Map<String, String> places = new TreeMap<>();
    sim.running(service).forEach(task -> places.put(task.slot().toString(), sim.host(task)));
    return places;
  }

  /** Puts five tasks on the node, so that the scheduler prefers every other node. */
  private void crowd(String node) {
    run(
        ServiceSpec.of("on-" + node, "web")
            .withReplicas(5)
            .withConstraint("node.hostname==" + node));
  }

  private void change(ServiceSpec spec) {
    services.apply(spec);
    sim.pass(LONG);
  }

  static Stream<Arguments> absences() {
    Map<String, Consumer<VolumesTest>> ways =
        new TreeMap<>(
            Map.of(
                "scaled to zero",
                test -> test.services.scale("db", 0),
                "removed",
                test -> test.services.remove("db"),
                "updated to another volume",
                test ->
                    test.services.update(
                        "db",
                        spec ->
                            mounting(spec, Mount.volume("other", "/data"))
                                .withConstraint("node.hostname!=" + test.home("db")))));
    return ways.entrySet().stream()
        .flatMap(way ->
            Stream.of("prefers", "requires")
                .flatMap(policy ->
                    Stream.of("data", "{{.Service.Name}}-{{.Task.Slot}}", "d-{{.Node.ID}}")
                        .map(name ->
                            Arguments.of(Named.of(way.getKey(), way.getValue()), policy, name))));
  }

  @ParameterizedTest(name = "{0}, {1}, {2}")
  @MethodSource("absences")
  void slotsReturnToTheirVolumes(Consumer<VolumesTest> absence, String policy, String volume) {
    ServiceSpec two = spec("db", volume, policy).withReplicas(2);
    ServiceSpec db =
        two.withTask(two.task().withPlacement(two.task().placement().withMaxReplicasPerNode(1)));
    run(db);
    Map<String, String> before = places("db");
    assertThat(before.values()).doesNotHaveDuplicates();

    absence.accept(this);
    sim.pass(LONG);
    before.values().forEach(this::crowd);
    change(db);

    assertThat(places("db")).isEqualTo(before);
    assertThat(services.explain("db").problems()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"prefers", "requires"})
  void anUpdateTakesTheOldTasksRoomRatherThanLeaveTheData(String policy) {
    ServiceSpec db =
        spec("db", "data", policy).withEndpoint(EndpointSpec.publish(PortSpec.host(54, 54)));
    run(db);
    String home = home("db");

    run(db.withImage("db:2"));
    assertThat(home("db")).isEqualTo(home);
    services.rollback("db");
    sim.pass(LONG);
    assertThat(home("db")).isEqualTo(home);
  }

  @ParameterizedTest
  @ValueSource(strings = {"prefers", "requires"})
  void servicesThatShareAVolumeMeetThoughTheyAreCreatedTogether(String policy) {
    services.createAsync(spec("db", "data", policy));
    services.createAsync(spec("backup", "data", policy));
    sim.pass(LONG);

    assertThat(home("backup")).isEqualTo(home("db"));
    assertThat(volumes.get("data").claims())
        .map(Object::toString)
        .containsExactlyInAnyOrder("db.1", "backup.1");
  }

  @Test
  void aServiceWhoseConstraintExcludesTheVolumesNodeWaitsAndNamesIt() {
    run(spec("db", "data", "requires"));
    String home = home("db");

    change(spec("copy", "data", "prefers").withConstraint("node.hostname!=" + home));

    assertThat(sim.wanted("copy").getFirst().status().err())
        .contains(
            "volume data is on node " + home,
            "the constraint node.hostname!=" + home + " of service copy");
    assertThat(volumes.get("data").claims()).map(Object::toString).containsExactly("db.1");
  }

  @Test
  void allTasksOfAJobThatRequiresAVolumeRunWhereItIs() {
    run(spec("db", "data", "requires"));
    crowd(home("db"));
    sim.behave("dump:1", SimulatedImage.exits(Duration.ofSeconds(1), 0));

    run(spec("dump", "data", "requires").withMode(new ServiceMode.ReplicatedJob(2, 4)));

    assertThat(services.tasks("dump")).hasSize(4).map(sim::host).containsOnly(home("db"));
  }

  @Test
  void aGlobalServiceHasAVolumeOnEachNodeWithItsPlaceholdersFilledIn() {
    run(spec("agent", "log-{{.Node.Hostname}}", "requires").withMode(new ServiceMode.Global()));
    run(spec("once", "tmp-{{.Task.ID}}", "requires"));

    assertThat(volumes.list())
        .map(Volume::qualifiedName)
        .containsExactly("log-w1@w1", "log-w2@w2", "log-w3@w3");
  }

  @Test
  void theVolumesOfAGlobalServiceStayListedWithoutTheirNode() {
    run(spec("agent", "log", "prefers").withMode(new ServiceMode.Global()));

    lose("removal", "w2");

    assertThat(volumes.list())
        .map(Volume::qualifiedName)
        .containsExactly("log@w1", "log@w2", "log@w3");
  }

  @Test
  void aPlanKeepsASlotThatWasScaledToZeroWithItsData() {
    ServiceSpec db = spec("db", "data", "requires");
    run(db);
    String home = home("db");
    change(db.withReplicas(0));
    crowd(home);

    assertThat(services.plan(db).steps()).map(ServicePlan.Step::hostname).containsOnly(home);
  }

  @Test
  void aStackThatIsDeployedAgainFindsItsData(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("stack.yml"),
            """
            services:
              db: {image: db, volumes: ['data:/data']}
            volumes: {data: {}}
            """);
    sim.swarm.stacks().deploy("shop", file);
    sim.converged("shop_db");
    String home = home("shop_db");
    sim.swarm.stacks().remove("shop");
    sim.pass(LONG);
    crowd(home);

    sim.swarm.stacks().deploy("shop", file);
    sim.converged("shop_db");

    assertThat(home("shop_db")).isEqualTo(home);
    assertThat(volumes.get("shop_data").hostname()).isEqualTo(home);
  }

  private void lose(String how, String node) {
    switch (how) {
      case "halt" -> sim.nodes().halt(node);
      case "drain" -> sim.nodes().drain(node, Duration.ZERO);
      case "slow drain" -> sim.nodes().availability(node, Availability.DRAIN);
      default -> {
        sim.nodes().halt(node);
        sim.pass(TO_BE_DOWN);
        sim.nodes().remove(node, true);
      }
    }
    sim.pass(TO_BE_DOWN);
  }

  @ParameterizedTest(name = "{0}, then {1}")
  @CsvSource({
    "halt, policy",
    "drain, policy",
    "slow drain, policy",
    "halt, rollback",
    "halt, release",
    "drain, release"
  })
  void taskWaitingForALostVolumeStartsAfterAPolicyChangeOrARelease(String loss, String remedy) {
    run(spec("db", "data", "prefers"));
    run(spec("db", "data", "requires"));
    String home = home("db");
    lose(loss, home);
    assertThat(sim.wanted("db")).anyMatch(task -> task.state() == TaskState.PENDING);
    assertThat(sim.swarm.volumes().explain("data").toString())
        .contains("tasks are waiting for this volume: db.1");

    switch (remedy) {
      case "policy" -> services.update("db", spec -> spec.withLabels(policy("prefers")));

      case "rollback" -> services.rollback("db");
      default -> volumes.release("data");
    }
    sim.pass(TO_BE_DOWN);

    assertThat(sim.running("db")).hasSize(1);
    assertThat(home("db")).isNotEqualTo(home);
  }

  @Test
  void aTaskThatWaitsForItsVolumeNamesTheRemedies() {
    run(spec("db", "data", "requires"));
    String home = home("db");
    lose("halt", home);

    assertThat(services.await("db", Duration.ofSeconds(5)).toString())
        .contains("volume data of db.1 is on node " + home, "release the volume", "=prefers");
  }

  @Test
  void aTaskThatWaitsForAnyNodeWaitsForItsHomeOnceThatIsRequired() {
    run(spec("db", "data", "prefers"));
    String home = home("db");
    List<String> others = Stream.of("w1", "w2", "w3").filter(node -> !node.equals(home)).toList();
    others.forEach(node -> lose("drain", node));
    lose("drain", home);

    change(spec("db", "data", "requires"));
    others.forEach(node -> sim.nodes().availability(node, Availability.ACTIVE));
    sim.pass(LONG);
    assertThat(sim.running("db")).isEmpty();
    sim.nodes().availability(home, Availability.ACTIVE);
    sim.pass(LONG);

    assertThat(home("db")).isEqualTo(home);
  }

  @ParameterizedTest(name = "{0}, {1}")
  @CsvSource({"prefers, halt", "prefers, drain", "prefers, slow drain"})
  void aCacheThatStartsWithoutItsDataIsRecordedInTheHistory(String policy, String loss) {
    run(spec("db", "data", policy));
    String home = home("db");
    long before = sim.swarm.view().revision();

    lose(loss, home);

    String left = "volume data stayed on node " + home;

    assertThat(sim.swarm.history().ofTask("db.1").toString()).containsOnlyOnce(left);
    assertThat(volumes.explain("data@" + home("db")).toString()).contains("in use by db.1");
    assertThat(sim.swarm.history().at(before).volumes())
        .singleElement()
        .matches(then -> then.hostname().equals(home) && then.claims().size() == 1);
    assertThat(services.await("db", LONG).isConverged()).isTrue();
  }

  @Test
  void aVolumeIsReleasedOnlyWhenNoTaskUsesIt() {
    run(spec("db", "data", "requires"));
    Volume data = volumes.get("data");

    assertThatThrownBy(() -> volumes.release("data"))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("in use by db.1 on node " + data.hostname());
    services.remove("db");
    sim.pass(LONG);
    assertThat(volumes.list()).containsExactly(data);
    sim.swarm.as("ann", () -> volumes.releaseAsync("data"));
    sim.pass(LONG);

    assertThat(volumes.list()).isEmpty();
    assertThatThrownBy(() -> volumes.release("data")).isInstanceOf(NotFoundException.class);
    List<HistoryEntry> history = sim.swarm.history().of(data.id());
    assertThat(history)
        .map(HistoryEntry::text)
        .containsExactly("was created and holds the data of db.1", "was released");
    assertThat(history.get(1).actor()).isEqualTo("ann");
  }

  @Test
  void aClusterMountIsRefusedWithTheRemedy(@TempDir Path folder) throws IOException {
    Mount mount =
        MountBuilder.builder().type(Mount.MountType.CLUSTER).source("c").target("/c").build();
    run(spec("db", "data", "prefers"));
    ServiceSpec fresh = mounting(ServiceSpec.of("new", "db"), mount);
    Path file =
        Files.writeString(
            folder.resolve("stack.yml"),
            """
            services:
              db:
                image: db
                volumes: [{type: cluster, source: c, target: /c}]
            """);

    for (Runnable entrance :
        List.<Runnable>of(
            () -> services.create(fresh),
            () -> services.apply(fresh),
            () -> services.plan(fresh),
            () -> services.update("db", spec -> mounting(spec, mount)),
            () -> sim.swarm.stacks().deploy("shop", file))) {
      assertThatThrownBy(entrance::run)
          .isInstanceOf(InvalidSpecException.class)
          .hasMessageContainingAll("cluster", "use a named volume");
    }
    assertThat(services.list()).hasSize(1);
  }
}
