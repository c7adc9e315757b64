package io.swarm4j;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.internal.dataplane.LoopbackLease;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.testing.LiveFolder;
import io.swarm4j.testing.Surroundings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ClosingTest {
  private final Set<String> alive = ConcurrentHashMap.newKeySet();
  private final AtomicInteger saved = new AtomicInteger();

  /** A task that needs a moment to save its data when it is stopped. */
  private final JvmImage careful =
      task -> {
        alive.add(task.id().toString());
        task.onStop(saved::incrementAndGet);
        task.awaitStop();
        new CountDownLatch(1).await(50, TimeUnit.MILLISECONDS);
        saved.incrementAndGet();
        alive.remove(task.id().toString());
      };

  private Swarm.Builder swarm(String name) {
    return Swarm.builder().name(name).image("careful", careful);
  }

  private Swarm running(Swarm swarm, int replicas) {
    swarm.services().create(ServiceSpec.of("db", "careful").withReplicas(replicas));
    assertThat(swarm.services().await("db", ofSeconds(30), ofMillis(0)).isConverged()).isTrue();
    return swarm;
  }

  private static boolean hasThreads(String name) {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().startsWith("swarm-" + name + "-"));
  }

  @Test
  void closingStopsTasksGracefullyAndLeavesNoThreads() {
    running(swarm("polite").workers(1).start(), 3).close();

    assertThat(saved).hasValue(6);
    assertThat(hasThreads("polite")).isFalse();
  }

  @Test
  void noTaskTakesLongerThanTheCallerAllows() throws Exception {
    CountDownLatch never = new CountDownLatch(1);
    Swarm swarm =
        Swarm.builder()
            .name("stubborn")
            .image(
                "stubborn",
                task -> {
                  task.awaitStop();
                  never.await();
                })
            .start();
    swarm.services().create(ServiceSpec.of("stubborn", "stubborn"));
    assertThat(swarm.services().await("stubborn", ofSeconds(30), ofMillis(0)).isConverged())
        .isTrue();
    CompletableFuture<Void> closed = CompletableFuture.runAsync(() -> swarm.close(ofMillis(100)));

    closed.get(8, TimeUnit.SECONDS);

    assertThat(hasThreads("stubborn")).isFalse();
  }

  @Test
  void anInterruptionOfTheCallerChangesNothing() {
    Swarm swarm = running(swarm("hurried").start(), 2);
    Thread.currentThread().interrupt();
    swarm.close();

    assertThat(Thread.interrupted()).as("the mark is kept").isTrue();
    assertThat(saved).hasValue(4);
    assertThat(hasThreads("hurried")).isFalse();
  }

  @Test
  void callbackMayCloseTheSwarm() throws Exception {
    Swarm swarm = swarm("sudden").start();
    CompletableFuture<Boolean> waiting =
        swarm.awaitAsync(view -> false, ofMinutes(5)).toCompletableFuture();

    swarm
        .services()
        .createAsync(ServiceSpec.of("db", "careful"))
        .thenRun(swarm::close)
        .toCompletableFuture()
        .get(10, TimeUnit.SECONDS);

    assertThatThrownBy(() -> waiting.get(10, TimeUnit.SECONDS))
        .hasCauseInstanceOf(UnavailableException.class);
    swarm.close(); // This call waits until the swarm has closed.
    assertThat(alive).isEmpty();
  }

  @Test
  void manyResultsAtOnceTakeFewThreads() {
    try (Swarm swarm = swarm("busy").start()) {
      List<CompletableFuture<?>> made = new ArrayList<>();
      for (int i = 0; i < 2_000; i++) {
        SecretSpec secret = SecretSpec.of("s" + i, "text");
        made.add(swarm.secrets().createAsync(secret).toCompletableFuture());
      }
      made.forEach(CompletableFuture::join);

      assertThat(Thread.getAllStackTraces().keySet())
          .filteredOn(thread -> thread.getName().startsWith("swarm-busy-results"))
          .hasSizeLessThan(50);
    }
  }

  @Test
  void callbackMayBlockWithoutStallingOtherCalls() throws Exception {
    try (Swarm swarm = swarm("patient").start()) {
      CountDownLatch end = new CountDownLatch(1);
      CompletableFuture<Integer> scaled = new CompletableFuture<>();
      Thread caller = Thread.currentThread();
      swarm
          .services()
          .createAsync(ServiceSpec.of("db", "careful"))
          .thenAccept(made -> {
            swarm.services().scale("db", 2);
            scaled.complete(swarm.services().get("db").spec().mode().hashCode());
            if (Thread.currentThread() == caller) {
              // The stage was already complete, so the callback runs on the test's thread and
              // must not block.
              return;
            }
            try {
              end.await();
            } catch (InterruptedException stop) {
              Thread.currentThread().interrupt();
            }
          });

      scaled.get(10, TimeUnit.SECONDS);
      swarm
          .services()
          .createAsync(ServiceSpec.of("other", "careful"))
          .toCompletableFuture()
          .get(10, TimeUnit.SECONDS);
      end.countDown();
    }
  }

  @Test
  void tasksOfASwarmThatWasNotClosedAreListedAsFailed(@TempDir Path data, @TempDir Path copy)
      throws IOException {
    try (Swarm swarm = running(swarm("crash").dataDirectory(data).start(), 2)) {
      assertThat(swarm.services().tasks("db")).hasSize(2);
      LiveFolder.copyWithoutLocks(data, copy);
    }

    try (Swarm swarm = swarm("crash").dataDirectory(copy).start()) {
      swarm.services().awaitConverged("db", ofSeconds(60));
      assertThat(swarm.services().tasks("db"))
          .extracting(Task::state)
          .containsOnly(TaskState.FAILED, TaskState.RUNNING);
    }
  }

  @Test
  void tasksRunOnAtOnceWhenItIsOpenedAgain(@TempDir Path data) {
    RestartPolicy late = RestartPolicy.builder().delay(Duration.ofHours(1)).build();
    ServiceSpec db = ServiceSpec.of("db", "careful").withReplicas(2);
    try (Swarm swarm = swarm("again").dataDirectory(data).start()) {
      swarm.services().create(db.withTask(db.task().withRestart(late)));
      swarm.services().awaitConverged("db", ofSeconds(30));
    }
    Set<String> before = Set.copyOf(alive);

    try (Swarm swarm = swarm("again").dataDirectory(data).start()) {
      assertThat(swarm.services().await("db", ofSeconds(30)).isConverged()).isTrue();
      assertThat(before).isEmpty();
      assertThat(alive).hasSize(2);
      assertThat(swarm.services().tasks("db"))
          .extracting(Task::state)
          .doesNotContain(TaskState.FAILED);
    }
  }

  @Test
  void reopenedSwarmMovesToOtherAddressesIfItsLoopbackBlockIsTaken(@TempDir Path data)
      throws Exception {
    Surroundings.require(LoopbackLease.isSupported(), "a loopback network");
    String before;
    try (Swarm swarm = talking(data)) {
      swarm.networks().create(NetworkSpec.overlay("back"));
      swarm.services().create(onBack("greeter").withReplicas(2));
      assertThat(swarm.services().await("greeter", ofSeconds(30)).isConverged()).isTrue();
      before = swarm.nodeAddresses().get("m1");
    }
    int block = InetAddress.getByName(before).getAddress()[1];

    try (LoopbackLease other = LoopbackLease.acquire(block);
        Swarm swarm = talking(data)) {
      assertThat(other.block()).isEqualTo(block);
      assertThat(swarm.nodeAddresses().get("m1")).doesNotStartWith("127." + block + ".");
      assertThat(swarm.services().await("greeter", ofSeconds(30)).isConverged()).isTrue();
      swarm.services().create(onBack("asker"));
      try (Logs logs = swarm.services().logs("asker", LogQuery.FOLLOW)) {
        assertThat(logs.next().text()).isEqualTo("hello");
      }
    }
  }

  private static ServiceSpec onBack(String image) {
    ServiceSpec spec = ServiceSpec.of(image, image);
    return spec.withTask(spec.task().withNetworks(List.of(NetworkAttachmentSpec.of("back"))));
  }

  private Swarm talking(Path data) {
    return swarm("moving")
        .dataDirectory(data)
        .image(
            "greeter",
            task -> {
              task.serve(7000, client -> client.getOutputStream().write("hello".getBytes(UTF_8)));
              task.awaitStop();
            },
            image -> image.expose(7000))
        .image(
            "asker",
            task -> {
              try (Socket server = task.connect("greeter", 7000)) {
                task.out().println(new String(server.getInputStream().readAllBytes(), UTF_8));
              }
              task.awaitStop();
            })
        .start();
  }
}
