package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ServiceSpec;
import io.swarm4j.scheduler.Filter;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.store.View;
import io.swarm4j.time.VirtualTime;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Checks that all explanations for one view share one scheduler model. */
class ExplainingManyTest {
  private static final int SERVICES = 10;

  private final AtomicInteger loaded = new AtomicInteger();

  /** A filter that counts how many services the scheduler's models load. */
  private final Filter counting =
      new Filter() {
        @Override
        public String name() {
          return "counting";
        }

        @Override
        public boolean appliesTo(ServiceSpec spec) {
          loaded.incrementAndGet();
          return false;
        }
      };

  @Test
  void explainingAllServicesAndTasksLoadsEachServiceOnce() {
    VirtualTime time = new VirtualTime(1);
    try (Swarm swarm =
        Swarm.builder()
            .time(time)
            .network(false)
            .placement(PlacementOptions.builder().filter(counting).build())
            .runtime((node, _, loop) -> SimulatedRuntime.instant(loop, time.newChance()))
            .start()) {
      for (int i = 0; i < SERVICES; i++) {
        swarm.services().create(ServiceSpec.of("s" + i, "app").withConstraint("node.labels.a==b"));
      }
      time.settle();
      View view = swarm.view();
      loaded.set(0);

      assertThat(view.services())
          .allSatisfy(service ->
              assertThat(swarm.services().explain(service, view).toString())
                  .contains("node.labels.a"));
      assertThat(view.tasks()).noneMatch(task -> swarm.tasks().explain(task, view).isPlaceable());

      assertThat(loaded).hasValue(SERVICES);
    }
  }
}
