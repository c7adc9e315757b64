package io.swarm4j.junit;

import static io.swarm4j.junit.TestEngine.shell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.store.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Checks how the containers of a compose file start and restart on a real engine. */
@Tag("integration")
@Timeout(300)
@Tag("engines")
class ContainerStartTest {
  @RegisterExtension static final TestEngine ENGINE = new TestEngine();

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String IDLE =
      "x-idle: &idle {image: '${BASE}', command: sleep 1000, stop_signal: SIGKILL}\n";

  @TempDir Path folder;

  private Swarm deploy(String name, String file) {
    ComposeOptions options =
        ComposeOptions.builder(name)
            .containers(true)
            .environment(Map.of("BASE", ENGINE.image(), "EMPTY", folder.toString()))
            .build();
    Stack stack = ComposeFile.read("compose.yml", IDLE + file, options);
    Swarm swarm = Swarm.builder().containers(stack).faults(true).start();
    swarm.stacks().deploy(stack);
    return swarm;
  }

  @Test
  void anImageThatCannotBePulledAgainIsBuiltOrUsedAsItIs() {
    ENGINE.host().docker("tag", ENGINE.image(), "127.0.0.1:1/present");
    String file =
        """
        services:
          old: {<<: *idle, image: "127.0.0.1:1/present", pull_policy: every_0s}
          new:
            <<: *idle
            image: 127.0.0.1:1/absent
            pull_policy: always
            build: {context: "${EMPTY}", dockerfile_inline: "FROM ${BASE}"}
        """;
    try (Swarm swarm = deploy("shop", file)) {
      swarm.stacks().awaitConverged("shop", LIMIT);

      assertThat(shell(swarm, "shop_old.1", "echo up") + shell(swarm, "shop_new.1", "echo up"))
          .isEqualTo("upup");
    }
  }

  @Test
  void aFailedHookFailsItsServiceAndHoldsBackTheDependents() {
    String file =
        """
        services:
          db: {<<: *idle, post_start: [{command: "sh -c 'echo no schema; exit 3'"}]}
          app: {<<: *idle, depends_on: [db]}
        """;
    try (Swarm swarm = deploy("shop", file)) {
      assertThatThrownBy(() -> swarm.stacks().awaitConverged("shop", LIMIT))
          .hasMessageContaining("post_start[0] failed (exit code 3: no schema)");

      assertThat(swarm.services().tasks("shop_app"))
          .allMatch(task -> task.state().isBefore(TaskState.STARTING));
    }
  }

  @Test
  void aContainerThatIsKilledInAPartitionStaysUpWhileUnhealthyAndRecovers() {
    String file =
        """
        services:
          db: {<<: *idle, command: httpd -f}
          app:
            <<: *idle
            restart: always
            depends_on: [db]
            healthcheck: {test: nc -w 1 db 80 < /dev/null, interval: 500ms, retries: 1}
        """;
    try (Swarm swarm = deploy("shop", file)) {
      swarm.stacks().awaitConverged("shop", LIMIT);
      assertThat(swarm.await(view -> app(view).state() == TaskState.RUNNING, LIMIT)).isTrue();
      TaskId restarted;
      try (var cut = swarm.faults().between("app", "db").partition()) {
        swarm.faults().kill("app");
        assertThat(swarm.await(view -> ComposeProject.startsUnhealthy(app(view)), LIMIT)).isTrue();
        restarted = app(swarm.view()).id();
      }

      swarm.stacks().awaitConverged("shop", LIMIT);

      assertThat(app(swarm.view()))
          .returns(restarted, Task::id)
          .returns(TaskState.RUNNING, Task::state);
    }
  }

  /** Returns the newest task of the service {@code app}. */
  private static Task app(View view) {
    return view.tasksOf(view.serviceNamed("shop_app").id()).stream()
        .max(Comparator.comparingLong(Task::generation))
        .orElseThrow();
  }

  @Test
  void aContainerWithALongNameHasAReverseEntryAndRunsItsHookOnce() {
    String stack = "a-folder-that-the-build-server-has-named";
    String file =
        """
        services:
          notification-dispatch:
            <<: *idle
            restart: always
            post_start: [{command: "sh -c 'echo hook >> /hooks'"}]
        """;
    String task = stack + "_notification-dispatch.1";
    try (Swarm swarm = deploy(stack, file)) {
      swarm.stacks().awaitConverged(stack, LIMIT);
      assertThat(shell(swarm, task, "nslookup $(hostname -i) 127.0.0.11")).contains("name =");

      swarm.faults().kill("notification-dispatch");
      swarm.stacks().awaitConverged(stack, LIMIT);

      assertThat(shell(swarm, task, "cat /hooks")).isEqualTo("hook");
    }
  }

  @Test
  void volumesFromSharesTheAnonymousVolumesOfAFileAndOfAnImage() {
    String file =
        """
        services:
          data:
            build: {context: "${EMPTY}", dockerfile_inline: "FROM ${BASE}\\nVOLUME /declared"}
            volumes: [/shared]
            command: sh -c 'echo one > /shared/file; echo two > /declared/file'
          app: {<<: *idle, volumes_from: [data], depends_on: {data: {condition: service_completed_successfully}}}
          reader: {<<: *idle, volumes_from: ["app:ro"]}
        """;
    try (Swarm swarm = deploy("shop", file)) {
      swarm.stacks().awaitConverged("shop", LIMIT);

      assertThat(shell(swarm, "shop_app.1", "echo three >> /declared/file")).isEmpty();
      assertThat(
              shell(swarm, "shop_reader.1", "cat /shared/file /declared/file; touch /shared/new"))
          .startsWith("one\ntwo\nthree")
          .contains("Read-only");
    }
  }

  @Test
  void aBindMountThatTheEngineCannotSeeIsNamedWithoutTheJunitExtension() throws IOException {
    Path source = Files.writeString(folder.resolve("init.sql"), "");
    ENGINE.hideFromEngine(folder);
    try (Swarm swarm =
        deploy("shop", "services: {db: {<<: *idle, volumes: ['" + source + ":/init']}}")) {
      assertThatThrownBy(() -> swarm.stacks().awaitConverged("shop", LIMIT))
          .hasMessageContaining("cannot see " + source)
          .hasMessageNotContaining("(hidden");
    } finally {
      ENGINE.showToEngine(folder);
    }
  }
}
