package io.swarm4j.docker.internal.image;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SlowPullsTest {
  @Test
  void thePullsOfOneImageShareALineEveryFiveSeconds() {
    VirtualTime time = new VirtualTime(1);
    SlowPulls pulls = new SlowPulls(time);
    MonotonicTime begun = MonotonicTime.now(time);
    Logger logger = (Logger) LoggerFactory.getLogger(SlowPulls.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(log);
    try {
      for (int second = 1; second <= 12; second++) {
        time.advance(Duration.ofSeconds(1));
        pulls.note("web:1", begun, second + " MB");
        pulls.note("web:1", begun, "the pull of another task");
      }
    } finally {
      logger.detachAppender(log);
      logger.setLevel(null);
    }

    assertThat(log.list)
        .map(ILoggingEvent::getFormattedMessage)
        .containsExactly(
            "still pulling web:1 after 5 s: 5 MB", "still pulling web:1 after 10 s: 10 MB");
  }
}
