package io.swarm4j.scheduler.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TopologyLimit;
import io.swarm4j.scheduler.Filter;
import io.swarm4j.scheduler.NodeUsage;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.time.Chance;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Checks that a change makes the scheduler retry exactly those waiting services that it affects.
 */
class ManyWaitingTest {
  private static final int SERVICES = 7;

  private final Set<String> asked = new HashSet<>();

  /** A filter that rejects and records the services whose names start with "waits". */
  private final Filter noting =
      new Filter() {
        @Override
        public String name() {
          return "noting";
        }

        @Override
        public boolean hasRoom(ServiceSpec spec, NodeUsage usage) {
          boolean waits = spec.name().startsWith("waits");
          if (waits) {
            asked.add(spec.name());
          }
          return !waits;
        }
      };

  @Test
  void newServiceWakesOnlyWaitingServicesWhoseRulesMentionIt() {
    World world = new World(PlacementOptions.builder().seed(1).filter(noting).build());
    world.nodes("a", "b", "c");
    world.run(Specs.plain("db"), 1);
    for (int i = 0; i < 5; i++) {
      world.run(
          Specs.plain("waits" + i)
              .withAffinity(Affinity.apart("db"))
              .withAffinity(Affinity.apart("other" + i))
              .withTopology(TopologyLimit.skew("node.labels.zone", 1)),
          1);
    }
    asked.clear();

    world.run(Specs.plain("waits-too").withAffinity(Affinity.apart("db")), 1);
    world.run(Specs.plain("web").withAffinity(Affinity.near("db")), 1);
    world.run(Specs.plain("other3"), 1);

    assertThat(asked).containsExactlyInAnyOrder("waits-too", "waits3");
  }

  @Test
  void noTaskWaitsThatANewLeaderWouldPlace() {
    for (int seed = 0; seed < 300; seed++) {
      Chance chance = Chance.seeded(seed);
      World world = new World();
      world.nodes("a", "b", "c");
      List<Service> services = new ArrayList<>();
      for (int step = 0; step < 30; step++) {
        if (services.size() < SERVICES && (services.isEmpty() || chance.nextInt(3) == 0)) {
          services.add(world.service(withRules("s" + services.size(), chance)));
        }
        change(world, services.get(chance.nextInt(services.size())), chance);

        PlacementEngine fresh = PlacementEngine.of(world.view, PlacementOptions.DEFAULT);
        for (Task task : world.view.tasks()) {
          if (task.state() == TaskState.PENDING) {
            assertThat(fresh.explain(task, world.view, world.now).isPlaceable())
                .as("seed %s, step %s", seed, step)
                .isFalse();
          }
        }
      }
    }
  }

  private static ServiceSpec withRules(String name, Chance chance) {
    ServiceSpec spec = Specs.plain(name);
    for (int other = 0; other < SERVICES; other++) {
      switch (chance.nextInt(8)) {
        case 0 -> spec = spec.withAffinity(Affinity.near("s" + other));
        case 1 -> spec = spec.withAffinity(Affinity.apart("s" + other));
        default -> {}
      }
    }
    return spec;
  }

  private static void change(World world, Service service, Chance chance) {
    List<Task> tasks = world.tasks(service);
    int kind = chance.nextInt(4);
    if (kind == 0 && !tasks.isEmpty()) {
      world.delete(tasks.get(chance.nextInt(tasks.size())));
    } else if (kind == 1) {
      String node = List.of("a", "b", "c").get(chance.nextInt(3));
      world.change(tx -> tx.put(world.pendingOn(service, node)));
    } else {
      world.change(tx -> tx.put(world.pending(service, 1 + chance.nextInt(1000))));
    }
  }

  @Test
  void explainingATaskThatHasEndedLeavesNoRuleBehind() {
    World world = new World();
    world.nodes("a");
    Service old = world.run(Specs.plain("db").withAffinity(Affinity.apart("web")), 1);
    Task ended = world.task(old);
    world.setState(ended, TaskState.SHUTDOWN);
    world.change(tx -> tx.put(tx.service(old.id()).withNewSpec(Specs.plain("db"), 10, Set.of())));
    world.scale(old, 2);

    world.explain(ended);

    assertThat(world.places(world.run(Specs.plain("web"), 1))).containsExactly("a");
  }
}
