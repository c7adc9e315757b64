package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobSchedule.Concurrency;
import io.swarm4j.model.JobSchedule.MissedRuns;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Blocks the runs of a declared schedule, which need real threads and therefore real time. */
@Tag("slow")
@Timeout(120)
class LateScheduleTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final CompletableFuture<Void> answer = new CompletableFuture<>();
  private final Workers.Builder workers =
      Workers.builder().scheduled("report", "* * * * * *", call -> waitForTheDatabase());
  private final BlockingQueue<String> logged = new LinkedBlockingQueue<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger(Workers.class);
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          logged.add(event.getFormattedMessage());
        }
      };

  @BeforeEach
  void listen() {
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void release() {
    answer.complete(null);
    logger.detachAppender(appender);
  }

  /** Ignores interrupts, as a read from a socket does. */
  private void waitForTheDatabase() {
    answer.join();
  }

  private Swarm start() {
    return Swarm.builder().network(false).declare(workers.build()).start();
  }

  private String awaitLogged(String part) throws InterruptedException {
    String line = logged.take();
    return line.contains(part) ? line : awaitLogged(part);
  }

  @Test
  void aBacklogIsReportedUntilItIsWorkedOff() throws Exception {
    try (Swarm swarm = start()) {
      assertThat(awaitLogged("behind its schedule")).contains("report", "run 1 has been active");
      assertThat(swarm.await(view -> view.serviceNamed("report").job().waiting().size() > 1, LIMIT))
          .isTrue();

      ServiceHealth health = swarm.services().health("report");
      assertThat(health.scheduleLag()).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
      assertThat(health.runProblems()).singleElement().asString().contains("runs wait");

      answer.complete(null);
      assertThat(swarm.await(view -> view.serviceNamed("report").job().active().isEmpty(), LIMIT))
          .isTrue();
      assertThat(logged).as("the warning is not repeated for each due time").isEmpty();
    }
  }

  @Test
  void aRunThatIgnoresItsDeadlineIsReportedWithItsStack() throws Exception {
    workers.customize(
        "report",
        spec ->
            spec.withStopGrace(Duration.ZERO)
                .withJob(spec.job().withDeadline(Duration.ofSeconds(1))));
    try (Swarm swarm = start()) {
      assertThat(awaitLogged("is stuck")).contains("ignores its deadline", "waitForTheDatabase");
      assertThat(
              swarm.await(
                  view -> view.tasks().stream().anyMatch(task -> task.status().isStopping()),
                  LIMIT))
          .isTrue();

      assertThat(swarm.services().health("report").runProblems().toString())
          .contains("waitForTheDatabase");
      answer.complete(null);
    }
  }

  @Test
  void overlappingRunsCanBeSkipped() throws Exception {
    workers.skipOverlappingRuns("report");
    try (Swarm swarm = start()) {
      assertThat(awaitLogged("behind its schedule")).contains("due times are skipped");
      assertThat(swarm.await(view -> view.serviceNamed("report").job().runs().size() > 1, LIMIT))
          .isTrue();

      assertThat(swarm.jobs().runs("report"))
          .extracting(JobRun::state)
          .contains(JobRun.State.SKIPPED);
      assertThat(swarm.view().serviceNamed("report").job().waiting()).isEmpty();
      answer.complete(null);
    }
  }

  @Test
  void skippingIsOffByDefaultAndNeedsASchedule() {
    assertThat(schedule()).returns(MissedRuns.RUN_ALL, JobSchedule::missedRuns);
    workers.skipMissedRuns("report");
    assertThat(schedule())
        .returns(MissedRuns.SKIP, JobSchedule::missedRuns)
        .returns(Concurrency.QUEUE, JobSchedule::concurrency);

    assertThatThrownBy(() -> workers.singleton("billing", lease -> {}).skipMissedRuns("billing"))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContainingAll("billing", "a worker that has a schedule");
  }

  private JobSchedule schedule() {
    return workers.build().specs().get(0).job().schedule();
  }
}
