package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarm4j.Swarm;
import io.swarm4j.spring.SpringSwarmTest;
import io.swarm4j.time.AdjustableTime;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Import;

@ExtendWith(OutputCaptureExtension.class)
@SpringSwarmTest(properties = "shop.ledger=target/ledger-${random.uuid}")
@Import({Work.class, Ledger.class, AdjustableTime.class})
class ReportTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Autowired Swarm swarm;
  @Autowired AdjustableTime time;

  @Test
  void theReportIsWrittenAtNight(CapturedOutput output) {
    swarm.services().awaitConverged("report", LIMIT);

    Instant due = time.advanceTo(LocalTime.of(2, 30), ZoneOffset.UTC);

    await().atMost(LIMIT).untilAsserted(() -> assertThat(output).contains("report of " + due));
  }
}
