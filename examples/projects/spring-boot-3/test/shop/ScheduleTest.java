package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.spring.Cron;
import io.swarm4j.spring.SpringSwarmTest;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;

@SpringSwarmTest(properties = "swarm4j.await-ready=true")
@Import(ScheduleTest.Poller.class)
@DirtiesContext
class ScheduleTest {
  static class Poller {
    final CountDownLatch runs = new CountDownLatch(2);

    @Cron("@delay 1s")
    void poll() {
      runs.countDown();
    }
  }

  @Test
  void aScheduleRunsOnceTheApplicationIsReady(@Autowired Poller poller) throws Exception {
    assertThat(poller.runs.await(1, TimeUnit.MINUTES)).isTrue();
  }
}
