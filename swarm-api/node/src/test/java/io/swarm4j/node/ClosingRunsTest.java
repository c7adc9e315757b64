package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Call;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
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
    return open(kind, workers(), task -> {});
  }

  private Open open(Kind kind, Workers workers, JvmImage plain) {
    if (kind == Kind.EMBEDDED || kind == Kind.EMBEDDED_WITH_THREE_MANAGERS) {
      Swarm swarm =
          Swarm.builder()
              .network(false)
              .managers(kind == Kind.EMBEDDED ? 1 : 3)
              .dataDirectory(data)
              .declare(workers)
              .image("plain", plain)
              .start();
      return new Open(swarm, swarm::close);
    }
    SwarmNodeBuilder builder =
        SwarmNode.builder(data)
            .listen("127.0.0.1:0")
            .declare(workers)
            .images(JvmImages.builder().image("plain", plain).build());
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

  /** The ways in which a declared worker can notice its stop, and then give up. */
  private static final Map<String, Workers.Code<Call>> WAYS =
      Map.of(
          "is-held", call -> pollUntil(() -> !call.isHeld()),
          "await-end", Call::awaitEnd,
          "stopping", call -> pollUntil(call.task()::stopping),
          "await-stop", call -> call.task().awaitStop(),
          "interrupt", call -> new CountDownLatch(1).await(),
          "exception",
              call -> {
                call.awaitEnd();
                throw new IllegalStateException("a resource was closed");
              });

  private static void pollUntil(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      LockSupport.parkNanos(1_000_000);
    }
  }

  /**
   * Tests all ways at once, for started, enqueued and scheduled workers, and for plain Java jobs.
   */
  @ParameterizedTest
  @EnumSource
  void everyWayToNoticeAStopRepeatsTheRun(Kind kind) throws Exception {
    Set<String> expected = new TreeSet<>(Set.of("plain-stopping", "plain-await-stop"));
    Set<String> finished = ConcurrentHashMap.newKeySet();
    Semaphore working = new Semaphore(0);
    Workers.Builder builder = Workers.builder();
    RestartPolicy once = RestartPolicy.DEFAULT.withCondition(RestartPolicy.RestartCondition.NONE);
    WAYS.forEach((way, notice) -> {
      for (String start : List.of("started", "enqueued", "scheduled")) {
        String name = start + "-" + way;
        Workers.Code<Call> code =
            call -> {
              if (reopened) {
                finished.add(name);
              } else {
                working.release();
                notice.run(call);
              }
            };
        if (start.equals("scheduled")) {
          builder.scheduled(name, "0 0 29 2 *", code);
        } else {
          builder.job(
              name,
              List.of(),
              call -> {
                code.run(call);
                return "done";
              });
        }
        builder.customize(
            name, spec -> spec.withStopGrace(Duration.ofMillis(500)).withRestart(once));
        expected.add(name);
      }
    });
    JvmImage plain =
        task -> {
          String name = task.name().replaceFirst("\\..*", "");
          if (reopened) {
            finished.add(name);
            return;
          }
          working.release();
          if (name.equals("plain-stopping")) {
            pollUntil(task::stopping);
          } else {
            task.awaitStop();
          }
          if (name.equals("plain-result")) {
            task.result("finished after all");
          }
        };
    Workers workers = builder.build();
    List<String> all = Stream.concat(expected.stream(), Stream.of("plain-result")).toList();

    try (Open first = open(kind, workers, plain)) {
      Swarm swarm = first.swarm();
      for (String name : all) {
        if (name.startsWith("plain")) {
          swarm
              .services()
              .create(
                  ServiceSpec.of(name, "plain")
                      .withMode(new ServiceMode.ReplicatedJob(1, 1))
                      .withRestart(once)
                      .withStopGrace(Duration.ofMillis(500)));
          continue;
        }
        assertThat(swarm.await(view -> view.serviceNamed(name) != null, LIMIT)).isTrue();
        if (name.startsWith("enqueued")) {
          swarm.jobs().enqueue(name, Map.of());
        } else {
          swarm.jobs().run(name, Map.of());
        }
      }
      working.acquire(all.size());
    }

    reopened = true;
    try (Open second = open(kind, workers, plain)) {
      Swarm swarm = second.swarm();
      for (String name : all) {
        assertThat(
                swarm.await(
                    view -> swarm.jobs().runs(name).get(0).state() == JobRun.State.COMPLETED,
                    LIMIT))
            .as(name)
            .isTrue();
      }
    }
    assertThat(finished).containsExactlyInAnyOrderElementsOf(expected);
  }

  @ParameterizedTest
  @EnumSource
  void runThatTheCloseMakesFailIsRepeated(Kind kind) throws Exception {
    CompletableFuture<Swarm> opened = new CompletableFuture<>();
    CountDownLatch called = new CountDownLatch(1);
    Workers workers =
        Workers.builder()
            .job(
                "outer",
                List.of(),
                call -> reopened ? "done" : opened.get().jobs().call("inner", Map.of(), LIMIT))
            .job(
                "inner",
                List.of(),
                call -> {
                  called.countDown();
                  if (!reopened) {
                    call.awaitEnd();
                  }
                  return "";
                })
            .customize("inner", spec -> spec.withStopGrace(Duration.ofMillis(500)))
            .build();
    int run;
    try (Open first = open(kind, workers, task -> {})) {
      opened.complete(first.swarm());
      assertThat(first.swarm().await(view -> view.services().size() == 2, LIMIT)).isTrue();
      run = first.swarm().jobs().run("outer", Map.of()).iteration();
      called.await();
    }

    reopened = true;
    try (Open second = open(kind, workers, task -> {})) {
      assertThat(second.swarm().jobs().await("outer", run, LIMIT).state())
          .isEqualTo(JobRun.State.COMPLETED);
    }
  }
}
