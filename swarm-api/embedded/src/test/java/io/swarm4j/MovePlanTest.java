package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.swarm4j.LeavingTask.Stage;
import io.swarm4j.MovePlan.Move;
import io.swarm4j.MovePlan.ServiceMoves;
import io.swarm4j.ServicePlan.Action;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.FieldChange;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that a plan for a node change shows which tasks would move, and why the others would stay.
 */
class MovePlanTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final SimSwarm sim = SimSwarm.workers(2);
  private final Nodes nodes = sim.nodes();

  @AfterEach
  void close() {
    sim.close();
  }

  @Test
  void aDrainIsPlannedAsItThenHappens() {
    started(ServiceSpec.of("api", "api").withReplicas(3));
    started(ServiceSpec.of("web", "web").withReplicas(6));
    started(ServiceSpec.of("agent", "agent").withMode(new ServiceMode.Global()));
    long before = sim.swarm.view().revision();

    MovePlan plan = nodes.planDrain("w1", TIMEOUT);

    assertThat(sim.swarm.view().revision()).isEqualTo(before);
    assertThat(plan.changes())
        .containsExactlyInAnyOrder(
            new FieldChange("availability", "ACTIVE", "DRAIN"),
            new FieldChange("labels.swarm4j.drain.timeout", null, "300s"));
    assertThat(plan.services())
        .extracting(ServiceMoves::service, ServiceMoves::wanted, ServiceMoves::fewestRunning)
        .containsExactly(tuple("agent", 2, 2), tuple("api", 3, 2), tuple("web", 6, 5));
    assertThat(plan.services().get(0).steps())
        .singleElement()
        .matches(step -> step.action() == Action.STOP && step.hostname().equals("w1"));
    List<Move> moves = plan.services().get(2).moves();
    assertThat(moves).hasSize(2).allMatch(move -> move.from().equals("w1"));
    assertThat(plan.waiting()).isEmpty();
    assertThat(plan.remark()).isEmpty();

    nodes.apply(plan);
    assertThat(nodes.awaitDrained("w1", TIMEOUT)).isTrue();
    sim.converged("web");
    assertThat(sim.running("web")).hasSize(6).noneMatch(task -> sim.host(task).equals("w1"));
    assertThat(sim.running("web"))
        .filteredOn(task -> task.takeover() != null)
        .extracting(sim.swarm.view()::nameOf)
        .containsExactlyInAnyOrderElementsOf(moves.stream().map(Move::task).toList());
  }

  @Test
  void otherLabelsAreAChangeThatMovesTasksToo() {
    nodes.update("w1", spec -> spec.withLabels(Map.of("zone", "a")));
    nodes.update("w2", spec -> spec.withLabels(Map.of("zone", "a")));
    started(inZoneA(ServiceSpec.of("web", "web").withReplicas(4)));

    MovePlan away = nodes.plan("w1", spec -> spec.withLabels(Map.of()));
    assertThat(away.services())
        .singleElement()
        .satisfies(web -> {
          assertThat(web.moves()).hasSize(2).allMatch(move -> move.to().equals("w2"));
          assertThat(web.fewestRunning()).isEqualTo(3);
        });
    assertThat(away.waiting()).isEmpty();

    nodes.apply(away);
    sim.pass(Duration.ofSeconds(10));
    MovePlan last = nodes.plan("w2", spec -> spec.withLabels(Map.of()));
    assertThat(last.waiting())
        .hasSize(4)
        .allMatch(task -> task.stage() == Stage.WAITING)
        .anyMatch(task -> task.text().contains("no node satisfies the scheduling constraints"));
    assertThat(last.remark())
        .isEqualTo("4 tasks cannot leave and would be stopped after at least 10 min");
    assertThat(last.services().get(0).fewestRunning()).isZero();
  }

  @Test
  void aDrainWithoutAnyTimeLeavesNoTaskWaiting() {
    started(ServiceSpec.of("web", "web").withReplicas(6));

    MovePlan plan = nodes.planDrain("w1", Duration.ZERO);

    assertThat(plan.waiting()).isEmpty();
    assertThat(plan.remark()).isEmpty();
    assertThat(plan.services().get(0).fewestRunning()).isEqualTo(4);
  }

  @Test
  void aPlanIsOnlyAppliedToTheNodeThatItWasMadeFor() {
    MovePlan plan = nodes.planDrain("w1", TIMEOUT);
    nodes.update("w1", spec -> spec.withLabels(Map.of("zone", "a")));

    assertThatThrownBy(() -> nodes.apply(plan))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("out of sequence");
    assertThat(nodes.get("w1").spec().availability()).isEqualTo(Availability.ACTIVE);
    assertThatThrownBy(() -> nodes.planDrain("w1", Duration.ofSeconds(-1)))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("timeout");
  }

  @Test
  void aServiceThatMayMissNoTaskLetsTheDrainEndByItsTimeoutOnly() {
    started(
        ServiceSpec.of("web", "web")
            .withReplicas(3)
            .withLabels(Map.of("swarm4j.moves.max-missing", "0")));

    MovePlan plan = nodes.planDrain("w1", TIMEOUT);

    assertThat(plan.remark()).isEqualTo("one task cannot leave and would be stopped after 5 min");
    assertThat(plan.waiting())
        .singleElement()
        .satisfies(task ->
            assertThat(task.text())
                .isEqualTo(
                    "web does not allow any task to be missing"
                        + " (would help: label swarm4j.moves.max-missing=1)"));
    assertThat(plan.duration()).isBetween(TIMEOUT, TIMEOUT.plusSeconds(5));
    assertThat(plan.services().get(0).fewestRunning()).isEqualTo(2);
  }

  private void started(ServiceSpec spec) {
    sim.services().create(spec);
    sim.converged(spec.name());
    sim.pass(Duration.ofSeconds(1));
  }

  private static ServiceSpec inZoneA(ServiceSpec spec) {
    Placement zoneA = Placement.constrained("node.labels.zone == a");
    return spec.withTask(spec.task().withPlacement(zoneA));
  }
}
