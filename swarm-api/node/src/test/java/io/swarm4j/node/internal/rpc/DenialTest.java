package io.swarm4j.node.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DenialTest {
  @ParameterizedTest
  @EnumSource
  void theTrailerDecidesWhateverTheDescriptionSays(Denial denial) {
    Status sent = denial.status("node x");
    Status reworded = sent.getCode().toStatus().withDescription("other words");

    assertThat(Denial.of(reworded, Denial.trailersOf(sent))).isEqualTo(denial);
    assertThat(Denial.of(reworded, Denial.trailersOf(reworded))).isNull();
  }
}
