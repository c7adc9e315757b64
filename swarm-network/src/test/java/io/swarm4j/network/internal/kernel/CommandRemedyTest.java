package io.swarm4j.network.internal.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandRemedyTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "error=24, Too many open files | raise the limit on open files",
        "error=11, Resource temporarily unavailable | limit on processes",
        "error=2, No such file or directory | install the program"
      })
  void theRemedyFitsTheReasonWhyACommandDidNotStart(String error, String remedy) {
    assertThat(ProcessCommands.remedy(new IOException("Cannot run program \"nft\": " + error)))
        .contains(remedy);
  }
}
