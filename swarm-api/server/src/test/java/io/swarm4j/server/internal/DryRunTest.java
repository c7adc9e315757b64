package io.swarm4j.server.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.node.SwarmNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Checks that {@code --dry-run} prevents a backup and a restore. */
class DryRunTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"--backup=FILE", "--restore=FILE --key=KEY"})
  void aDryRunTouchesNeitherTheBackupNorTheDataDirectory(String flags) {
    String file = folder.resolve("backup").toString();
    String[] words = (flags + " --dry-run").split(" ", -1);
    words[0] = words[0].replace("FILE", file);
    RecoveryOptions options = CommandLine.populateCommand(new RecoveryOptions(), words);
    ByteArrayOutputStream output = new ByteArrayOutputStream();

    try (SwarmNode started =
        options.start(
            SwarmNode.builder(folder.resolve("data")).listen("127.0.0.1:0"),
            new PrintStream(output, true, UTF_8))) {
      assertThat(started).isNull();
    }

    assertThat(output.toString(UTF_8)).contains(file, "remove --dry-run");
    assertThat(folder).isEmptyDirectory();
  }
}
