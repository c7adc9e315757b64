package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FaultNamesTest {
  private static SimulatedSwarm start(String... stacks) {
    SimulatedSwarm sim = SimulatedSwarm.builder().workers(1).seed(1).start();
    for (String stack : stacks) {
      sim.swarm()
          .stacks()
          .deploy(
              ComposeFile.read("c.yml", "services: {db: {image: db}}", ComposeOptions.of(stack)));
      sim.awaitConverged(stack + "_db");
    }
    return sim;
  }

  @ParameterizedTest
  @ValueSource(strings = {"shop_db", "db", "service:db", "db.1", "shop_db.1"})
  void aCrashFindsItsTaskByEachNameThatARealFaultAccepts(String name) {
    SimulatedSwarm sim = start("shop");
    TaskId before = sim.running("shop_db").get(0).id();

    sim.faults().now(InjectedFault.crash(name, 1));
    sim.pass(Duration.ofMinutes(1));

    assertThat(sim.running("shop_db").get(0).id()).isNotEqualTo(before);
    assertThatCode(sim::close).doesNotThrowAnyException();
  }

  @Test
  void closingFailsWithEachNameThatHasNeverMatched() {
    SimulatedSwarm sim = start("shop", "bank");
    sim.faults().now(InjectedFault.crash("late", 1));
    sim.swarm().services().create(ServiceSpec.of("late", "late"));

    sim.faults()
        .now(InjectedFault.crash("late", 1))
        .now(InjectedFault.powerOff("node:w1"))
        .now(InjectedFault.powerOff("w9"))
        .now(InjectedFault.kill("w9"))
        .now(InjectedFault.partition(List.of("m1"), List.of("m7")))
        .now(InjectedFault.unhealthy("db"))
        .now(InjectedFault.crash("shop_db.2", 1));

    assertThat(sim.cluster().running()).doesNotContain("w1");
    assertThat(assertThrows(NotFoundException.class, sim::close).getMessage().split("Also, ", -1))
        .satisfiesExactly(
            line -> assertThat(line).contains("'m7'"),
                line -> assertThat(line).contains("'w9'", "w1]"),
            line -> assertThat(line).contains("'db'", "ambiguous", "[bank_db, shop_db]"),
                line -> assertThat(line).contains("'shop_db.2'"));
  }
}
