package accounts;

import io.swarm4j.junit.SwarmTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** The base of all test classes that share one swarm and one Spring context. */
@SpringBootTest
@SwarmTest(
    kind = SwarmTest.Kind.IN_JVM,
    stack = "compose.yml",
    services = {"postgres", "kafka"},
    shared = true,
    freePorts = true,
    properties = {
      "spring.datasource.url=jdbc:postgresql://localhost:${postgres:5432}/accounts",
      "accounts.kafka=localhost:${kafka:9092}"
    })
abstract class AccountsTest {
  @Autowired Accounts accounts;
}
