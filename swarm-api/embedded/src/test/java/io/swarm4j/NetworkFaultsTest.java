package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests each network fault on each route between a client on w1 and an echo server on w2. */
@Timeout(60)
@Tag("slow")
class NetworkFaultsTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final int TIMEOUT_MILLIS = 60;
  private static final int ECHO = 7000;
  private static final int HANDED_OVER = 7001;

  private static final Map<String, JvmTask> TASKS = new ConcurrentHashMap<>();
  private static final BlockingQueue<Socket> ACCEPTED = new LinkedBlockingQueue<>();
  private static Swarm swarm;
  private static Faults faults;

  enum Way {
    TASK_TO_TASK("tasks.echo"),
    VIRTUAL_ADDRESS("echo");

    private final String host;

    Way(String host) {
      this.host = host;
    }

    Socket open(int port) throws IOException {
      return TASKS.get("client.1").connect(host, port);
    }

    InetSocketAddress address() throws IOException {
      return TASKS.get("client.1").reach(host, ECHO);
    }
  }

  @BeforeAll
  static void start() {
    swarm =
        Swarm.builder()
            .workers(2)
            .faults(true)
            .cluster(ClusterSpec.DEFAULT.withHeartbeatPeriod(Duration.ofMinutes(5)))
            .image("echo", NetworkFaultsTest::echo, image -> image.expose(ECHO, HANDED_OVER))
            .image(
                "idle",
                task -> {
                  TASKS.put(task.name(), task);
                  task.listening(1);
                  task.awaitStop();
                },
                image -> image.expose(1))
            .start();
    faults = swarm.faults();
    swarm.networks().create(NetworkSpec.overlay("net"));
    run(on("w2", "echo", "echo").withPort(0, ECHO));
    run(on("w1", "client", "idle"));
    run(on("w2", "neighbour", "idle"));
  }

  private static void echo(JvmTask task) throws Exception {
    task.serve(ECHO, client -> client.getInputStream().transferTo(client.getOutputStream()));
    task.serve(
        HANDED_OVER,
        client -> {
          ACCEPTED.add(client);
          task.awaitStop();
        });
    task.awaitStop();
  }

  private static ServiceSpec on(String node, String name, String image) {
    return ServiceSpec.of(name, image).withNetwork("net").withConstraint("node.hostname==" + node);
  }

  private static void run(ServiceSpec spec) {
    swarm.services().create(spec);
    swarm.services().awaitConverged(spec.name(), LIMIT);
  }

  @AfterEach
  void heal() {
    faults.heal();
  }

  @AfterAll
  static void close() {
    swarm.close();
  }

  static Stream<Arguments> silences() {
    return Stream.of(
            fault("nodes", f -> f.partition(List.of("w1"), List.of("m1", "w2"))),
            fault("services", f -> f.between("echo", "client").partition()),
            fault("slot and node", f -> f.partition(List.of("echo.1"), List.of("w1"))),
            fault("isolated server", f -> f.isolation("echo")),
            fault("isolated node", f -> f.isolation("w1")),
            fault("no requests", f -> f.cut("client", "echo")),
            fault("no answers", f -> f.cut("w2", "w1")),
            fault("mute", f -> f.muteness("client.1")),
            fault("deaf", f -> f.deafness("w1")))
        .flatMap(fault -> Stream.of(Way.values()).map(way -> Arguments.of(fault, way)));
  }

  private static Named<Function<Faults, Faults.Active>> fault(
      String name, Function<Faults, Faults.Active> inject) {
    return Named.of(name, inject);
  }

  @ParameterizedTest
  @MethodSource("silences")
  void aCutIsSilenceForOpenAndNewConnections(Function<Faults, Faults.Active> inject, Way way)
      throws IOException {
    try (Socket open = way.open(ECHO)) {
      assertEchoes(open);

      try (var cut = inject.apply(faults);
          Socket fresh = new Socket()) {
        assertSilent(open);
        assertThatThrownBy(() -> fresh.connect(way.address(), TIMEOUT_MILLIS))
            .isInstanceOf(SocketTimeoutException.class);
      }

      assertThat(read(open)).as("what was sent during the cut").isEqualTo(2);
      try (Socket later = way.open(ECHO)) {
        assertEchoes(later);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void tasksOfAnIsolatedNodeStillReachEachOther(Way way) throws IOException {
    try (var cut = faults.isolation("w2");
        Socket near = TASKS.get("neighbour.1").connect(way.host, ECHO)) {
      assertEchoes(near);
    }
  }

  @Test
  void anAddressFromBeforeTheCutLeadsIntoSilenceAndAnAttemptOutlastsTheCut() throws Exception {
    InetSocketAddress before = Way.VIRTUAL_ADDRESS.address();
    Faults.Active cut = faults.between("client", "echo").partition();
    InetSocketAddress during = Way.VIRTUAL_ADDRESS.address();
    try (Socket early = new Socket(before.getAddress(), before.getPort());
        SocketChannel attempt = SocketChannel.open()) {
      attempt.configureBlocking(false);
      assertThat(attempt.connect(during)).isFalse();
      assertSilent(early);

      cut.close();

      assertThat(read(early)).isEqualTo(2);
      attempt.configureBlocking(true);
      assertThat(attempt.finishConnect()).isTrue();
      assertEchoes(attempt.socket());
    }
  }

  @ParameterizedTest
  @EnumSource
  void aOneWayCutCarriesTheOtherDirectionAndHoldsBackAReset(Way way) throws Exception {
    try (Socket client = way.open(HANDED_OVER)) {
      Socket server = ACCEPTED.poll(30, TimeUnit.SECONDS);
      try (var cut = faults.cut("echo", "client")) {
        client.getOutputStream().write(7);
        assertThat(read(server)).isEqualTo(7);

        server.setSoLinger(true, 0);
        server.close();
        assertSilent(client);
      }
      assertThatThrownBy(() -> read(client)).isInstanceOf(SocketException.class);
    }
  }

  @Test
  void aPublishedPortIsCutOffFromTasksOnOtherNodes() throws IOException {
    URI uri = swarm.services().uri("echo", ECHO);
    try (Socket open = new Socket(uri.getHost(), uri.getPort())) {
      assertEchoes(open);
      try (var cut = faults.partition(List.of("m1"), List.of("w2"));
          Socket fresh = new Socket(uri.getHost(), uri.getPort())) {
        assertSilent(open);
        assertSilent(fresh);
      }
      assertThat(read(open)).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aResetEndsOpenAndNewConnectionsWhileItLasts(Way way) throws IOException {
    try (Socket open = way.open(ECHO)) {
      assertEchoes(open);
      try (var reset = faults.between("client", "echo").reset()) {
        assertThatThrownBy(() -> read(open)).isInstanceOf(SocketException.class);
        assertThatThrownBy(() -> assertEchoes(way.open(ECHO))).isInstanceOf(SocketException.class);
      }
    }
    try (Socket later = way.open(ECHO)) {
      assertEchoes(later);
    }
  }

  @ParameterizedTest
  @EnumSource
  void latencyAndBandwidthHoldDataBackUntilTheyEnd(Way way) throws IOException {
    Faults.Link link = faults.between("w1", "w2");
    try (Socket open = way.open(ECHO)) {
      try (var slow = link.latency(Duration.ofMinutes(10))) {
        assertSilent(open);
      }
      assertThat(read(open)).isEqualTo(2);
      try (var narrow = link.bandwidth(1)) {
        open.getOutputStream().write(new byte[600]);
        open.setSoTimeout(TIMEOUT_MILLIS);
        assertThatThrownBy(() -> open.getInputStream().readNBytes(600))
            .isInstanceOf(SocketTimeoutException.class);
      }
      assertThat(read(open)).isZero();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aSlowLineDeliversEveryByteInOrderAndThenTheEndOfTheStream(Way way) throws Exception {
    byte[] data = new byte[6 << 20];
    new Random(1).nextBytes(data);
    Faults.Link link = faults.between("client", "echo");
    try (var slow = link.latency(Duration.ofMillis(5));
        var narrow = link.bandwidth(40_000_000);
        Socket open = way.open(ECHO)) {
      CompletableFuture<byte[]> answer = new CompletableFuture<>();
      new Thread(() -> answer.complete(readAll(open))).start();
      open.getOutputStream().write(data);
      open.shutdownOutput();

      assertThat(answer.get(30, TimeUnit.SECONDS)).isEqualTo(data);
    }
  }

  @Test
  void aClosedPortRefusesAsItDoesWithoutRelays() {
    assertThatThrownBy(() -> Way.TASK_TO_TASK.open(ECHO + 9)).isInstanceOf(ConnectException.class);
  }

  @Test
  void codeThatPassesNoRelayMakesFaultsAroundItBeRefused() throws IOException {
    run(on("m1", "direct", "idle"));
    Faults.Active earlier = faults.isolation("direct");

    assertThat(TASKS.get("direct.1").resolve("echo")).isNotNull();

    assertThatThrownBy(earlier::close).hasMessageContaining("was incomplete");
    assertThatThrownBy(() -> faults.isolation("w2"))
        .isInstanceOf(ConflictException.class)
        .hasMessageContainingAll("isolation of w2 is refused", "task direct.1", "connect()");
    faults.between("client", "echo").partition().close();
    faults.serverOnly("direct");
    faults.isolation("w2").close();
  }

  @Test
  void badInputIsRefusedAndChangesNothing() {
    int before = faults.timeline().size();

    assertThatThrownBy(() -> faults.isolation("ecko"))
        .isInstanceOf(NotFoundException.class)
        .hasMessageContainingAll("'ecko'", "[m1, w1, w2]", "echo");
    assertThatThrownBy(() -> faults.kill("echo.2")).isInstanceOf(NotFoundException.class);
    assertThatThrownBy(() -> faults.partition(List.of("w1"), List.of("w1", "w2")))
        .isInstanceOf(InvalidSpecException.class);
    assertThatThrownBy(() -> faults.partition(List.of(), List.of("w2")))
        .isInstanceOf(InvalidSpecException.class);
    assertThatThrownBy(() -> faults.between("w1", "w2").bandwidth(0))
        .hasMessageContaining("bytesPerSecond");
    assertThatThrownBy(() -> faults.between("w1", "w2").latency(Duration.ofMillis(-1)))
        .hasMessageContaining("oneWay");
    assertThatThrownBy(() -> faults.powerOff("echo")).hasMessageContaining("a node");
    assertThatThrownBy(() -> faults.freeze("echo.1"))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("cannot be frozen");

    assertThat(faults.timeline()).hasSize(before);
  }

  private static void assertEchoes(Socket socket) throws IOException {
    socket.getOutputStream().write(1);
    assertThat(read(socket)).isEqualTo(1);
  }

  private static void assertSilent(Socket socket) throws IOException {
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.getOutputStream().write(2);
    assertThatThrownBy(() -> socket.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
  }

  private static int read(Socket socket) throws IOException {
    socket.setSoTimeout((int) LIMIT.toMillis());
    return socket.getInputStream().read();
  }

  private static byte[] readAll(Socket socket) {
    try {
      return socket.getInputStream().readAllBytes();
    } catch (IOException failure) {
      return new byte[0];
    }
  }

  @Test
  void theApplicationIsASideOfItsOwnAtEachNode() throws IOException {
    int port = swarm.services().uri("echo", ECHO).getPort();
    for (Object node : swarm.nodeAddresses().values()) {
      try (Socket outside = new Socket(node.toString().replace("/", ""), port);
          Socket inside = Way.VIRTUAL_ADDRESS.open(ECHO)) {
        assertThat(echoed(outside)).isEqualTo(7);

        try (var cut = faults.between(Faults.APPLICATION, "echo").partition()) {
          assertThat(echoed(inside)).isEqualTo(7);
          outside.setSoTimeout(TIMEOUT_MILLIS);
          assertThatThrownBy(() -> echoed(outside)).isInstanceOf(SocketTimeoutException.class);
        }
        outside.setSoTimeout(0);
        assertThat(outside.getInputStream().read()).isEqualTo(7);
      }
    }
    assertThat(faults.warnings()).noneMatch(text -> text.contains("@application"));
  }

  private static int echoed(Socket socket) throws IOException {
    socket.getOutputStream().write(7);
    return socket.getInputStream().read();
  }

  @Test
  void aFaultThatCannotHaveAnEffectIsRefusedOrReported() {
    assertThatThrownBy(() -> faults.between(Faults.APPLICATION, "client").partition())
        .hasMessageContaining("publish a port of the other side");
    assertThatThrownBy(() -> faults.kill(Faults.APPLICATION))
        .hasMessageContaining("only network faults");
    assertThatThrownBy(() -> faults.loseDisk("echo")).hasMessageContaining("is not a program");

    faults.between("m1", "neighbour").partition().close();

    assertThat(faults.warnings())
        .anyMatch(text -> text.contains("m1 and neighbour has affected no connection"));
  }
}
