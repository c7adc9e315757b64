package io.swarm4j.server.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.jvm.JvmImages;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class RuntimeOptionsTest {
  @ParameterizedTest
  @CsvSource({"--runtime=docker, true", "--data-plane=kernel, false", "--runtime=process, false"})
  void warnsIfContainersCannotResolveNamesWithoutTheKernelDataPlane(String flag, boolean warned) {
    RuntimeOptions options = CommandLine.populateCommand(new RuntimeOptions(), flag);

    assertThat(options.warning(JvmImages.NONE).orElse("").contains("--data-plane kernel"))
        .isEqualTo(warned);
  }
}
