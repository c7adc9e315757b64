package io.swarm4j.time.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.DescriptorShortage;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
@Tag("slow")
@Timeout(120)
class SubprocessWithoutDescriptorsTest {
  private static final int SHORTAGES = 10;

  @Test
  void aStartIsRefusedBeforeTheJdkCanFailToCreateItsPipes() throws IOException {
    assertThat(DescriptorShortage.outputOf(Application.class).lines())
        .hasSize(SHORTAGES)
        .allSatisfy(line -> assertThat(line).contains("raise the limit of open files"));
  }

  /** Runs a command before and during each shortage, and prints the failures. */
  static final class Application {
    private Application() {}

    public static void main(String[] args) throws Exception {
      for (int free = 0; free < SHORTAGES; free++) {
        runCommand();
        DescriptorShortage.run(new Thread(Application::runCommand), free);
      }
    }

    private static void runCommand() {
      try {
        Subprocess.run(new ProcessBuilder("true"), "", Duration.ofMinutes(1));
      } catch (IOException refused) {
        System.out.println(refused.getMessage());
      }
    }
  }
}
