package io.swarm4j.internal.stacks;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ContainerSpec;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeedServicesTest {
  private static boolean ends(String script) {
    return SeedServices.endsWithClient(
        ContainerSpec.of("db").withArgs(List.of("sh", "-ec", script)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "psql -c 'select 1; select 2'",
        "sleep 5 && PGPASSWORD=x psql -f /seed.sql 2>&1\n",
        "until nc -z db 3306; do sleep 1; done; gunzip < dump.gz | mysql -h db",
        "/opt/kafka/bin/kafka-topics.sh --create \\\n  --topic orders",
        "redis-cli -h cache set tea 7"
      })
  void aScriptThatEndsWithAClientExitsByItself(String script) {
    assertThat(ends(script)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "psql -f /seed.sql && sleep infinity",
        "while true; do psql -c vacuum; sleep 60; done",
        "wait-for mysql -- java -jar app.jar",
        "mysqld --skip-grant-tables",
        "redis-cli -h cache SUBSCRIBE news"
      })
  void anyOtherScriptMayRunForEver(String script) {
    assertThat(ends(script)).isFalse();
  }
}
