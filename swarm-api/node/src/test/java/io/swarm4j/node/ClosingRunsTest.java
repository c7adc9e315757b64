package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.model.JobRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which runs the next start repeats after the close of each kind of swarm. */
@Tag("slow")
@Timeout(120)
class ClosingRunsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir Path data;

  private final List<String> attempts = new CopyOnWriteArrayList<>();
  private final CountDownLatch begun = new CountDownLatch(4);
  private final CountDownLatch closing = new CountDownLatch(1);
  private volatile boolean reopened;

  enum Kind {
    EMBEDDED,
    EMBEDDED_WITH_THREE_MANAGERS,
    NODE,
    NODE_WITH_FAILOVER_TIME
  }

  private record Open(Swarm swarm, Runnable closer) implements AutoCloseable {
    @Override
    public void close() {
      closer.run();
    }
  }

  private Workers workers() {
    return Workers.builder()
        .singleton(
            "sentinel",
            lease -> {
              begun.countDown();
              lease.awaitEnd();
              closing.countDown();
            })
        .job(
            "mail",
            List.of("name"),
            call -> {
              attempts.add(call.parameter("name"));
              begun.countDown();
              if (!reopened && call.parameter("name").equals("gives up")) {
                call.awaitEnd();
              }
              closing.await();
              return "sent";
            })
        .customize(
            "mail",
            spec ->
                spec.withJob(spec.effectiveJob().withConcurrentRuns(3))
                    .withStopGrace(Duration.ofSeconds(2)))
        .build();
  }

  private Open open(Kind kind) {
    if (kind == Kind.EMBEDDED || kind == Kind.EMBEDDED_WITH_THREE_MANAGERS) {
      Swarm swarm =
          Swarm.builder()
              .network(false)
              .managers(kind == Kind.EMBEDDED ? 1 : 3)
              .dataDirectory(data)
              .declare(workers())
              .start();
      return new Open(swarm, swarm::close);
    }
    SwarmNodeBuilder builder = SwarmNode.builder(data).listen("127.0.0.1:0").declare(workers());
    SwarmNode node =
        (kind == Kind.NODE ? builder : builder.failover(Duration.ofSeconds(20))).start();
    if (!reopened) {
      node.init();
    }
    return new Open(node.swarm(), node::close);
  }

  @ParameterizedTest
  @EnumSource
  void onlyARunThatGaveUpIsRepeatedAndNoFurtherRunStarts(Kind kind) throws Exception {
    int ordinary;
    try (Open first = open(kind)) {
      Swarm swarm = first.swarm();
      assertThat(swarm.await(view -> view.serviceNamed("mail") != null, LIMIT)).isTrue();
      ordinary = swarm.jobs().run("mail", Map.of("name", "ordinary")).iteration();
      for (String name : List.of("enqueued", "gives up", "waiting")) {
        swarm.jobs().enqueue("mail", Map.of("name", name));
      }
      begun.await();
    }
    assertThat(attempts).containsExactlyInAnyOrder("ordinary", "enqueued", "gives up");

    reopened = true;
    attempts.clear();
    try (Open second = open(kind)) {
      Swarm swarm = second.swarm();
      assertThat(swarm.jobs().await("mail", ordinary, LIMIT).state())
          .isEqualTo(JobRun.State.COMPLETED);
      assertThat(swarm.jobs().result("mail", ordinary)).contains("sent");
      assertThat(swarm.await(view -> swarm.jobs().queues().isEmpty(), LIMIT)).isTrue();
      assertThat(swarm.services().awaitConverged("sentinel", LIMIT)).isNotNull();
    }
    assertThat(attempts).containsExactlyInAnyOrder("gives up", "waiting");
  }
}
