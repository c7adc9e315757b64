package accounts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Faults;
import io.swarm4j.Swarm;
import io.swarm4j.junit.SwarmSetup;
import io.swarm4j.junit.SwarmTest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URL;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;

/**
 * A program of the stack calls a real container by its compose name. The test needs a Docker
 * Engine: {@code ./with-engine mvn test -Dtest=StatementsIT}.
 */
@SwarmTest(
    kind = SwarmTest.Kind.IN_JVM,
    stack = "compose.yml",
    services = "statements",
    freePorts = true,
    images = @SwarmTest.Image(name = "statements", main = Statements.class),
    setup = StatementsIT.Containers.class)
class StatementsIT {
  private static final GenericContainer<?> CUSTOMERS =
      new GenericContainer<>(System.getenv("CUSTOMERS_IMAGE")).withExposedPorts(3000);

  static class Containers implements SwarmSetup {
    @Override
    public Map<String, InetSocketAddress> externalServers() {
      CUSTOMERS.start();
      return Map.of(
          "customers:3000",
          new InetSocketAddress(CUSTOMERS.getHost(), CUSTOMERS.getMappedPort(3000)));
    }
  }

  @AfterAll
  static void stopTheContainer() {
    CUSTOMERS.stop();
  }

  @Test
  void aStatementIsMadeAlsoWhileTheContainerIsUnreachable(Swarm swarm, Faults faults)
      throws IOException {
    URL statement = swarm.services().uri("statements", 8080).toURL();
    assertThat(statement.openStream()).asString(UTF_8).contains("\"id\":1");

    try (var cut = faults.between("statements", "customers").partition()) {
      assertThat(statement.openStream()).hasContent("unknown customer");
    }

    assertThat(statement.openStream()).asString(UTF_8).contains("\"id\":1");
  }
}
