package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.RestartPolicy;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Tests the results and failures of a declared worker whose runs have no caller. */
@Timeout(120)
class QueuedWorkersTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final Logger logger = (Logger) LoggerFactory.getLogger(Workers.class);

  @SuppressWarnings("JdkObsolete") // The threads of the tasks write to it.
  private final StringBuffer log = new StringBuffer();

  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          log.append(event.getFormattedMessage())
              .append(ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
      };

  @BeforeEach
  void collectLog() {
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(appender);
  }

  private static Swarm start(Workers.Function code) {
    RestartPolicy once = RestartPolicy.DEFAULT.withCondition(RestartPolicy.RestartCondition.NONE);
    Workers workers =
        Workers.builder()
            .job("work", List.of(), code)
            .customize("work", spec -> spec.withRestart(once))
            .build();
    return Swarm.builder().network(false).queueInMemory().declare(workers).start();
  }

  private static void awaitFailedRequest(Swarm swarm) {
    assertThat(swarm.await(view -> swarm.jobs().queues().get(0).failed() == 1, LIMIT)).isTrue();
  }

  @Test
  void anOversizedResultFailsItsRun() {
    try (Swarm swarm = start(call -> "x".repeat(20_000))) {
      swarm.jobs().enqueue("work", Map.of());
      awaitFailedRequest(swarm);
      int run = swarm.jobs().run("work", Map.of()).iteration();

      assertThat(swarm.jobs().await("work", run, LIMIT).state()).isEqualTo(JobRun.State.FAILED);
      assertThatThrownBy(() -> swarm.jobs().call("work", Map.of(), LIMIT))
          .isInstanceOf(ConflictException.class)
          .hasMessageContaining("16384 bytes");
    }
  }

  @Test
  void aSwarmInMemoryRefusesARequestThatItWouldLose() {
    Workers workers = Workers.builder().job("work", List.of(), call -> "done").build();
    try (Swarm swarm = Swarm.builder().network(false).declare(workers).start()) {
      assertThatThrownBy(() -> swarm.jobs().enqueue("work", Map.of()))
          .hasMessageContainingAll("dataDirectory", "queueInMemory()");
      assertThatThrownBy(
              () -> swarm.transact("order", tx -> tx.enqueue("work", Map.of(), null, "k")))
          .hasMessageContaining("queueInMemory()");

      assertThat(swarm.jobs().queues()).isEmpty();
      assertThat(swarm.jobs().call("work", Map.of(), LIMIT)).isEqualTo("done");
    }
  }

  static Stream<Error> errors() {
    IOException cause = new IOException("the cause");
    return Stream.of(
        new ServiceConfigurationError("no export", cause),
        new IOError(cause),
        new Error("no export", cause));
  }

  @ParameterizedTest
  @MethodSource("errors")
  void everyKindOfErrorIsLoggedWithItsCause(Error error) {
    try (Swarm swarm =
        start(call -> {
          throw error;
        })) {
      swarm.jobs().enqueue("work", Map.of());
      awaitFailedRequest(swarm);

      assertThat(log).contains("has failed", "Caused by: java.io.IOException: the cause");
    }
  }

  @Test
  void theFailureOfAStoppedRunIsLogged() throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(1);
    try (Swarm swarm =
        start(call -> {
          begun.countDown();
          call.awaitEnd();
          throw new IOException("the upload is incomplete");
        })) {
      swarm.jobs().enqueue("work", Map.of());
      begun.await();
      swarm.jobs().cancel("work", 1);
      awaitFailedRequest(swarm);

      assertThat(log).contains("was stopped", "the upload is incomplete");
    }
  }

  @Test
  void aNewVersionTakesTheKeyOfARequestThatItsDeclarationIsAboutToBlock(@TempDir Path data) {
    Workers first =
        Workers.builder().version("1").job("work", List.of("format"), call -> "").build();
    Workers second = Workers.builder().version("2").job("work", List.of(), call -> "").build();
    try (Swarm swarm = Swarm.builder().network(false).dataDirectory(data).declare(first).start()) {
      swarm.jobs().enqueue("work", Map.of("format", "csv"), swarm.time().now().plus(LIMIT), "k");
    }
    try (Swarm swarm = Swarm.builder().network(false).dataDirectory(data).declare(second).start()) {
      assertThat(swarm.jobs().enqueue("work", Map.of(), null, "k")).isPresent();
      awaitFailedRequest(swarm);
    }
  }

  @Test
  void aThreadThatIgnoresItsInterruptShowsAsTheProblemOfItsQueue() throws InterruptedException {
    Semaphore release = new Semaphore(0);
    CountDownLatch begun = new CountDownLatch(1);
    Workers.Function deaf =
        call -> {
          begun.countDown();
          release.acquireUninterruptibly();
          return "";
        };
    Workers workers =
        Workers.builder()
            .job("work", List.of(), deaf)
            .customize("work", spec -> spec.withStopGrace(Duration.ZERO))
            .build();
    try (Swarm swarm = Swarm.builder().network(false).queueInMemory().declare(workers).start()) {
      swarm.jobs().enqueue("work", Map.of());
      begun.await();
      swarm.jobs().cancel("work", 1);

      assertThat(
              swarm.await(
                  view -> swarm.jobs().queues().get(0).problem().contains("does not end"), LIMIT))
          .isTrue();
      release.release();
    }
  }

  @Test
  void anExitIsNotLoggedAsAnError() {
    try (Swarm swarm =
        start(call -> {
          call.task().exit(0);
          return "";
        })) {
      swarm.jobs().call("work", Map.of(), LIMIT);

      assertThat(log).doesNotContain("has failed", "was stopped");
    }
  }

  @Test
  void theLoggedFailureOfARunHasItsStackTraceButNotItsParameters() {
    Workers.Function parse =
        call -> {
          throw new IOException(
              "no order", new NumberFormatException(call.task().env("card").orElseThrow()));
        };
    Workers workers = Workers.builder().job("pay", List.of("card"), parse).build();
    try (Swarm swarm = Swarm.builder().network(false).declare(workers).start()) {
      assertThatThrownBy(
              () -> swarm.jobs().call("pay", Map.of("card", "kq83hf72zp19\nINFO paid"), LIMIT))
          .isInstanceOf(ConflictException.class);

      assertThat(log)
          .contains(
              "java.io.IOException: no order",
              "NumberFormatException: (hidden",
              "QueuedWorkersTest")
          .doesNotContain("kq83hf72zp19", "\nINFO paid");
    }
  }
}
