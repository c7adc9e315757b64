package io.swarm4j.engine.internal.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks what the server sends to a page that polls for the state. */
@Timeout(60)
class FramesTest {
  private static final int TASKS = 1000;

  private Swarm swarm;
  private Loop loop;
  private Frames frames;

  @BeforeEach
  void start() {
    swarm = Swarm.builder().name("live").image("idle", task -> task.awaitStop()).start();
    swarm
        .services()
        .create(
            ServiceSpec.of("many", "idle").withReplicas(TASKS).withConstraint("node.role==none"));
    assertThat(
            swarm.await(
                view ->
                    view.tasks().stream()
                            .filter(task -> task.status().reason() instanceof Reason.NoSuitableNode)
                            .count()
                        == TASKS,
                Duration.ofSeconds(20)))
        .isTrue();
    loop = swarm.time().newLoop("frames");
    frames = new Frames(swarm, true, loop);
  }

  @AfterEach
  void stop() {
    loop.close();
    swarm.close();
  }

  private Reader ask(String frame) {
    Reader reader = new Reader();
    ((Response.Streamed) frames.since(frame).toCompletableFuture().join()).source().start(reader);
    return reader;
  }

  @Test
  void aPageThatDoesNotReadIsSentNothingMore() {
    Reader reader = ask("");
    assertThat(reader.lines).hasSize(2);

    assertThat(reader.readAll())
        .filteredOn(change -> change.get("kind").asText().equals("tasks"))
        .hasSize(TASKS);
  }

  @Test
  void aPageGetsOnlyTheChangesSinceItsFrame() {
    String first = ask("").frame();

    swarm.services().scale("many", TASKS - 1);
    assertThat(swarm.await(view -> view.tasks().size() == TASKS - 1, Duration.ofSeconds(20)))
        .isTrue();

    Reader reader = ask(first);
    while (reader.frame().equals(first)) { // The server reuses a frame for a short time.
      reader = ask(first);
    }
    assertThat(reader.lines.getFirst().get("whole").asBoolean()).isFalse();
    assertThat(reader.readAll())
        .extracting(change -> change.get("kind").asText() + " " + change.get("now").isNull())
        .containsExactly("services false", "tasks true");
  }

  @Test
  void aPageWithAnUnknownFrameGetsTheWholeState() {
    assertThat(ask("of another manager").lines.getFirst().get("whole").asBoolean()).isTrue();
  }

  /** A slow client that accepts one write at a time. */
  private static final class Reader implements Sink {
    private final List<JsonNode> lines = new ArrayList<>();
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private boolean ended;

    String frame() {
      return lines.getFirst().get("frame").asText();
    }

    List<JsonNode> readAll() {
      while (!ended) {
        waiting.removeFirst().run();
      }
      List<JsonNode> changes = new ArrayList<>();
      lines.forEach(line -> line.path("changes").forEach(changes::add));
      return changes;
    }

    @Override
    public boolean write(byte[] bytes) {
      lines.add(Json.object(bytes));
      return false;
    }

    @Override
    public void whenReady(Runnable action) {
      waiting.add(action);
    }

    @Override
    public void end() {
      ended = true;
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
    public void endAfter(Duration time) {}

    @Override
    public void abort() {}

    @Override
    public void whenEnded(Runnable action) {}
  }
}
