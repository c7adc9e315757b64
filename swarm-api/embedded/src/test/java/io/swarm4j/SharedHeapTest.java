package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.testing.TestJvm;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Offers a manager several times its heap, with each garbage collector. The manager's JVM exits at
 * the first {@code OutOfMemoryError}, and its log shows whether a collection was forced.
 */
@Tag("slow")
@Tag("jvms")
class SharedHeapTest {
  private static final int CALLS = 3_000;

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"Serial", "Parallel", "G1", "Z"})
  void aFollowerRefusesEachKindOfBurstInTimeAndAcceptsCallsAgainLater(String collector)
      throws Exception {
    run(Burst.class, collector);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Serial", "Parallel", "G1", "Z"})
  void aGrowingStateIsRefusedInTimeAndRemovalsMakeRoom(String collector) throws Exception {
    run(Growth.class, collector);
  }

  private void run(Class<?> program, String collector) throws IOException, InterruptedException {
    Path output = folder.resolve("output");
    Process manager =
        TestJvm.of(program)
            .options(
                "-Xmx128m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+Use" + collector + "GC",
                "-Xlog:gc")
            .process()
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(manager.waitFor(3, TimeUnit.MINUTES)).isTrue();
      assertThat(Files.readString(output)).contains("recovered").doesNotContain("System.gc()");
    } finally {
      manager.destroyForcibly();
    }
  }

  private static String value() {
    return "x".repeat(60_000);
  }

  /** Makes asynchronous calls at a follower while the leader takes none. */
  static final class Burst {
    private Burst() {}

    public static void main(String[] args) throws Exception {
      for (String kind : List.of("transactions", "configs", "services")) {
        try (LaggingFollower cluster = new LaggingFollower(new RealTime())) {
          Swarm swarm = cluster.follower;
          Records<String> notes = swarm.records("notes", Records.Codec.TEXT);
          cluster.holdWrites();
          offer(name ->
              switch (kind) {
                case "configs" -> swarm.configs().createAsync(ConfigSpec.of(name, value()));
                case "services" ->
                    swarm.services().createAsync(ServiceSpec.of(name, "web").withEnv("A", value()));
                default -> swarm.transactAsync(name, tx -> tx.put(notes, name, value()));
              });
          cluster.catchUp();
          cluster.heal();

          notes.put("last", kind);
        }
      }
      System.out.println("recovered");
    }

    private static void offer(Function<String, CompletionStage<?>> call) {
      List<CompletableFuture<?>> pending = new ArrayList<>();
      CompletableFuture<?> refused = CompletableFuture.completedFuture(null);
      for (int i = 0; i < CALLS; i++) {
        CompletableFuture<?> next = call.apply("n" + i).toCompletableFuture();
        if (next.isDone()) {
          refused = next;
        } else {
          pending.add(next);
        }
      }
      pending.forEach(each -> each.cancel(false));
      assertThatThrownBy(refused::join).hasMessageContaining("wait for your earlier calls");
    }
  }

  /** Stores configs until they are refused, and keeps trying after that. */
  static final class Growth {
    private Growth() {}

    public static void main(String[] args) {
      try (Swarm swarm = Swarm.builder().network(false).start()) {
        int stored = 0;
        for (int i = 0; i < CALLS; i++) {
          stored += stores(swarm, "c" + stored) ? 1 : 0;
        }
        assertThat(stored).isBetween(500, 2_000);
        for (int i = 0; i < stored; i++) {
          swarm.configs().remove("c" + i);
        }
        while (!stores(swarm, "last")) {
          Thread.onSpinWait(); // The guard measures the state only from time to time.
        }
        System.out.println("recovered");
      }
    }

    private static boolean stores(Swarm swarm, String name) {
      try {
        swarm.configs().create(ConfigSpec.of(name, value()));
        return true;
      } catch (ConflictException refused) {
        assertThat(refused).hasMessageContaining("nearly full");
        return false;
      }
    }
  }
}
