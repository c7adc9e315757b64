package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.model.JobRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The keys and numbers of runs stay unique when one backup is restored twice. */
@Tag("slow")
class RunKeysTest {
  @TempDir Path root;

  private final List<String> keys = new CopyOnWriteArrayList<>();
  private final List<Integer> numbers = new CopyOnWriteArrayList<>();

  private SwarmNodeBuilder node(String name) {
    Workers workers =
        Workers.builder()
            .job(
                "pay",
                List.of(),
                call -> {
                  keys.add(call.key());
                  numbers.add(call.run());
                  return "paid";
                })
            // A restored swarm waits this long for the runs that the backup shows as active.
            .customize(
                "pay",
                spec ->
                    spec.withTask(
                        spec.task()
                            .withContainer(
                                spec.task()
                                    .container()
                                    .withStopGracePeriod(Duration.ofSeconds(1)))))
            .build();
    return SwarmNode.builder(root.resolve(name))
        .listen("127.0.0.1:0")
        .failover(Duration.ofSeconds(5))
        .declare(workers);
  }

  private static void callAndRun(Swarm swarm) {
    Duration limit = Duration.ofSeconds(90);
    swarm.jobs().call("pay", Map.of(), limit);
    JobRun run = swarm.jobs().run("pay", Map.of());
    assertThat(swarm.jobs().await("pay", run.iteration(), limit).state())
        .isEqualTo(JobRun.State.COMPLETED);
  }

  @Test
  @Timeout(300)
  void noRunAfterARestoreHasTheKeyOrNumberOfALostRun() {
    Path backup = root.resolve("backup");
    String key;
    try (SwarmNode first = node("first").start()) {
      first.init();
      callAndRun(first.swarm());
      key = first.backup(backup);
      callAndRun(first.swarm());
    }
    for (String name : List.of("second", "third")) {
      try (SwarmNode restored = node(name).restore(backup, key)) {
        callAndRun(restored.swarm());
      }
    }

    assertThat(Set.copyOf(keys)).hasSize(8).allMatch(each -> each.length() <= 64);
    assertThat(Set.copyOf(numbers)).hasSize(8);
  }
}
