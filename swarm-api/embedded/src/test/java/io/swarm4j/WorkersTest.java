package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.internal.StopState;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the code of declared workers in an embedded swarm. */
@Timeout(120)
class WorkersTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static Swarm.Builder swarm(Workers.Builder workers) {
    return Swarm.builder().network(false).declare(workers.build());
  }

  @Test
  void aSingletonGetsAHigherTokenAfterAFailureAndAfterAMove() throws Exception {
    BlockingQueue<Lease> leases = new LinkedBlockingQueue<>();
    AtomicInteger starts = new AtomicInteger();
    Workers.Code<Lease> billing =
        lease -> {
          leases.add(lease);
          if (starts.incrementAndGet() == 1) {
            throw new IllegalStateException("no database");
          }
          lease.awaitEnd();
        };
    try (Swarm swarm = swarm(Workers.builder().singleton("billing", billing)).workers(1).start()) {
      Lease failed = leases.take();
      Lease moved = leases.take();
      assertThat(moved.isHeld()).isTrue();

      Task task = swarm.view().task(moved.task().id());
      swarm.nodes().availability(task.nodeId().toString(), Availability.DRAIN);
      Lease last = leases.take();

      assertThat(moved.isHeld()).isFalse();
      assertThat(moved.token()).isGreaterThan(failed.token()).isLessThan(last.token());
    }
  }

  @Test
  void aSwarmThatIsOpenedAgainStartsItsSingletonWithAHigherToken(@TempDir Path data)
      throws Exception {
    BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
    Workers.Code<Lease> billing =
        lease -> {
          tokens.add(lease.token());
          lease.awaitEnd();
        };
    long last = 0;
    for (int i = 0; i < 3; i++) {
      Swarm swarm =
          swarm(Workers.builder().singleton("billing", billing)).dataDirectory(data).start();
      try (swarm) {
        long token = tokens.take();
        assertThat(token).isGreaterThan(last);
        last = token;
      }
    }
  }

  @Test
  void historyRecordsThatAForcedRemovalSkippedALease() throws Exception {
    try (Swarm swarm =
        swarm(Workers.builder().sharded("consume", 2, Lease::awaitEnd)).workers(1).start()) {
      swarm.services().awaitConverged("consume", LIMIT);
      Task held = swarm.nodes().tasks("w1").get(0);

      swarm.nodes().remove("w1", true);

      swarm.services().awaitConverged("consume", LIMIT);
      assertThat(swarm.history().ofTask(held.id().toString())).asString().contains("by force");
    }
  }

  @Test
  void shardsKnowIndexAndCountAndAreSpreadFromTheStart() throws Exception {
    BlockingQueue<String> started = new LinkedBlockingQueue<>();
    Workers.Code<Shard> consume =
        shard -> {
          started.add(shard.index() + "/" + shard.count());
          shard.awaitEnd();
        };
    try (Swarm swarm = swarm(Workers.builder().sharded("consume", 3, consume)).workers(2).start()) {
      assertThat(swarm.services().tasks("consume"))
          .extracting(Task::nodeId)
          .doesNotHaveDuplicates();
      assertThat(List.of(started.take(), started.take(), started.take()))
          .containsExactlyInAnyOrder("0/3", "1/3", "2/3");
    }
  }

  @Test
  void aSwarmThatIsOpenedAgainFollowsTheNewDeclarations(@TempDir Path data) {
    Workers.Builder first =
        Workers.builder().singleton("kept", Lease::awaitEnd).singleton("gone", Lease::awaitEnd);
    Service kept;
    try (Swarm swarm =
        swarm(first.sharded("consume", 3, Lease::awaitEnd)).dataDirectory(data).start()) {
      swarm.services().awaitConverged("consume", LIMIT);
      kept = swarm.services().get("kept");
    }

    Workers.Builder next =
        Workers.builder().singleton("kept", Lease::awaitEnd).sharded("consume", 2, Lease::awaitEnd);
    try (Swarm swarm = swarm(next).dataDirectory(data).start()) {
      assertThat(swarm.services().list())
          .extracting(Service::name)
          .containsExactly("consume", "kept");
      assertThat(swarm.services().get("kept").id()).isEqualTo(kept.id());
      swarm.services().awaitConverged("consume", LIMIT);
      assertThat(swarm.services().health("consume").ready()).isEqualTo(2);
    }
  }

  @Test
  void aScheduledRunKnowsItsDueTimeAndOneThatFailsIsNotRepeated() throws Exception {
    BlockingQueue<Instant> dues = new LinkedBlockingQueue<>();
    Workers.Code<Call> report =
        call -> {
          dues.add(call.due().orElseThrow());
          throw new IllegalStateException("no printer");
        };
    try (Swarm swarm =
        swarm(Workers.builder().scheduled("report", "* * * * * *", report)).start()) {
      Instant first = dues.take();

      assertThat(dues.take()).isEqualTo(first.plusSeconds(1));
      assertThat(swarm.jobs().runs("report")).anyMatch(run -> run.state() == JobRun.State.FAILED);
    }
  }

  @Test
  void callsRunSideBySideAndEachGetsItsOwnResult() {
    CountDownLatch together = new CountDownLatch(16);
    Workers.Function greet =
        call -> {
          together.countDown();
          together.await();
          return "hello " + call.parameter("name");
        };
    try (Swarm swarm = swarm(Workers.builder().job("greet", List.of("name"), greet)).start()) {
      List<CompletableFuture<String>> calls = new ArrayList<>();
      for (int i = 0; i < 80; i++) {
        calls.add(
            swarm.jobs().callAsync("greet", Map.of("name", "" + i), LIMIT).toCompletableFuture());
      }

      assertThat(calls.stream().map(CompletableFuture::join))
          .isEqualTo(IntStream.range(0, 80).mapToObj(i -> "hello " + i).toList());
    }
  }

  @Test
  void parametersAndResultsAreDataWithinLimits() {
    Workers.Builder workers =
        Workers.builder()
            .job("echo", List.of("text"), call -> call.parameter("text"))
            .job("large", List.of(), call -> "x".repeat(16 * 1024 + 1))
            .job("broken", List.of(), call -> "" + Integer.parseInt("no number"));
    try (Swarm swarm = swarm(workers).start()) {
      Jobs jobs = swarm.jobs();
      for (String text :
          List.of("", "{{.Node.ID}} {{{ }}", "gr\u00fc\u00df\n\0", "{".repeat(4096))) {
        assertThat(jobs.call("echo", Map.of("text", text), LIMIT)).isEqualTo(text);
      }
      JobRun run = jobs.run("echo", Map.of("text", "{{ later"));
      assertThat(jobs.await("echo", run.iteration(), LIMIT).isActive()).isFalse();
      assertThat(jobs.result("echo", run.iteration())).contains("{{ later");

      assertThatThrownBy(() -> jobs.call("echo", Map.of("text", "x".repeat(4097)), LIMIT))
          .isInstanceOf(InvalidSpecException.class)
          .hasMessageContaining("4096 bytes");
      assertThatThrownBy(() -> jobs.call("echo", Map.of("txt", ""), LIMIT))
          .isInstanceOf(InvalidSpecException.class)
          .hasMessageContaining("[text]");
      assertThatThrownBy(() -> jobs.call("large", Map.of(), LIMIT))
          .isInstanceOf(ConflictException.class)
          .hasMessageContaining("at most 16384 bytes");
      assertThatThrownBy(() -> jobs.call("broken", Map.of(), LIMIT))
          .isInstanceOf(ConflictException.class)
          .hasMessageContaining("run 1 of job broken")
          .hasMessageContaining("NumberFormatException");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRunThatHasToLeaveItsNodeIsRepeatedOnlyIfItGivesUp(boolean givesUp) throws Exception {
    BlockingQueue<Call> attempts = new LinkedBlockingQueue<>();
    AtomicInteger count = new AtomicInteger();
    CountDownLatch mayFinish = new CountDownLatch(1);
    Workers.Function work =
        call -> {
          int attempt = count.incrementAndGet();
          attempts.add(call);
          if (attempt == 1 && givesUp) {
            call.awaitEnd();
          } else {
            mayFinish.await();
          }
          return "attempt " + attempt + " of run " + call.run();
        };
    try (Swarm swarm = swarm(Workers.builder().job("work", List.of(), work)).workers(1).start()) {
      CompletableFuture<String> result =
          swarm.jobs().callAsync("work", Map.of(), LIMIT).toCompletableFuture();
      Call first = attempts.take();
      CountDownLatch asked = new CountDownLatch(1);
      first.task().spawn(() -> whenStopping(first, asked));

      Task task = swarm.view().task(first.task().id());
      swarm.nodes().availability(task.nodeId().toString(), Availability.DRAIN);
      asked.await();
      mayFinish.countDown();

      assertThat(result.join()).isEqualTo("attempt " + (givesUp ? 2 : 1) + " of run 1");
      assertThat(count).hasValue(givesUp ? 2 : 1);
    }
  }

  /** Waits for the stop through an internal method, because the public ones make a run give up. */
  private static void whenStopping(Call call, CountDownLatch asked) {
    while (!((StopState) call.task()).mustEnd()) {
      Thread.onSpinWait();
    }
    asked.countDown();
  }

  @Test
  void invalidWorkerDeclarationsAreRefusedImmediately() {
    refused(all -> all.singleton("my worker", Lease::awaitEnd), "my worker");
    refused(all -> all.singleton("Billing", Lease::awaitEnd), "no other worker");
    refused(all -> all.sharded("consume", 0, Lease::awaitEnd), "consume.count: '0'");
    refused(all -> all.scheduled("report", "0 61 * * * *", call -> {}), "for the minute, not '61'");
    refused(all -> all.scheduled("report", "* *", call -> {}), "five fields");
    refused(all -> all.job("greet", List.of("a=b"), call -> ""), "a=b");
    refused(all -> all.version("main"), "1.4.0");
    refused(all -> all.customize("biling", spec -> spec), "[billing]");
    refused(all -> all.customize("billing", spec -> spec.withReplicas(2)), "mode");
    refused(all -> all.customize("billing", spec -> spec.withDisconnect(null)), "a fence");
  }

  private static void refused(Consumer<Workers.Builder> mistake, String hint) {
    Workers.Builder builder = Workers.builder().singleton("billing", Lease::awaitEnd);
    assertThatThrownBy(() -> mistake.accept(builder))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining(hint);
    assertThat(builder.build().specs()).hasSize(1);
  }

  @Test
  void zoneOffsetOfAScheduleIsStoredAsAZoneId() {
    Workers workers =
        Workers.builder().scheduled("report", "@daily", ZoneOffset.ofHours(2), call -> {}).build();

    assertThat(workers.specs().get(0).effectiveJob().schedule().zone()).isEqualTo("Etc/GMT-2");
  }
}
