package io.swarm4j.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.server.internal.CommandLineRunner;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

@ResourceLock(Resources.SYSTEM_OUT)
class SecretOptionsTest {
  private static final String FORMER = "the-former-secret-of-the-swarm";

  @TempDir Path folder;

  @Test
  void aFormerSecretWithoutAClusterSecretCausesAWarning() {
    assertThat(outputOfDryRun("--former-secret=" + FORMER))
        .contains("warning: --former-secret has no effect without --cluster-secret")
        .doesNotContain(FORMER);
  }

  @Test
  void bothSecretsTogetherCauseNoWarning() {
    assertThat(outputOfDryRun("--former-secret=" + FORMER, "--cluster-secret=the-current-secret"))
        .doesNotContain("--former-secret");
  }

  private String outputOfDryRun(String... flags) {
    List<String> words =
        new ArrayList<>(List.of("node", "--runtime=process", "--data=" + folder, "--dry-run"));
    words.addAll(List.of(flags));
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream original = System.out;
    System.setOut(new PrintStream(output, true, UTF_8));
    try {
      CommandLineRunner.execute(
          Main.line().setErr(new PrintWriter(new StringWriter())), words.toArray(String[]::new));
    } finally {
      System.setOut(original);
    }
    return output.toString(UTF_8);
  }
}
