package io.swarm4j.docker.internal.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.Warnings;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Timer;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.ForwardingLoop;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests requests to a scripted engine on a Unix socket, with timers that the test fires. */
@Timeout(60)
class EngineDeadlinesTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String CHUNKED = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";

  private final ManualTimers timers = new ManualTimers();
  private final Closeables resources = new Closeables();
  private ServerSocketChannel socket;
  private EngineAddress address;

  /** Keeps the timers that have not been cancelled. */
  private static final class ManualTimers extends ForwardingLoop {
    private record Alarm(Duration delay, Runnable task) {}

    private final Set<Alarm> pending = ConcurrentHashMap.newKeySet();

    private volatile Duration expired = Duration.ZERO;

    ManualTimers() {
      super(new VirtualTime(1).newLoop("timers"));
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
      Alarm alarm = new Alarm(delay, task);
      pending.add(alarm);
      if (delay.equals(expired)) {
        task.run();
      }
      return () -> pending.remove(alarm);
    }

    /** Fires the timers with the delay, including those that are set later. */
    void expire(Duration delay) {
      expired = delay;
      fire(delay);
    }

    void fire(Duration delay) {
      pending.stream()
          .filter(alarm -> alarm.delay.equals(delay))
          .forEach(alarm -> alarm.task.run());
    }

    @Override
    public void close() {}
  }

  @BeforeEach
  void listen(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("engine.sock");
    socket =
        resources.own(
            ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(file)));
    address = EngineAddress.of("unix://" + file);
  }

  @AfterEach
  void close() {
    resources.close();
  }

  private static <T> Future<T> begin(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  /** Accepts a connection, reads the head of its request, and sends the text. */
  private SocketChannel answer(String text) throws IOException {
    SocketChannel client = resources.own(socket.accept());
    BufferedReader request = new BufferedReader(Channels.newReader(client, US_ASCII));
    assertThat(request.lines().takeWhile(line -> !line.isEmpty()).toList())
        .contains("Host: docker");
    client.write(US_ASCII.encode(text));
    return client;
  }

  private SocketChannel answerPing() throws IOException {
    return answer("HTTP/1.1 200 OK\r\nApi-Version: 1.44\r\nContent-Length: 2\r\n\r\nOK");
  }

  private EngineConnection connect() throws Exception {
    Future<EngineConnection> opening = begin(() -> EngineConnection.open(address, LIMIT, timers));
    answerPing().close();
    return resources.own(opening.get());
  }

  @Test
  void theConnectionToASilentEngineWarnsAndThenFailsWithTheRemedy() throws Exception {
    try (Warnings warnings = new Warnings()) {
      Future<?> opening = begin(() -> EngineConnection.open(address, LIMIT, timers));
      answer("");
      timers.fire(Duration.ofSeconds(10));
      assertThat(warnings.await(address.toString(), Duration.ofSeconds(30))).isTrue();
      assertThat(opening).isNotDone();

      timers.fire(LIMIT);

      assertThatThrownBy(opening::get)
          .cause()
          .isInstanceOf(UnavailableException.class)
          .hasMessageContainingAll("no Docker Engine answers at " + address, "restart the engine");
    }
  }

  @Test
  void anInterruptEndsAConnectionAttemptWithoutALimit() throws Exception {
    FutureTask<?> opening =
        new FutureTask<>(() -> EngineConnection.open(address, Duration.ZERO, timers));
    Thread waiting = Thread.ofPlatform().daemon().start(opening);
    answer("");

    waiting.interrupt();

    assertThatThrownBy(opening::get).cause().hasMessageContaining("was interrupted");
  }

  @Test
  void shortRequestsWaitInLineButAnUrgentOneDoesNot() throws Exception {
    EngineConnection engine = connect();
    List<SocketChannel> unanswered = new ArrayList<>();
    for (int i = 0; i < EngineHttp.MAX_SHORT_REQUESTS; i++) {
      begin(() -> engine.get("/info", Map.of()));
      unanswered.add(answer(""));
    }
    FutureTask<?> late = new FutureTask<>(() -> engine.get("/info", Map.of()));
    Thread waiting = Thread.ofPlatform().daemon().start(late);
    while (waiting.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    BlockingWork urgent = resources.own(EngineThreads.urgent(new RealTime(), "urgent", timers));

    Future<Integer> stop =
        urgent.call(() ->
            engine.post("/containers/web/kill", JsonNodeFactory.instance.objectNode()).status());
    answer("HTTP/1.1 204 No Content\r\n\r\n");
    assertThat(stop.get()).isEqualTo(204);
    assertThat(late).isNotDone();

    unanswered.getFirst().close();
    answer("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}");
    assertThat(late.get()).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "HTTP/1.1 200 OK\r\nServer: ",
        CHUNKED,
        CHUNKED + "2\r\n{\"\r\n",
        "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{"
      })
  void aCallWhoseResponseStallsAnywhereEndsAsAnOutage(String beginning) throws Exception {
    EngineConnection engine = connect();
    Future<?> call = begin(() -> engine.calls().inspectContainerCmd("web").exec());
    answer(beginning);

    timers.fire(LIMIT);

    assertThatThrownBy(call::get)
        .matches(EngineFailures::isOutage)
        .rootCause()
        .hasMessageContaining("has not answered GET /v1.44/containers/web/json within");
  }

  @Test
  void anUpgradeThatGetsNoAnswerTimesOut() throws Exception {
    EngineConnection engine = connect();
    Future<?> call = begin(() -> HijackedStream.open(engine, "/v1.44/exec/a/start", ""));
    answer("");

    timers.expire(LIMIT);

    assertThatThrownBy(call::get).hasCauseInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void aDownloadThatFallsSilentTimesOut() throws Exception {
    EngineConnection engine = connect();
    Future<?> call = begin(() -> new ArchiveRequest(engine, "web", "/data").download());
    answer(CHUNKED);

    timers.expire(LIMIT.multipliedBy(4));

    assertThatThrownBy(call::get).hasCauseInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void anUpgradedStreamHasNoDeadlineAndKeepsTheBytesBehindItsHeaders() throws Exception {
    EngineConnection engine = connect();
    Future<HijackedStream> call =
        begin(() -> HijackedStream.open(engine, "/v1.44/exec/a/start", ""));
    SocketChannel client = answer("HTTP/1.1 101 UPGRADED\r\nUpgrade: tcp\r\n\r\nearly");
    HijackedStream stream = resources.own(call.get());
    assertThat(timers.pending).isEmpty();
    client.close();

    ByteArrayOutputStream output = new ByteArrayOutputStream();
    stream.receive(true, new ExecStreams(InputStream.nullInputStream(), output, output));

    assertThat(output.toString(US_ASCII)).isEqualTo("early");
  }

  @Test
  void eachRequestHasAConnectionOfItsOwnAndClosesIt() throws Exception {
    EngineConnection engine = connect();
    Future<?> call = begin(Executors.callable(engine::ping));
    SocketChannel client = answerPing();
    call.get();

    assertThat(client.read(ByteBuffer.allocate(1))).isNegative();
    assertThat(timers.pending).isEmpty();
  }

  @Test
  void closingTheConnectionEndsItsRequests() throws Exception {
    EngineConnection engine = connect();
    Future<?> call = begin(Executors.callable(engine::ping));
    answer("");

    engine.close();

    assertThatThrownBy(call::get).hasCauseInstanceOf(UncheckedIOException.class);
    assertThatThrownBy(engine::ping).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void aLineBreakInAPathIsRefused() throws Exception {
    EngineConnection engine = connect();

    assertThatThrownBy(() -> engine.get("/info HTTP/1.1\r\nX: y", Map.of()))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      textBlock =
          """
          GET /_ping CALL
          GET /v1.44/images/events/json CALL
          GET /v1.44/containers/events/json CALL
          GET /v1.44/events?since=1&until=2 CALL
          POST /v1.44/containers/a/kill?signal=SIGTERM CALL
          POST /v1.44/containers/create?name=build SLOW_CALL
          POST /v1.44/containers/a/start SLOW_CALL
          POST /v1.44/containers/a/stop?t=0 SLOW_CALL
          POST /v1.44/containers/a/wait?condition=removed SLOW_CALL
          POST /v1.44/images/create?fromSrc=-&repo=a SLOW_CALL
          DELETE /v1.44/volumes/archive SLOW_CALL
          GET /v1.44/containers/a/logs?stdout=true TRANSFER
          PUT /v1.44/containers/a/archive?path=%2F TRANSFER
          GET /v1.44/containers/a/logs?stdout=true&follow=true STREAM
          GET /v1.44/events?since=1 STREAM
          POST /v1.44/containers/a/wait STREAM
          POST /v1.44/containers/a/attach?stream=1 STREAM
          POST /v1.44/exec/a/start STREAM
          POST /v1.44/images/create?tag=1&fromImage=a SLOW_STREAM
          POST /v1.44/build?t=a SLOW_STREAM
          """)
  void eachRequestGetsTheDeadlineThatSuitsIt(String method, String target, RequestKind kind) {
    assertThat(RequestKind.of(method, target)).isEqualTo(kind);
  }
}
