package io.swarm4j.engine.internal.callers;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ResponseBufferLimiterTest {
  private static final int LIMIT = 1_000_000;

  private final VirtualTime time = new VirtualTime(1);
  private final ResponseBufferLimiter backlog =
      new ResponseBufferLimiter(time.newLoop("api"), LIMIT);

  @Test
  void manyScopesStayWithinOneBoundAndMakeRoomForALargerAnswer() {
    List<StalledClient> clients = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      clients.add(ask("noisy" + i, 50_000));
      assertThat(clients.stream().mapToLong(StalledClient::pending).sum()).isLessThan(LIMIT);
    }
    assertThat(clients).filteredOn(client -> !client.aborted.isDone()).hasSize(19);
    assertThat(ask("quiet", LIMIT / 2).aborted).isNotDone();
  }

  @Test
  void aPausedClientOutlastsAScopeThatKeepsOpeningStreams() {
    StalledClient paused = ask("quiet", 50_000);
    time.advance(Duration.ofHours(1));
    List<StalledClient> noisy =
        IntStream.range(0, 200).mapToObj(i -> ask("noisy", 50_000)).toList();

    assertThat(paused.aborted).isNotDone();
    assertThat(noisy.get(0).aborted).isDone();
  }

  @Test
  void bytesThatClientsHaveReadNoLongerCountTowardsTheLimit() {
    StalledClient paused = ask("acme", 50_000);
    for (int i = 0; i < 20; i++) {
      StalledClient reading = ask("bolt", LIMIT / 2);
      assertThat(reading.aborted).isNotDone();
      reading.takeAll();
    }
    assertThat(paused.aborted).isNotDone();
  }

  @Test
  void singleResponseMayExceedTheLimit() {
    assertThat(ask("acme", 2 * LIMIT).aborted).isNotDone();
  }

  @Test
  void tinyWritesCountWithTheirOverhead() {
    StalledClient client =
        stream(sink -> IntStream.range(0, 3000).forEach(i -> sink.write(new byte[1])), 0);
    ask("bolt", LIMIT / 2);
    assertThat(client.aborted).isDone();
  }

  @Test
  void theUnsentRestOfAnAnswerCounts() {
    StalledClient client = stream(sink -> sink.write(new byte[1]), LIMIT);
    ask("bolt", 50_000);
    assertThat(client.aborted).isDone();
  }

  @Test
  void theBuffersOfASourceCountAlthoughNothingIsWritten() {
    AtomicLong buffered = new AtomicLong();
    StalledClient noisy = follow("noisy", buffered);
    StalledClient quiet = follow("quiet", new AtomicLong(50_000));
    time.advance(Duration.ofSeconds(1));
    assertThat(noisy.aborted).isNotDone();

    buffered.set(LIMIT);
    time.advance(Duration.ofSeconds(1));

    assertThat(noisy.aborted).isDone();
    assertThat(quiet.aborted).isNotDone();
  }

  @Test
  void aSingleSourceCannotGrowWithoutBound() {
    AtomicLong buffered = new AtomicLong(LIMIT + 1);
    StalledClient client = follow("acme", buffered);
    time.advance(Duration.ofSeconds(1));
    assertThat(client.aborted).isNotDone();

    buffered.set(3L * LIMIT);
    time.advance(Duration.ofSeconds(1));

    assertThat(client.aborted).isDone();
  }

  private StalledClient follow(String scope, AtomicLong buffered) {
    return new StalledClient(
        backlog.count(scope, new Response.Streamed(200, Map.of(), sink -> {}), buffered::get));
  }

  private StalledClient stream(Response.Source source, long kept) {
    return new StalledClient(
        backlog.count("acme", new Response.Streamed(200, Map.of(), source), kept));
  }

  private StalledClient ask(String scope, int bytes) {
    time.advance(Duration.ofMillis(10));
    return new StalledClient(
        backlog.count(scope, Response.of(200, "text/plain", new byte[bytes]), 0));
  }
}
