package io.swarm4j.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.engine.http.Sink;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that the server buffers nothing for a browser that stops reading, and that the browser
 * misses no change once it resumes.
 */
@Timeout(60)
class LiveStateTest {
  private static final int TASKS = 1000;

  private final Reader reader = new Reader();
  private Swarm swarm;

  @BeforeEach
  void start() {
    swarm = Swarm.builder().name("live").image("idle", task -> task.awaitStop()).start();
    ServiceSpec many = ServiceSpec.of("many", "idle").withReplicas(TASKS);
    swarm
        .services()
        .create(many.withTask(many.task().withPlacement(Placement.constrained("node.role==none"))));
    assertThat(swarm.await(view -> view.tasks().size() == TASKS, Duration.ofSeconds(20))).isTrue();
  }

  @AfterEach
  void stop() {
    swarm.close();
  }

  @Test
  void aPageThatDoesNotReadIsSentNothingMore() throws InterruptedException {
    LiveState.start(swarm, reader, true);
    String first = reader.take();
    assertThat(first).startsWith("event: snapshot\ndata: {").endsWith("\"more\":true}\n\n");
    assertThat(reader.pieces).isEmpty();

    StringBuilder all = new StringBuilder(first);
    for (String piece = first; !piece.startsWith("event: complete\n"); ) {
      reader.ready();
      piece = reader.take();
      all.append(piece);
    }
    assertThat(all.toString().split("\"name\":\"many\\.", -1)).hasSize(TASKS + 1);

    reader.ready();
    swarm.services().create(ServiceSpec.of("later", "idle"));
    assertThat(reader.take()).startsWith("event: changes\ndata: [").endsWith("]\n\n");
    swarm.services().remove("later");
    reader.ready();
    String rest = reader.take();
    // The missed changes must include the removal of the service.
    while (!rest.contains("\"now\":null")) {
      reader.ready();
      rest = reader.take();
    }
  }

  /** A slow client that accepts one write at a time. */
  private static final class Reader implements Sink {
    private final BlockingQueue<String> pieces = new LinkedBlockingQueue<>();
    private final BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();

    String take() throws InterruptedException {
      String piece = pieces.poll(20, TimeUnit.SECONDS);
      assertThat(piece).isNotNull();
      return piece;
    }

    /** Waits until the server is waiting for this client, and then lets the server write again. */
    void ready() throws InterruptedException {
      Runnable next = waiting.poll(20, TimeUnit.SECONDS);
      assertThat(next).isNotNull();
      next.run();
    }

    @Override
    public boolean write(byte[] bytes) {
      pieces.add(new String(bytes, UTF_8));
      return false;
    }

    @Override
    public void whenReady(Runnable action) {
      waiting.add(action);
    }

    @Override
    public long pending() {
      return 0;
    }

    @Override
    public void awaitReady() {}

    @Override
    public void pauseReading() {}

    @Override
    public void resumeReading() {}

    @Override
    public void end() {}

    @Override
    public void endAfter(Duration time) {}

    @Override
    public void abort() {}

    @Override
    public void whenEnded(Runnable action) {}
  }
}
