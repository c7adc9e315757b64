package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A call that its caller has ended is neither run again nor forwarded. */
class AbandonedCallsTest {
  private static final ServiceSpec WEB = ServiceSpec.of("web", "web:1").withReplicas(0);
  private static final Duration LONG = Duration.ofMinutes(2);

  private static Records<String> notes(Swarm swarm) {
    return swarm.records("note", Records.Codec.TEXT);
  }

  static Stream<Arguments> callsAndEndings() {
    List<Function<Swarm, CompletionStage<?>>> calls =
        List.of(
            swarm -> swarm.transactAsync("r", tx -> tx.put(notes(swarm), "cursor", "old")),
            swarm -> swarm.services().createAsync(WEB.withName("other")),
            swarm -> swarm.services().updateAsync("web", spec -> spec.withImage("web:2")),
            swarm -> swarm.secrets().createAsync(SecretSpec.of("key", "hush")),
            swarm -> swarm.jobs().runAsync("job", Map.of()),
            swarm -> swarm.jobs().callAsync("job", Map.of(), LONG));
    List<Consumer<CompletableFuture<?>>> endings =
        List.of(
            future -> future.cancel(false),
            future -> future.completeExceptionally(new TimeoutException("as orTimeout does")));
    return calls.stream().flatMap(call -> endings.stream().map(end -> Arguments.of(call, end)));
  }

  @ParameterizedTest
  @MethodSource("callsAndEndings")
  void aCallWhoseFutureWasEndedWritesNothing(
      Function<Swarm, CompletionStage<?>> call, Consumer<CompletableFuture<?>> ending)
      throws Exception {
    VirtualTime time = new VirtualTime(1);
    try (LaggingFollower managers = new LaggingFollower(time)) {
      managers.leader.services().create(WEB);
      managers
          .leader
          .services()
          .create(
              ServiceSpec.of("job", "job")
                  .withMode(new ServiceMode.ReplicatedJob(1, 1))
                  .withJob(JobPolicy.AT_ONCE.withOnRequest(true)));
      managers.catchUp();
      managers.loseRequests();

      CompletableFuture<?> future = call.apply(managers.follower).toCompletableFuture();
      time.advance(Duration.ofSeconds(5));
      ending.accept(future);
      managers.heal();
      time.advance(LONG);

      assertThat(future).isCompletedExceptionally();
      assertThat(managers.sends()).isZero();
    }
  }

  @Test
  @Timeout(60)
  void aWriteThatIsInterruptedDuringAdmissionIsNotRunAgain() throws Exception {
    Thread caller = Thread.currentThread();
    CompletableFuture<Void> callerHasLeft = new CompletableFuture<>();
    Admission hook =
        request -> {
          if (request.name().equals("note/cursor")) {
            caller.interrupt();
            callerHasLeft.join();
          }
        };
    try (Swarm swarm = Swarm.builder().network(false).admission(hook).start()) {
      assertThatThrownBy(() -> notes(swarm).put("cursor", "old"))
          .isInstanceOf(UnavailableException.class);
      assertThat(Thread.interrupted()).isTrue();
      callerHasLeft.complete(null);

      IntStream.range(0, 20).forEach(i -> notes(swarm).put("later", "write " + i));

      assertThat(notes(swarm).find("cursor")).isEmpty();
    }
  }
}
