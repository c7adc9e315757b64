package io.swarm4j.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.server.internal.CommandLineRunner;
import io.swarm4j.server.internal.LogOutput;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class LogOutputTest {
  private static final String SECRET = "2b8k1x0q7w5e3r9t6y4u8i2op";
  private static final String TOKEN = "SWMTKN-1-" + "a".repeat(50) + "-" + SECRET;

  @Test
  void theLogHasNeitherTokensNorControlCharacters() {
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    PrintStream log = LogOutput.to(new PrintStream(written, true, UTF_8));

    log.print("refused " + TOKEN.substring(0, 30));
    log.println(TOKEN.substring(30));
    log.print("\tat \033[2K\rok");
    log.flush();

    assertThat(written.toString(UTF_8).lines())
        .containsExactly("refused SWMTKN-(hidden)", "\tat \\u001b[2K\\u000dok");
  }

  @Test
  void aMisplacedTokenIsNotPrinted() {
    for (List<String> args :
        List.of(
            List.of("node", "--join", TOKEN),
            List.of("node", "--role", TOKEN),
            List.of("doctor", TOKEN),
            List.of(TOKEN))) {
      StringWriter err = new StringWriter();
      CommandLine line = Main.line().setErr(new PrintWriter(err, true));

      assertThat(CommandLineRunner.execute(line, args.toArray(String[]::new))).isEqualTo(2);
      assertThat(err.toString()).contains("SWMTKN-(hidden)").doesNotContain(SECRET);
    }
  }
}
