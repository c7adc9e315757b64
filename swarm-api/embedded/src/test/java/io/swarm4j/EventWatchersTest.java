package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.event.SwarmEvent;
import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the events that a watcher receives, including a watcher that was written for an earlier
 * version.
 */
class EventWatchersTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final SimulatedSwarm sim = SimulatedSwarm.builder().seed(1).workers(1).start();
  private final Swarm swarm = sim.swarm();
  private final List<Object> changed = new ArrayList<>();

  @AfterEach
  void close() {
    sim.close();
  }

  private void note(SwarmEvent event) {
    if (event instanceof SwarmEvent.ObjectChanged change) {
      changed.add(change.after());
    }
  }

  @Test
  void usageAccountsAndReceiptsMakeNoEvents() throws Exception {
    try (AutoCloseable watch = swarm.watch(this::note)) {
      swarm.services().create(ServiceSpec.of("web", "web").withEnv(SimulatedImage.CPU, "1"));
      swarm.services().awaitConverged("web", TIMEOUT);
      sim.pass(TIMEOUT);
      swarm.services().scale("web", 0);
      swarm.transact("request-1", tx -> tx.apply(SecretSpec.of("key", "x")));
      sim.pass(TIMEOUT);
    }

    assertThat(swarm.view().objects())
        .hasAtLeastOneElementOfType(UsageAccount.class)
        .hasAtLeastOneElementOfType(StoredRecord.class);
    assertThat(changed).singleElement().isInstanceOf(Secret.class);
  }

  @Test
  void aWatcherThatThrowsStillGetsTheOtherEventsOfThatCommit() throws Exception {
    try (AutoCloseable watch =
        swarm.watch(event -> {
          note(event);
          throw new IllegalStateException("an unknown kind");
        })) {
      swarm.transact(
          "request-1",
          tx -> {
            tx.apply(SecretSpec.of("first", "x"));
            tx.apply(SecretSpec.of("second", "x"));
          });
      sim.pass(Duration.ofSeconds(1));
    }

    assertThat(changed).hasSize(2);
  }
}
