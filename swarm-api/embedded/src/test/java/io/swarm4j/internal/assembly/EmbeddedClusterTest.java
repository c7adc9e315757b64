package io.swarm4j.internal.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.NodeOptions;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests an embedded swarm while it has no leader. */
class EmbeddedClusterTest {
  private final VirtualTime time = new VirtualTime(1);
  private final EmbeddedCluster engine =
      EmbeddedCluster.start(
          SwarmOptions.named("gap", time)
              .nodes(
                  List.of(
                      NodeOptions.manager("m1"),
                      NodeOptions.manager("m2"),
                      NodeOptions.manager("m3")))
              .runtime((node, same, loop) -> SimulatedRuntime.instant(loop, time.newChance()))
              .build());

  @AfterEach
  void close() {
    engine.host().close();
  }

  private static Service service(String name) {
    return Service.create(new ServiceId(1, name.hashCode()), ServiceSpec.of(name, "none"));
  }

  /** Stops the leader, and runs the work before the next leader is elected. */
  private void betweenLeaders(Runnable work) {
    Store store = engine.manager().store();
    store.onLeadership(
        new Store.Leadership() {
          @Override
          public void gained() {
            // A closed store never becomes the leader again.
          }

          @Override
          public void lost() {
            work.run();
          }
        });
    store.close();
    time.advance(Duration.ofSeconds(1));
  }

  @Test
  void aRequestWaitsForTheNextLeader() {
    CompletableFuture<Service> made = new CompletableFuture<>();

    betweenLeaders(() ->
        engine
            .submit(tx -> tx.put(service("web")))
            .whenComplete((stored, refused) -> made.complete(stored)));

    assertThat(made).isCompletedWithValueMatching(web -> web != null && web.name().equals("web"));
  }

  @Test
  void confirmedWriteIsReadableWhileThereIsNoLeader() {
    betweenLeaders(() -> {}); // This stops the first manager, so its replica becomes stale.
    engine.host().join(engine.submit(tx -> tx.put(service("web"))));
    CompletableFuture<Service> read = new CompletableFuture<>();

    betweenLeaders(() -> read.complete(engine.known().serviceNamed("web")));

    assertThat(read).isCompletedWithValueMatching(web -> web != null);
  }
}
