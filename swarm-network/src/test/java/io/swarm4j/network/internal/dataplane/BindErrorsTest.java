package io.swarm4j.network.internal.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.network.internal.lb.BindFailure;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BindErrorsTest {

  @ParameterizedTest
  @CsvSource({
    "8080, Address already in use, stop the program",
    "80, Address already in use, stop the program",
    "8080, Cannot assign requested address, choose an address of this machine",
    "80, Can't assign requested address, choose an address of this machine",
    "80, Permission denied, a port below 1024 needs a privilege",
    "8080, Die Adresse wird bereits verwendet, check that the port is free"
  })
  void theErrorOfASocketIsKeptAndFollowedByItsRemedy(int port, String error, String remedy) {
    assertThat(explain(port, new BindException(error))).startsWith(error + "; " + remedy);
  }

  @Test
  void aFailureOfTheBalancerGetsNoAdviceAboutThePort() {
    assertThat(explain(80, new IOException("the balancer failed")))
        .isEqualTo("the balancer failed");
  }

  private static String explain(int port, IOException cause) {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    return BindErrors.explain(new BindFailure("web", address, cause));
  }
}
