package io.swarm4j.streams;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.swarm4j.Logs;
import io.swarm4j.Swarm;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.docker.DockerRuntime;
import io.swarm4j.docker.EngineProxy;
import io.swarm4j.docker.EngineProxy.Fate;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskId;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import io.swarm4j.testing.Polling;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLConnection;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Breaks each stream between the application, the manager, a node and its engine, at its start, in
 * its middle and before its end. The application must get everything, or be notified that the
 * stream broke.
 */
@Tag("integration")
@Tag("engines")
class BrokenStreamsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** The number of lines of a stream. They exceed all buffers on their way. */
  private static final int LINES = 8_000;

  private static final int WIDTH = 100;
  private static final String PRINT = "seq " + LINES + " | awk '{printf \"%099d\\n\", $1}'";
  private static final List<String> ALL =
      IntStream.rangeClosed(1, LINES)
          .mapToObj(line -> String.format(Locale.ROOT, "%099d", line))
          .toList();

  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.shared(1);

  private final Host host = HOSTS.host(0);
  @TempDir Path folder;
  private EngineProxy proxy;
  private Swarm swarm;
  private int commands;

  private enum Hop {
    APPLICATION,
    NODE,
    ENGINE
  }

  private enum Place {
    START(0),
    MIDDLE(LINES / 2),
    BEFORE_END(LINES - 1);

    final int line;

    Place(int line) {
      this.line = line;
    }
  }

  /** What the application has got. A stream that is not complete must be reported as broken. */
  private record Result(boolean complete, boolean reportedAsBroken) {}

  private interface Transfer {
    Result run(Hop hop, Place place) throws Exception;
  }

  @BeforeEach
  void start() throws IOException {
    proxy = new EngineProxy(folder.resolve("proxy.sock"), host.socket());
    startSwarm();
    String image = host.docker("image", "inspect", "-f", "{{.Id}}", "swarm4j/base");
    swarm
        .services()
        .create(
            ServiceSpec.of("db", image)
                .withConstraint("node.hostname==w1")
                .withStopGrace(Duration.ZERO)
                .withArgs("sh", "-c", PRINT + "; exec sleep 3600"));
    swarm.services().awaitConverged("db", LIMIT);
    Polling.until(
        "the whole log",
        () -> host.docker("logs", "--tail=1", container()).equals(ALL.get(LINES - 1)));
  }

  private String container() {
    return swarm.tasks().get("db.1").status().container().id();
  }

  private void startSwarm() {
    swarm =
        Swarm.builder()
            .workers(1)
            .faults(true)
            .dataDirectory(folder.resolve("data"))
            .runtime("w1", DockerRuntime.factory(docker -> docker.engine(proxy.address())))
            .start();
  }

  @AfterEach
  void stop() throws IOException {
    swarm.close();
    proxy.close();
  }

  @TestFactory
  Stream<DynamicTest> everyStreamIsCompleteOrReportedAsBroken() {
    Map<String, Transfer> streams = new LinkedHashMap<>();
    streams.put("log", (hop, place) -> readLog(LogQuery.ALL, hop, place));
    streams.put(
        "tail", (hop, place) -> readLog(LogQuery.builder().tail(LINES).build(), hop, place));
    streams.put(
        "tail of one stream",
        (hop, place) -> readLog(LogQuery.builder().tail(LINES).stderr(false).build(), hop, place));
    streams.put("followed log", (hop, place) -> readLog(LogQuery.FOLLOW, hop, place));
    streams.put("output of a command", this::readOutput);
    streams.put("input of a command", this::writeInput);
    List<DynamicTest> rows = new ArrayList<>();
    for (Place place : Place.values()) {
      for (Hop hop : Hop.values()) {
        streams.forEach((name, transfer) ->
            rows.add(
                dynamicTest(
                    name + " at " + hop + ", " + place, () -> check(transfer, hop, place))));
      }
      rows.add(
          dynamicTest(
              "events at ENGINE, " + place, () -> check(this::readEvents, Hop.ENGINE, place)));
    }
    return rows.stream();
  }

  private void check(Transfer transfer, Hop hop, Place place) throws Exception {
    TaskId task = swarm.tasks().get("db.1").id();
    try {
      assertThat(transfer.run(hop, place)).isNotEqualTo(new Result(false, false));
    } finally {
      proxy.rule(request -> Fate.PASS);
      swarm.detach();
      startSwarm();
    }
    swarm.services().awaitConverged("db", LIMIT);
    assertThat(swarm.tasks().get("db.1").id()).as("the task after the break").isEqualTo(task);
  }

  /**
   * Gives the first matching request to the engine a fate, and returns whether such a request has
   * come.
   */
  private AtomicBoolean once(String request, Fate fate) {
    AtomicBoolean seen = new AtomicBoolean();
    proxy.rule(line -> line.matches(request) && seen.compareAndSet(false, true) ? fate : Fate.PASS);
    return seen;
  }

  private static Fate cutOfResponse(Place place, boolean endless) {
    return place == Place.BEFORE_END && !endless
        ? new Fate.Answer(-20)
        : new Fate.CutAfter(place.line * WIDTH);
  }

  private Result readLog(LogQuery query, Hop hop, Place place) {
    AtomicBoolean cut =
        hop == Hop.ENGINE
            ? once("GET .*/logs.*", cutOfResponse(place, query.follow()))
            : new AtomicBoolean(true);
    List<String> lines = new ArrayList<>();
    try (Logs logs = swarm.services().logs("db", query)) {
      while (true) {
        if (lines.size() == place.line && hop == Hop.NODE) {
          swarm.faults().kill("w1").close();
        } else if (lines.size() == place.line && hop == Hop.APPLICATION) {
          swarm.detach();
        }
        if ((query.follow() && lines.size() == LINES) || !logs.hasNext()) {
          break;
        }
        lines.add(logs.next().text());
      }
      assertThat(cut).isTrue();
      assertThat(ALL.subList(0, lines.size()).equals(lines))
          .as("each line is whole and comes once")
          .isTrue();
      return new Result(lines.size() == LINES, !logs.gaps().isEmpty());
    }
  }

  /** Breaks a command's stream at a hop that is not the engine. */
  private void breakAt(Hop hop) throws IOException {
    if (hop == Hop.APPLICATION) {
      throw new IOException("the application's stream has failed");
    } else if (hop == Hop.NODE) {
      swarm.faults().kill("w1").close();
    }
  }

  private Result readOutput(Hop hop, Place place) throws Exception {
    if (hop == Hop.ENGINE) {
      once("POST .*/exec/.*/start", cutOfResponse(place, false));
    }
    AtomicInteger received = new AtomicInteger();
    OutputStream output =
        new OutputStream() {
          @Override
          public void write(int value) throws IOException {
            if (received.get() == place.line * WIDTH) {
              breakAt(hop);
            }
            received.incrementAndGet();
          }
        };
    boolean failed =
        fails(
            PRINT,
            new ExecStreams(
                InputStream.nullInputStream(), output, OutputStream.nullOutputStream()));
    return new Result(received.get() == LINES * WIDTH, failed);
  }

  private Result writeInput(Hop hop, Place place) throws Exception {
    if (hop == Hop.ENGINE) {
      once("POST .*/exec/.*/start", new Fate.CutInputAfter(WIDTH + place.line * (WIDTH - 1)));
    }
    InputStream input =
        new InputStream() {
          private int sent;

          @Override
          public int read(byte[] into, int offset, int length) throws IOException {
            if (sent == place.line * WIDTH) {
              breakAt(hop);
            }
            int count = Math.min(length, WIDTH - sent % WIDTH);
            sent += count;
            return sent > LINES * WIDTH ? -1 : count;
          }

          @Override
          public int read() {
            throw new AssertionError("the input is read in blocks");
          }
        };
    String file = "/tmp/import-" + ++commands;
    // Docker's protocol shows a broken connection with certainty only while the command still runs.
    String rest = hop == Hop.ENGINE ? "; while :; do sleep 60; done" : "";
    boolean failed =
        fails(
            "cat | wc -c > " + file + rest + " # importer",
            new ExecStreams(
                input, OutputStream.nullOutputStream(), OutputStream.nullOutputStream()));
    Polling.until(
        "the end of the command", () -> !host.docker("top", container()).contains("importer"));
    String imported = host.docker("exec", container(), "sh", "-c", "cat " + file + " || true");
    // When its own connection breaks, the engine ends the input, and nothing can prevent that.
    if (hop != Hop.ENGINE) {
      assertThat(imported)
          .as("the bytes before a normal end of input")
          .isIn("", "" + LINES * WIDTH);
    }
    return new Result(imported.equals("" + LINES * WIDTH), failed);
  }

  private boolean fails(String line, ExecStreams streams) throws Exception {
    return swarm
        .tasks()
        .exec("db.1", List.of("sh", "-c", line), streams)
        .handle((code, failure) -> failure != null)
        .toCompletableFuture()
        .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  /**
   * Reads the engine's events of three volumes from the Engine API, and cuts the connections before
   * one of them.
   */
  private Result readEvents(Hop hop, Place place) throws IOException {
    try (EngineApi api =
            EngineApi.of(swarm, "w1")
                .engine(proxy.address())
                .openTcp(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .start();
        BufferedReader events = open(api)) {
      List<String> names =
          Stream.of(Place.values()).map(each -> hop + "-" + place + "-" + each).toList();
      for (String name : names) {
        if (name.endsWith("-" + place)) {
          proxy.cutAll();
        }
        host.docker("volume", "create", name);
        assertThat(events.readLine()).contains(name);
      }
      return new Result(true, false);
    }
  }

  private static BufferedReader open(EngineApi api) throws IOException {
    int port = URI.create(api.hosts().get(0)).getPort();
    String filter = URLEncoder.encode("{\"type\":{\"volume\":true}}", UTF_8);
    URLConnection connection =
        URI.create(
                "http://127.0.0.1:"
                    + port
                    + "/v1.41/events?since="
                    + Instant.now().getEpochSecond()
                    + "&filters="
                    + filter)
            .toURL()
            .openConnection();
    connection.setReadTimeout((int) LIMIT.toMillis());
    return new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
  }
}
