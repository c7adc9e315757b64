package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.swarm4j.agent.ExecStreams;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Id;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** A name such as {@code db} must never select another object by the beginning of its id. */
class ShortPrefixTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final SimulatedSwarm simulation = SimulatedSwarm.builder().seed(1).start();
  private final Swarm swarm = simulation.swarm();
  private final List<DynamicTest> rows = new ArrayList<>();

  @AfterEach
  void close() {
    simulation.close();
  }

  /** Adds a row for each change, and checks that a read still accepts the short prefix. */
  private void rows(
      String kind,
      Id id,
      Function<String, StoreObject> read,
      Map<String, Consumer<String>> changes) {
    String prefix = id.toString().substring(0, 3);
    assertThat(read.apply(prefix).id()).isEqualTo(id);
    new TreeMap<>(changes)
        .forEach((name, change) ->
            rows.add(
                dynamicTest(
                    kind + "." + name,
                    () ->
                        assertThatThrownBy(() -> change.accept(prefix))
                            .isInstanceOf(NotFoundException.class))));
  }

  @TestFactory
  Stream<DynamicTest> noChangeTakesFewerThanFourCharactersForAnId() {
    Services services = swarm.services();
    Service web = services.create(ServiceSpec.of("web", "web").withVolume("data", "/data"));
    services.awaitConverged("web", LIMIT);
    Service job = services.create(ServiceSpec.of("report", "report").withSchedule("0 0 1 1 *"));
    Tasks tasks = swarm.tasks();
    Nodes nodes = swarm.nodes();
    Node node = nodes.list().get(0);
    Networks networks = swarm.networks();
    rows(
        "services",
        web.id(),
        services::get,
        Map.of(
            "update", key -> services.update(key, spec -> spec),
            "updateVersion", key -> services.update(key, web.meta().version(), web.spec()),
            "scale", key -> services.scale(key, 0),
            "rollback", services::rollback,
            "rollbackVersion", key -> services.rollback(key, 1),
            "rollbackTo", key -> services.rollbackTo(key, 1),
            "promote", services::promote,
            "abort", services::abort,
            "remove", services::remove));
    rows(
        "jobs",
        job.id(),
        services::get,
        Map.of(
            "run", key -> swarm.jobs().run(key, Map.of()),
            "enqueue", key -> swarm.jobs().enqueue(key, Map.of()),
            "cancel", key -> swarm.jobs().cancel(key, 1)));
    rows(
        "tasks",
        tasks.get("web.1").id(),
        tasks::get,
        Map.of(
            "stop", key -> tasks.stop(key, LIMIT),
            "kill", tasks::kill,
            "signal", key -> tasks.signal(key, "HUP"),
            "exec", key -> tasks.exec(key, List.of("true"), LIMIT),
            "attach", key -> tasks.attach(key, "ann", true, ExecStreams.none())));
    rows(
        "nodes",
        node.id(),
        nodes::get,
        Map.of(
            "update", key -> nodes.update(key, spec -> spec),
            "updateVersion", key -> nodes.update(key, node.meta().version(), node.spec()),
            "drain", key -> nodes.drain(key, LIMIT),
            "remove", key -> nodes.remove(key, true),
            "accept", key -> swarm.volumes().accept("data", key)));
    rows(
        "networks",
        networks.create(NetworkSpec.overlay("back")).id(),
        networks::get,
        Map.of(
            "remove",
            networks::remove,
            "addPool",
            key -> networks.addPool(key, NetworkSpec.IpPool.of("10.99.0.0/24"))));
    rows(
        "secrets",
        swarm.secrets().create(SecretSpec.of("key", "a")).id(),
        swarm.secrets()::get,
        Map.of(
            "remove",
            swarm.secrets()::remove,
            "updateLabels",
            key -> swarm.secrets().updateLabels(key, 1, Map.of())));
    rows(
        "configs",
        swarm.configs().create(ConfigSpec.of("settings", "a")).id(),
        swarm.configs()::get,
        Map.of(
            "remove",
            swarm.configs()::remove,
            "updateLabels",
            key -> swarm.configs().updateLabels(key, 1, Map.of())));
    rows(
        "volumes",
        swarm.volumes().get("data").id(),
        swarm.volumes()::get,
        Map.of("release", swarm.volumes()::release, "delete", swarm.volumes()::delete));
    return rows.stream();
  }

  @Test
  void fourCharactersOfAnIdAndAShortNameSelectAnObject() {
    Service web = swarm.services().create(ServiceSpec.of("web", "web"));
    swarm.services().create(ServiceSpec.of("db", "db"));

    swarm.services().remove(web.id().toString().substring(0, 4));
    swarm.services().remove("db");

    assertThat(swarm.services().list()).isEmpty();
  }
}
