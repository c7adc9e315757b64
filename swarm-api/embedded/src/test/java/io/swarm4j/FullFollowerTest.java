package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ConfigSpec;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Offers a follower several times its heap in asynchronous writes while the leader takes none. */
@Tag("slow")
class FullFollowerTest {
  @ParameterizedTest
  @ValueSource(strings = {"transactions", "configs"})
  void callsAreRefusedBeforeTheHeapIsExhaustedAndAcceptedAgainLater(
      String kind, @TempDir Path folder) throws IOException, InterruptedException {
    Path output = folder.resolve("output");
    Process follower =
        TestJvm.of(Burst.class)
            .options("-Xmx64m", "-XX:+ExitOnOutOfMemoryError")
            .arguments(kind)
            .process()
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(follower.waitFor(3, TimeUnit.MINUTES)).isTrue();
      assertThat(Files.readString(output)).contains("wait for your earlier calls", "recovered");
    } finally {
      follower.destroyForcibly();
    }
  }

  static final class Burst {
    private Burst() {}

    public static void main(String[] args) throws Exception {
      try (LaggingFollower cluster = new LaggingFollower(new RealTime())) {
        Swarm swarm = cluster.follower;
        Records<String> notes = swarm.records("notes", Records.Codec.TEXT);
        String value = "x".repeat(60_000);
        List<CompletableFuture<?>> pending = new ArrayList<>();
        cluster.holdWrites();
        for (int i = 0; i < 3_000; i++) {
          String name = "n" + i;
          CompletionStage<?> call =
              args[0].equals("configs")
                  ? swarm.configs().createAsync(ConfigSpec.of(name, value))
                  : swarm.transactAsync(name, tx -> tx.put(notes, name, value));
          if (call.toCompletableFuture().isDone()) {
            System.out.println(
                call.handle((done, failure) -> failure).toCompletableFuture().join());
          } else {
            pending.add(call.toCompletableFuture());
          }
        }
        pending.forEach(call -> call.cancel(false));
        pending.clear();
        cluster.catchUp();
        cluster.heal();
        System.gc();
        notes.put("last", "recovered");
        System.out.println(notes.get("last"));
      }
    }
  }
}
