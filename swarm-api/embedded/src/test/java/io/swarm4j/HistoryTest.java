package io.swarm4j;

import static io.swarm4j.SimSwarm.LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.FieldChange;
import io.swarm4j.model.Id;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.StoredHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HistoryTest {
  private final SimSwarm sim = SimSwarm.workers(2);
  private final History history = sim.swarm.history();

  @AfterEach
  void close() {
    sim.close();
  }

  @Test
  void taskMoveIsRecordedWithItsCause() {
    sim.services().create(ServiceSpec.of("web", "nginx").withReplicas(3));
    sim.converged("web");
    sim.nodes().update("w1", spec -> spec.withAvailability(Availability.DRAIN));
    sim.converged("web");

    assertThat(history.ofTask("web.1"))
        .last()
        .hasToString("web.1 moved from w1 to m1, because node w1 is drained");
    assertThat(history.ofNode("w1"))
        .extracting(HistoryEntry::toString)
        .containsExactly("w1 joined", "w1 is ready", "w1 is drained");
  }

  @Test
  void replacementOfALostTaskIsRecordedWithItsCause() {
    sim.services().create(ServiceSpec.of("web", "nginx").withConstraint("node.role==worker"));
    sim.converged("web");
    String lost = sim.host(sim.running("web").get(0));
    sim.nodes().halt(lost);
    sim.pass(LONG);

    String why = ", because node " + lost + " is down: heartbeat failure";
    String other = lost.equals("w1") ? "w2" : "w1";
    assertThat(history.ofTask("web.1"))
        .extracting(HistoryEntry::toString)
        .contains("web.1 is being replaced" + why, "web.1 was assigned to " + other + why)
        .endsWith("web.1 is running");
    assertThat(history.ofNode(lost))
        .last()
        .hasToString(lost + " is down, because its heartbeats have stopped");
  }

  @Test
  void viewAtAPastRevisionEqualsTheStateOfThatTime() {
    sim.services().create(ServiceSpec.of("web", "nginx").withReplicas(3));
    sim.services().create(ServiceSpec.of("db", "postgres"));
    sim.converged("web");
    sim.converged("db");
    View then = sim.swarm.view();
    sim.nodes().update("w1", spec -> spec.withAvailability(Availability.DRAIN));
    sim.services().update("web", spec -> spec.withImage("nginx:2").withReplicas(1));
    sim.services().remove("db");
    sim.converged("web");

    View past = history.at(then.revision());
    assertThat(past.revision()).isEqualTo(then.revision());
    assertSame(past.tasks(), then.tasks());
    assertSame(past.services(), then.services());
    assertSame(past.nodes(), then.nodes());
    assertThatThrownBy(() -> history.at(then.revision() + 1000))
        .isInstanceOf(NotFoundException.class)
        .hasMessageContaining("the history knows the revisions from 1 to ");
  }

  @Test
  void everyPastStateCanBeReconstructedAfterManyUpdates() {
    specify(
        // A small budget makes the history compact itself sooner.
        spec -> spec.withHistoryBytes(100_000));
    sim.services().create(ServiceSpec.of("web", "nginx").withReplicas(6));
    sim.services().create(ServiceSpec.of("agent", "sim").withMode(new ServiceMode.Global()));
    List<View> states = new ArrayList<>();
    for (int version = 1; version <= 6; version++) {
      String image = "nginx:" + version;
      sim.services().update("web", spec -> spec.withImage(image));
      sim.services().update("agent", spec -> spec.withImage(image));
      Availability next = version % 4 == 1 ? Availability.DRAIN : Availability.ACTIVE;
      sim.nodes().update("w1", spec -> spec.withAvailability(next));
      sim.converged("web");
      states.add(sim.swarm.view());
    }

    for (View then : states) {
      View past = history.at(then.revision());
      assertSame(past.tasks(), then.tasks());
      assertSame(past.nodes(), then.nodes());
      assertSame(past.services(), then.services());
    }
  }

  @Test
  void historyNamesTheUserInARequestAndInItsConsequences() {
    sim.swarm.as("ann", () -> sim.services().create(ServiceSpec.of("web", "nginx")));
    sim.converged("web");
    String node = sim.host(sim.running("web").get(0));
    sim.swarm.as(
        "bob", () -> sim.nodes().update(node, spec -> spec.withAvailability(Availability.DRAIN)));
    sim.converged("web");

    assertThat(history.ofService("web")).extracting(HistoryEntry::actor).containsExactly("ann");
    assertThat(history.ofNode(node)).last().extracting(HistoryEntry::actor).isEqualTo("bob");
    assertThat(history.ofTask("web.1"))
        .last()
        .extracting(HistoryEntry::cause)
        .isEqualTo("node " + node + " is drained by bob");
    assertThatThrownBy(() -> sim.swarm.as("a\nb", () -> 1))
        .isInstanceOf(InvalidSpecException.class);
  }

  @Test
  void historyFilteredByObjectOrTimeAgreesWithTheFullHistory() {
    sim.services().create(ServiceSpec.of("web", "nginx").withReplicas(3));
    sim.converged("web");
    sim.swarm.as("bob", () -> sim.nodes().drain("w1", LONG));
    sim.pass(Duration.ofSeconds(1));
    Instant drained = sim.time.now();
    sim.services().remove("web");
    sim.pass(LONG);

    List<HistoryEntry> whole = history.during(Instant.MIN, Instant.MAX);
    assertThat(whole).extracting(HistoryEntry::cause).contains("node w1 is drained by bob");
    for (Id id : whole.stream().map(HistoryEntry::id).collect(Collectors.toSet())) {
      assertThat(history.of(id))
          .containsExactlyElementsOf(whole.stream().filter(at -> at.id().equals(id)).toList());
    }
    for (Instant begin : whole.stream().map(HistoryEntry::at).collect(Collectors.toSet())) {
      assertThat(history.during(begin, drained))
          .containsExactlyElementsOf(
              whole.stream()
                  .filter(entry -> entry.at().isAfter(begin) && !entry.at().isAfter(drained))
                  .toList());
    }
  }

  @Test
  void twoMomentsAreCompared() {
    sim.services().create(ServiceSpec.of("web", "nginx").withReplicas(3));
    sim.converged("web");
    long then = sim.swarm.view().revision();
    sim.nodes().update("w1", spec -> spec.withAvailability(Availability.DRAIN));
    sim.services().scale("web", 2);
    sim.services().create(ServiceSpec.of("db", "postgres"));
    sim.converged("web");
    long now = sim.swarm.view().revision();

    assertThat(history.between(then, now))
        .extracting(HistoryDifference::toString)
        .contains(
            "db is new",
            "web: replicas: 3 -> 2",
            "w1: availability: ACTIVE -> DRAIN",
            "web.1: node: w1 -> m1");
    assertThat(history.between(now, then))
        .extracting(HistoryDifference::toString)
        .contains("db is gone");
    assertThat(history.between(now, now)).isEmpty();
  }

  @Test
  void historyHidesVariableValuesAndRegistryLogins() {
    sim.services()
        .create(
            ServiceSpec.of("web", "nginx")
                .withEnv("KEY", "one")
                .withEnv("A", "x")
                .withRegistryLogin(Payload.of("login")));
    long before = sim.swarm.view().revision();
    sim.services().update("web", spec -> spec.withEnv("KEY", "two"));
    sim.converged("web");

    assertThat(history.ofService("web").get(1).changes())
        .containsExactly(new FieldChange("task.container.env.KEY", "(hidden)", "(hidden)"));
    sim.services().remove("web");
    sim.pass(LONG);
    assertThat(sim.swarm.view().services()).isEmpty();
    assertThat(history.ofService("web").get(1).changes())
        .containsExactly(new FieldChange("task.container.env.KEY", "(hidden)", "(hidden)"));
    assertThat(history.at(before).services())
        .singleElement()
        .extracting(service -> service.spec().task().container().env().toString())
        .asString()
        .doesNotContain("one", "two");
    assertThat(StoredHistory.parts(sim.swarm.view()))
        .extracting(part -> new String(part, ISO_8859_1))
        .isNotEmpty()
        .noneMatch(part -> part.contains("login"));
  }

  @Test
  void theHistoryIsBoundedInTimeAndSize() {
    sim.services().create(ServiceSpec.of("web", "nginx").withReplicas(100));
    sim.converged("web");
    sim.services().remove("web");
    sim.pass(LONG);
    long bytes = 0;
    for (byte[] part : StoredHistory.parts(sim.swarm.view())) {
      bytes += part.length;
    }
    assertThat(bytes / 100).as("bytes for the life of a task").isBetween(1L, 1_000L);

    specify(spec -> spec.withHistoryBytes(10_000));
    for (int i = 0; i < 3; i++) {
      sim.services().create(ServiceSpec.of("web" + i, "nginx").withReplicas(200));
      sim.converged("web" + i);
    }
    assertThat(StoredHistory.bytes(sim.swarm.view())).isLessThanOrEqualTo(10_000);
    assertThat(history.firstRevision()).isGreaterThan(10);
    assertThat(history.at(history.firstRevision()).revision()).isEqualTo(history.firstRevision());
    assertThatThrownBy(() -> history.at(3)).isInstanceOf(NotFoundException.class);

    specify(spec -> spec.withHistoryAge(Duration.ZERO));
    assertThat(history.during(Instant.MIN, Instant.MAX)).isEmpty();
    assertThat(history.ofService("web1")).isEmpty();
    assertThat(history.ofTask("web1.1")).isEmpty();
    assertThat(history.ofNode("w1")).isEmpty();
    assertThatThrownBy(() -> history.ofNode("w9")).isInstanceOf(NotFoundException.class);
  }

  private void specify(UnaryOperator<ClusterSpec> change) {
    Cluster cluster = sim.swarm.view().cluster();
    sim.swarm.update(cluster.meta().version(), change.apply(cluster.spec()));
  }

  private static <T extends StoreObject> void assertSame(List<T> past, List<T> then) {
    assertThat(past)
        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("meta", "status.container")
        .containsExactlyElementsOf(then);
  }
}
