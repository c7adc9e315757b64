package io.swarm4j.time.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class CallbacksTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(Callbacks.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void collectTheLog() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopCollecting() {
    logger.detachAppender(log);
  }

  private static void fail(String message) {
    throw new IllegalStateException(message);
  }

  @Test
  void anExceptionOfEachKindOfCallbackIsLogged() {
    Callbacks.whenComplete(completedFuture("first"), (value, failure) -> fail(value));
    Callbacks.thenAccept(completedFuture("second"), CallbacksTest::fail);
    Callbacks.thenRun(completedFuture(""), () -> fail("third"));

    assertThat(log.list)
        .map(event -> event.getThrowableProxy().getMessage())
        .containsExactly("first", "second", "third");
  }

  @Test
  void aFailureOfTheStageReachesTheCallbackAndIsNotLogged() {
    Exception cause = new Exception("expected");
    List<Throwable> seen = new ArrayList<>();

    Callbacks.whenComplete(failedFuture(cause), (value, failure) -> seen.add(failure));

    assertThat(seen).containsExactly(cause);
    assertThat(log.list).isEmpty();
  }
}
