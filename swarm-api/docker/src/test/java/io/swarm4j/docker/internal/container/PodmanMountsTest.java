package io.swarm4j.docker.internal.container;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.docker.internal.client.DaemonOptions;
import io.swarm4j.docker.internal.client.EngineSettings;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Payload;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that mount options are rejected if Podman would ignore or misinterpret them. */
class PodmanMountsTest {
  private static final EngineSettings NEAR =
      new EngineSettings("", 0, 0, true, false, DaemonOptions.NONE);

  static Stream<Arguments> unsupported() {
    Mount volume = Mount.volume("data", "/data");

    return Stream.of(
        arguments(volume.withTarget("/data,type=bind,source=/"), "a comma"),
        arguments(Mount.bind("/a,b", "/data"), "a comma"),
        arguments(volume.withSubpath("part"), "a subpath"),
        arguments(volume.withSource(null).withNoCopy(true), "options on an anonymous volume"),
        arguments(
            volume.withSource(null).withDriverOptions(Map.of("type", "nfs")),
            "options on an anonymous volume"),
        arguments(volume.withNoCopy(true).withTarget("/data:z"), "nocopy for a path with a colon"),
        arguments(
            Mount.bind("/", "/data").withOptions(List.of("ReadOnlyForceRecursive")),
            "the option ReadOnlyForceRecursive"));
  }

  @ParameterizedTest
  @MethodSource("unsupported")
  void aMountIsRefusedWithTheReason(Mount mount, String reason) {
    assertThatThrownBy(() -> PodmanMounts.requireSupported(List.of(mount), List.of(), NEAR))
        .isInstanceOf(TaskFailure.class)
        .hasMessageContaining("mount /data")
        .hasMessageContaining("Podman does not support " + reason);
  }

  @Test
  void theTargetOfASecretCannotAddFieldsToItsMount() {
    FileTarget target = FileTarget.of("/key,source=/etc");
    List<TaskFile> files =
        List.of(new TaskFile(TaskFile.Kind.SECRET, target, new Payload(new byte[1])));

    assertThatThrownBy(() -> PodmanMounts.requireSupported(List.of(), files, NEAR))
        .hasMessageContaining("Podman does not support a comma");
  }

  @Test
  void aMissingSourceIsRefusedUnlessItIsToBeMadeOrTheEngineHasOtherFiles(@TempDir Path dir) {
    Mount bind = Mount.bind(dir.resolve("absent").toString(), "/data");
    Mount made = bind.withOptions(List.of("CreateMountpoint"));

    assertThatThrownBy(() -> PodmanMounts.requireSupported(List.of(bind), List.of(), NEAR))
        .hasMessageContaining("bind source path does not exist");
    assertThatCode(
            () -> {
              PodmanMounts.requireSupported(List.of(made), List.of(), NEAR);
              PodmanMounts.requireSupported(List.of(bind), List.of(), EngineSettings.DEFAULT);
            })
        .doesNotThrowAnyException();
  }
}
