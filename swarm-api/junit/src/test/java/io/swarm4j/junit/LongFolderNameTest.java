package io.swarm4j.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;

class LongFolderNameTest {
  @SwarmTest(
      kind = SwarmTest.Kind.SIMULATED,
      stack = "a-folder-whose-name-the-build-server-has-chosen/compose.yml")
  void theNameOfTheStackIsShortenedUntilTheNamesOfItsServicesFit(Swarm swarm) {
    assertThat(
            swarm
                .services()
                .tasks("a-folder-whose-name-th_customer-notification-dispatcher-service"))
        .hasSize(1);
  }
}
