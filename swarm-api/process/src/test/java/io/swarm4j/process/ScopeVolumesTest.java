package io.swarm4j.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Admission;
import io.swarm4j.Swarm;
import io.swarm4j.model.Mount;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@DisabledOnOs(OS.WINDOWS)
@Tag("slow")
class ScopeVolumesTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  @TempDir Path dir;

  /** Appends a row to a file in the volume {@code data}, and returns all rows of the file. */
  private List<String> addRow(Swarm scope, String row) throws IOException {
    Path copy = dir.resolve(row);
    String script = "cd $SWARM_VOLUMES_DIR/data && echo $0 >> rows && cp rows \"$1\"";
    ServiceSpec spec = ServiceSpec.of(row, "process").withMode(new ServiceMode.ReplicatedJob(1, 1));
    scope
        .services()
        .create(
            spec.withTask(
                spec.task()
                    .withContainer(
                        spec.task()
                            .container()
                            .withCommand(List.of("sh", "-c", script, row, copy.toString()))
                            .withMounts(List.of(Mount.volume("data", "/data"))))));
    assertThat(
            scope.await(
                view ->
                    view.tasksOf(view.serviceNamed(row).id()).stream()
                        .anyMatch(task -> task.state() == TaskState.COMPLETE),
                LONG))
        .as(() -> scope.view().tasks().toString())
        .isTrue();
    return Files.readAllLines(copy);
  }

  @Test
  void eachLifeOfAScopeHasVolumesOfItsOwn() throws IOException {
    try (Swarm swarm =
        Swarm.builder()
            .admission(Admission.unrestricted())
            .workers(0)
            .network(false)
            .runtime(
                (node, time, loop) -> ProcessRuntime.builder(time, dir.resolve("node")).build())
            .start()) {
      Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE);
      Swarm globex = swarm.scopes().create("globex", ScopeQuota.NONE);

      assertThat(addRow(swarm, "operator")).containsExactly("operator");
      assertThat(addRow(acme, "first")).containsExactly("first");
      assertThat(addRow(globex, "other")).containsExactly("other");
      assertThat(addRow(acme, "second")).containsExactly("first", "second");

      swarm.scopes().remove("acme");
      assertThat(swarm.await(view -> view.scopeNamed("acme") == null, LONG)).isTrue();
      Swarm successor = swarm.scopes().create("acme", ScopeQuota.NONE);
      assertThat(addRow(successor, "successor")).containsExactly("successor");

      successor.volumes().delete("data");
      assertThat(addRow(successor, "afresh")).containsExactly("afresh");
    }
  }
}
