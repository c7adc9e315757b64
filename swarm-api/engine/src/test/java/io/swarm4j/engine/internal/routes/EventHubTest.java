package io.swarm4j.engine.internal.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.model.ServiceSpec;
import java.lang.reflect.Proxy;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class EventHubTest {

  /**
   * Returns a sink that never stalls, and records the names of the methods that are called on it.
   */
  private static Sink noting(BlockingQueue<String> calls) {
    return (Sink)
        Proxy.newProxyInstance(
            Sink.class.getClassLoader(),
            new Class<?>[] {Sink.class},
            (proxy, method, args) -> calls.add(method.getName()));
  }

  @Test
  void gapAbortsOpenStreamsAndNewStreamsReceiveEvents() throws Exception {
    BlockingQueue<String> before = new LinkedBlockingQueue<>();
    BlockingQueue<String> after = new LinkedBlockingQueue<>();
    try (Swarm swarm = Swarm.builder().network(false).start();
        EventHub hub = new EventHub(swarm)) {
      hub.listen(event -> true, null, noting(before));

      hub.lost(swarm.view().revision());

      assertThat(before).contains("abort");
      hub.listen(event -> true, null, noting(after));
      after.remove("whenEnded");
      swarm.services().create(ServiceSpec.of("web", "app").withReplicas(0));
      assertThat(after.take()).isEqualTo("write");
    }
  }
}
