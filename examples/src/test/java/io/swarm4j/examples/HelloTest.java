package io.swarm4j.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class HelloTest {
  @Test
  @Timeout(60)
  void theFirstProgramOfTheTutorialPrintsAGreetingForEachNode() throws Exception {
    ByteArrayOutputStream output = new ByteArrayOutputStream();

    PrintStream before = System.out;
    System.setOut(new PrintStream(output, true, UTF_8));
    try {
      Hello.main(new String[0]);
    } finally {
      System.setOut(before);
    }

    assertThat(output.toString(UTF_8).lines())
        .containsExactlyInAnyOrder("hello from web.1", "hello from web.2", "hello from web.3");
  }
}
