package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests each network fault on each route between a client on w1 and an echo server on w2. A
 * subclass provides the tasks for one kind of runtime.
 */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class NetworkFaultsContract {
  protected static final Duration LIMIT = Duration.ofSeconds(30);
  protected static final int TIMEOUT_MILLIS = 60;
  protected static final int ECHO = 7000;
  protected static final int HANDED_OVER = 7001;

  protected Swarm swarm;
  protected Faults faults;

  /** The names by which a client reaches the echo server. */
  public enum Way {
    TASK_TO_TASK("tasks.echo"),
    VIRTUAL_ADDRESS("echo");

    public final String host;

    Way(String host) {
      this.host = host;
    }
  }

  /** Starts a swarm that can run the services {@link #echo} and {@link #client}. */
  protected abstract Swarm start(Swarm.Builder builder);

  /** Returns a service that echoes on {@link #ECHO}, and also accepts on {@link #HANDED_OVER}. */
  protected abstract ServiceSpec echo(String name);

  /** Returns a service whose tasks can {@link #open} connections. */
  protected abstract ServiceSpec client(String name);

  /** Opens a connection from a task to the echo server. */
  protected abstract Socket open(String slot, Way way, int port) throws IOException;

  /** Tries to connect from {@code client.1} to {@link #ECHO} within {@link #TIMEOUT_MILLIS}. */
  protected abstract void connectQuickly(Way way) throws IOException;

  /** Returns the server's end of the next connection to {@link #HANDED_OVER}. */
  protected abstract Socket handedOver() throws Exception;

  /** Returns whether the tasks are containers, which a test can reach without a published port. */
  protected boolean runsContainers() {
    return false;
  }

  @BeforeAll
  protected void startSwarm() {
    swarm =
        start(
            Swarm.builder()
                .workers(2)
                .faults(true)
                .cluster(ClusterSpec.DEFAULT.withHeartbeatPeriod(Duration.ofMinutes(5))));
    faults = swarm.faults();
    swarm.networks().create(NetworkSpec.overlay("net"));
    run(on("w2", echo("echo")).withPort(0, ECHO));
    run(on("w1", client("client")));
    run(on("w2", client("neighbour")));
  }

  private Socket open(Way way, int port) throws IOException {
    return open("client.1", way, port);
  }

  protected static ServiceSpec on(String node, ServiceSpec service) {
    return service.withNetwork("net").withConstraint("node.hostname==" + node);
  }

  protected void run(ServiceSpec spec) {
    swarm.services().create(spec);
    swarm.services().awaitConverged(spec.name(), LIMIT);
  }

  @AfterEach
  protected void heal() {
    faults.heal();
  }

  @AfterAll
  protected void close() {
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
  protected void aCutIsSilenceForOpenAndNewConnections(
      Function<Faults, Faults.Active> inject, Way way) throws IOException {
    try (Socket open = open(way, ECHO)) {
      assertEchoes(open);

      try (var cut = inject.apply(faults)) {
        assertSilent(open);
        assertThatThrownBy(() -> connectQuickly(way)).isInstanceOf(SocketTimeoutException.class);
      }

      assertThat(read(open)).as("what was sent during the cut").isEqualTo(2);
      try (Socket later = open(way, ECHO)) {
        assertEchoes(later);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  protected void tasksOfAnIsolatedNodeStillReachEachOther(Way way) throws IOException {
    try (var cut = faults.isolation("w2");
        Socket near = open("neighbour.1", way, ECHO)) {
      assertEchoes(near);
    }
  }

  @ParameterizedTest
  @EnumSource
  protected void aOneWayCutCarriesTheOtherDirectionAndHoldsBackAReset(Way way) throws Exception {
    try (Socket client = open(way, HANDED_OVER)) {
      Socket server = handedOver();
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
  protected void aPublishedPortIsCutOffFromTasksOnOtherNodes() throws IOException {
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
  protected void aResetEndsOpenAndNewConnectionsWhileItLasts(Way way) throws IOException {
    try (Socket open = open(way, ECHO)) {
      assertEchoes(open);
      try (var reset = faults.between("client", "echo").reset()) {
        assertThatThrownBy(() -> read(open)).isInstanceOf(SocketException.class);
        assertThatThrownBy(() -> assertEchoes(open(way, ECHO))).isInstanceOf(SocketException.class);
      }
    }
    try (Socket later = open(way, ECHO)) {
      assertEchoes(later);
    }
  }

  @ParameterizedTest
  @EnumSource
  protected void latencyAndBandwidthHoldDataBackUntilTheyEnd(Way way) throws IOException {
    Faults.Link link = faults.between("w1", "w2");
    try (Socket open = open(way, ECHO)) {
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
  protected void aSlowLineDeliversEveryByteInOrderAndThenTheEndOfTheStream(Way way)
      throws Exception {
    byte[] data = new byte[6 << 20];
    new Random(1).nextBytes(data);
    Faults.Link link = faults.between("client", "echo");
    try (var slow = link.latency(Duration.ofMillis(5));
        var narrow = link.bandwidth(40_000_000);
        Socket open = open(way, ECHO)) {
      CompletableFuture<byte[]> answer = new CompletableFuture<>();
      new Thread(() -> answer.complete(readAll(open))).start();
      open.getOutputStream().write(data);
      open.shutdownOutput();

      assertThat(answer.get(30, TimeUnit.SECONDS)).isEqualTo(data);
    }
  }

  @Test
  protected void aClosedPortRefusesAsItDoesWithoutRelays() {
    assertThatThrownBy(() -> open(Way.TASK_TO_TASK, ECHO + 9)).isInstanceOf(ConnectException.class);
  }

  @Test
  protected void badInputIsRefusedAndChangesNothing() {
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
    assertThat(faults.timeline()).hasSize(before);
  }

  protected static void assertEchoes(Socket socket) throws IOException {
    socket.getOutputStream().write(1);
    assertThat(read(socket)).isEqualTo(1);
  }

  protected static void assertSilent(Socket socket) throws IOException {
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.getOutputStream().write(2);
    assertThatThrownBy(() -> socket.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
  }

  protected static int read(Socket socket) throws IOException {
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
  protected void theApplicationIsASideOfItsOwnAtEachNode() throws IOException {
    int port = swarm.services().uri("echo", ECHO).getPort();
    for (Object node : swarm.nodeAddresses().values()) {
      try (Socket outside = new Socket(node.toString().replace("/", ""), port);
          Socket inside = open(Way.VIRTUAL_ADDRESS, ECHO)) {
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
    assertThat(faults.warnings()).noneMatch(text -> text.contains("@application and echo"));
  }

  private static int echoed(Socket socket) throws IOException {
    socket.getOutputStream().write(7);
    return socket.getInputStream().read();
  }

  @Test
  protected void aFaultThatCannotHaveAnEffectIsRefusedOrReported() {
    Faults.Link unpublished = faults.between(Faults.APPLICATION, "client");
    if (runsContainers()) {
      unpublished.partition().close();
      assertThat(faults.warnings())
          .anyMatch(text -> text.contains("@application and client has affected no connection"));
    } else {
      assertThatThrownBy(() -> unpublished.partition().close())
          .hasMessageContaining("the other side has no published port");
    }
    assertThatThrownBy(() -> faults.kill(Faults.APPLICATION))
        .hasMessageContaining("only network faults");

    faults.between("m1", "neighbour").partition().close();

    assertThat(faults.warnings())
        .anyMatch(text -> text.contains("m1 and neighbour has affected no connection"));
  }
}
