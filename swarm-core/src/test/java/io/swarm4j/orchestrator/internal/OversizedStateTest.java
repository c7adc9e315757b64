package io.swarm4j.orchestrator.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.internal.MemoryLog;
import io.swarm4j.time.VirtualTime;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests a leader whose heap is too small for the stored services. */
class OversizedStateTest {
  /** This heap has room for about 5,000 replicas, or for 15,000 without their history. */
  private static final Capacity SMALL = new Capacity(64L << 20, 0, false);

  private final VirtualTime time = new VirtualTime(1);
  private final TestManager manager =
      new TestManager(time, MemoryLog.single(), EndpointGate.OPEN, SMALL);

  private Service create(String name, ServiceMode mode) {
    CompletionStage<Service> created =
        manager.control.submit(tx ->
            tx.put(
                Service.create(
                    manager.control.ids().service(), ServiceSpec.of(name, "app").withMode(mode))));
    time.settle();
    return created.toCompletableFuture().join();
  }

  private int tasksOf(Service service) {
    return manager.store.view().tasksOf(service.id()).size();
  }

  @Test
  void onlyTheLargestServicesLoseTasksAndGetThemOnceTheStateFits() {
    Service huge = create("huge", new ServiceMode.Replicated(1_000_000));
    Service large = create("large", new ServiceMode.Replicated(6_000));
    Service small = create("small", new ServiceMode.Replicated(100));

    assertThat(tasksOf(small)).isEqualTo(100);
    assertThat(tasksOf(large)).isEqualTo(tasksOf(huge)).isBetween(2_000, 3_000);
    assertThat(SMALL.slotLimits(manager.store.view())).containsOnlyKeys(huge.id(), large.id());

    manager.control.submit(
        tx -> ServiceWrites.update(tx, tx.service(huge.id()), huge.spec().withReplicas(0)));
    time.settle();

    assertThat(tasksOf(huge)).isZero();
    assertThat(tasksOf(large)).isEqualTo(6_000);
  }

  @Test
  void aJobWithTooManyCompletionsBeginsToWork() {
    Service job = create("job", new ServiceMode.ReplicatedJob(2, 100_000_000));

    assertThat(tasksOf(job)).isEqualTo(2);
    assertThat(SMALL.slotLimits(manager.store.view()).get(job.id())).isBetween(10_000, 40_000);
  }
}
