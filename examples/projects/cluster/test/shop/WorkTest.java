package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.spring.SpringSwarmTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

@SpringSwarmTest(properties = "shop.ledger=target/ledger-${random.uuid}")
@Import({Work.class, Ledger.class, WorkTest.Tuning.class})
class WorkTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Autowired Swarm swarm;

  static class Tuning {
    @Bean
    Consumer<Workers.Builder> tuning() {
      return workers -> workers.customize("report", spec -> spec.withStopGrace(Duration.ofMinutes(1)));
    }
  }

  @Test
  void allWorkRunsInOneProcess() {
    swarm.services().awaitConverged("billing", LIMIT);
    swarm.services().awaitConverged("orders", LIMIT);

    assertThat(swarm.services().health("orders").ready()).isEqualTo(6);
    assertThat(swarm.jobs().next("report")).isPresent();
    assertThat(swarm.jobs().call("quote", Map.of("item", "tea"), LIMIT)).startsWith("tea costs 3");
  }

  @Test
  void theLedgerRefusesAnEarlierHolder(@TempDir Path directory) throws IOException {
    Ledger ledger = new Ledger(directory);
    ledger.book(8, "an invoice");

    assertThatThrownBy(() -> ledger.book(7, "an invoice")).hasMessage("token 7 is older than 8");
  }
}
