package io.swarm4j.docker.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.exception.DockerException;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.time.RealTime;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks which reads the concurrent callers of {@link SharedReads} share. */
@Timeout(60)
class SharedReadsTest {
  private final AtomicInteger begun = new AtomicInteger();
  private final CompletableFuture<Boolean> answer = new CompletableFuture<>();
  private final SharedReads<String> reads =
      new SharedReads<>(
          new RealTime(),
          EngineAddress.of("unix:///unused"),
          name -> {
            int number = begun.incrementAndGet();
            if (!answer.join()) {
              throw new DockerException("refused", 500);
            }
            return name + number;
          });

  private record Caller(Thread thread, FutureTask<String> result) {}

  private Caller waitingCaller() {
    FutureTask<String> result = new FutureTask<>(() -> reads.get("a"));
    Thread thread = Thread.ofPlatform().start(result);
    while (!(LockSupport.getBlocker(thread) instanceof ForkJoinPool.ManagedBlocker)
        || begun.get() == 0) {
      Thread.onSpinWait();
    }
    return new Caller(thread, result);
  }

  @Test
  void callersThatArriveDuringAReadShareTheNextOne() throws Exception {
    Caller first = waitingCaller();
    List<Caller> later = Stream.generate(this::waitingCaller).limit(50).toList();

    answer.complete(true);

    assertThat(first.result().get()).isEqualTo("a1");
    assertThat(later).allSatisfy(caller -> assertThat(caller.result().get()).isEqualTo("a2"));
    assertThat(reads.get("b")).isEqualTo("b3");
  }

  @Test
  void anInterruptEndsOnlyTheWaitOfItsOwnCaller() throws Exception {
    Caller first = waitingCaller();
    Caller interrupted = waitingCaller();
    Caller other = waitingCaller();

    interrupted.thread().interrupt();

    assertThatThrownBy(interrupted.result()::get)
        .hasRootCauseInstanceOf(InterruptedIOException.class);
    answer.complete(true);
    assertThat(List.of(first.result().get(), other.result().get())).containsExactly("a1", "a2");
  }

  @Test
  void aCallerGetsTheEnginesOwnFailure() {
    answer.complete(false);

    assertThatThrownBy(reads::get).isInstanceOf(DockerException.class);
  }
}
