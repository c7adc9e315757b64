package io.swarm4j.raft;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Checks that a manager whose disk hangs reports the problem, and does not block a majority that
 * can still write.
 */
@Timeout(120)
@Tag("slow")
class HangingDiskTest {

  private final LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
  private final CompletableFuture<Void> answers = new CompletableFuture<>();

  @TempDir private Path directory;
  private TestGroup group;

  @AfterEach
  void close() {
    answers.complete(null);
    logging.resetTurboFilterList();
    group.close();
  }

  /**
   * Simulates a hanging disk by blocking the manager's log writer in the debug message that Ratis
   * logs before each sync.
   */
  private void hang(TestManager manager) {
    logging.addTurboFilter(
        new TurboFilter() {
          @Override
          public FilterReply decide(
              Marker marker, Logger logger, Level level, String text, Object[] args, Throwable e) {
            if ("{}: flush {}".equals(text) && args[0].toString().startsWith(manager.id() + "@")) {
              answers.join();
            }
            return FilterReply.NEUTRAL;
          }
        });
  }

  private TestManager found(String... ids) throws Exception {
    group = new TestGroup(directory).timing(RaftTiming.IN_PROCESS).found(ids);
    group.awaitLeader().writeAndAwait("before");
    group.awaitOnAll("before");
    return group.awaitLeader();
  }

  @Test
  void theLeaderGivesWayAndCatchesUpWhenItsDiskAnswers() throws Exception {
    TestManager stalled = found("a", "b", "c");
    hang(stalled);
    var unused = stalled.write("held-up");

    group.awaitLeaderAfter(stalled.term()).writeAndAwait("during");
    assertThat(stalled.leads()).isFalse();
    stalled.await("the trouble", one -> one.log.trouble().isPresent());
    assertThat(stalled.log.trouble().orElseThrow())
        .contains("cannot write", directory.resolve(stalled.id()).toString());

    answers.complete(null);
    stalled.await("the recovery", one -> one.has("during") && one.log.trouble().isEmpty());
  }

  @Test
  void theOnlyManagerKeepsTheLeadAndCompletesItsWrite() throws Exception {
    TestManager stalled = found("a");
    hang(stalled);
    CompletableFuture<Void> write = stalled.write("held-up").toCompletableFuture();
    stalled.await("the trouble", one -> one.log.trouble().isPresent());

    answers.complete(null);
    write.get();
    assertThat(stalled.lost()).isZero();
  }
}
