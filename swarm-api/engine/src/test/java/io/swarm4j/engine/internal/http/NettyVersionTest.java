package io.swarm4j.engine.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.SslContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NettyVersionTest {
  @Test
  void theCopyOfNettyInsideRatisIsNotTakenForTheVersionInUse() {
    assertThat(NettyVersion.version())
        .contains(SslContext.class.getPackage().getImplementationVersion());
  }

  @ParameterizedTest
  @CsvSource({
    "4.1.135.Final, true",
    "4.1.142.Final, false",
    "4.2.21.Final, true",
    "4.2.22.Final, false",
    "unknown, false"
  })
  void onlyAVersionWithoutTheFixCausesAWarning(String version, boolean warns) {
    assertThat(NettyVersion.warning(version).isPresent()).isEqualTo(warns);
  }
}
