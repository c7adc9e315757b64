package io.swarm4j.raft.internal.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class QuietLoggersTest {
  private final Logger ratis = (Logger) LoggerFactory.getLogger("org.apache.ratis");
  private final Level before = ratis.getLevel();

  @AfterEach
  void restore() {
    ratis.setLevel(before);
  }

  @Test
  void ratisLogsOnlyErrorsUnlessTheApplicationSetsALevel() {
    ratis.setLevel(null);
    QuietLoggers.set();
    assertThat(LoggerFactory.getLogger("org.apache.ratis.server").isErrorEnabled()).isTrue();
    assertThat(LoggerFactory.getLogger("org.apache.ratis.server").isWarnEnabled()).isFalse();

    ratis.setLevel(Level.DEBUG);
    QuietLoggers.set();
    assertThat(LoggerFactory.getLogger("org.apache.ratis.server").isDebugEnabled()).isTrue();
  }

  @Test
  void eachStartQuietsRatisAgainAfterLoggingWasReconfigured() {
    HostGuard.install();
    ratis.setLevel(null);

    HostGuard.install();

    assertThat(ratis.isWarnEnabled()).isFalse();
  }
}
