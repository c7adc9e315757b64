package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Node;
import io.swarm4j.model.ScopeRole;
import io.swarm4j.model.ServiceSpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The operator's explanations cover the tasks of all scopes, and a tenant's only its own. */
@Timeout(120)
class OperatorViewTest {
  private final TenantFixture fixture = new TenantFixture(builder -> builder);
  private final String operator = fixture.token("olga", "", ScopeRole.ADMINISTER);

  @BeforeEach
  void deploy() {
    TenantFixture.run(
        fixture.acme, ServiceSpec.of("shop_db", "app").withConstraint("node.hostname==w1"));
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  @Test
  void aDrainedNodeIsNotEmptyWhileATenantsTaskRunsThere() {
    fixture.swarm.nodes().availability("w1", Node.Availability.DRAIN);

    assertThat(text(explain(operator, "/w1")))
        .contains("acme/shop_db.1")
        .doesNotContain("no tasks running", "nothing is left");
  }

  @Test
  void theOperatorNamesServicesAndTasksWithTheirScope() {
    assertThat(text(explain(operator, "/acme%2Fshop_db"))).startsWith("acme/shop_db");
    assertThat(text(explain(operator, "/acme%2Fshop_db.1"))).startsWith("acme/shop_db.1");
    assertThat(text(explain(operator, ""))).contains("acme/shop_db");
    assertThat(explain(operator, "/shop_db").status()).isEqualTo(404);
  }

  @ParameterizedTest
  @CsvSource({"bolt, ADMINISTER", "'', READ"})
  void otherCallersSeeNothingOfThatScope(String scope, ScopeRole role) {
    String token = fixture.token("bob", scope, role);

    assertThat(explain(token, "/acme%2Fshop_db").status()).isEqualTo(404);
    assertThat(text(explain(token, ""))).doesNotContain("shop_db");
  }

  private Requests.Answer explain(String token, String path) {
    return fixture.get(token, "/swarm4j/explain" + path);
  }

  private static String text(Requests.Answer answer) {
    return new String(answer.raw().body(), UTF_8);
  }
}
