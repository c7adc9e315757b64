package io.swarm4j.junit;

import static io.swarm4j.Faults.APPLICATION;
import static io.swarm4j.junit.TestEngine.shell;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.swarm4j.Faults;
import io.swarm4j.Swarm;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskHealth;
import io.swarm4j.model.TaskState;
import io.swarm4j.testing.TestJvm;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Tests each fault on each path between the test's JVM, programs, containers and the engine's host.
 * The tests run in a JVM on the engine's host, as on a developer's Linux machine.
 */
@Tag("integration")
@Tag("engines")
class FaultPathsTest {
  @RegisterExtension static final TestEngine ENGINE = new TestEngine();

  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int QUIET_MILLIS = 60;
  private static final int ECHO = 7000;
  private static final int CALL = 7003;
  private static final int STARTS = 7004;

  @Test
  @Timeout(600)
  void faultsCoverEveryPathOfATestOnTheHostOfItsEngine(@TempDir Path folder) throws Exception {
    Path output = folder.resolve("output");
    // Docker Desktop translates the address of host.docker.internal in the same way.
    String translation = " PREROUTING -d 192.0.2.254 -j DNAT --to " + ENGINE.host().address();
    ENGINE.host().shell("iptables -t nat -I" + translation);
    Process tests =
        TestJvm.of(OnHost.class)
            .under(List.of("nsenter", "--net=" + ENGINE.host().network()))
            .options(
                "-Xmx256m",
                "-DDOCKER_HOST=" + ENGINE.host().uri(),
                "-Dswarm4j.helper-image=" + ENGINE.image(),
                "-DBASE=" + ENGINE.image(),
                "-Dhost.address=" + ENGINE.host().address())
            .process()
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      int code = tests.waitFor();
      String text = Files.readString(output);
      assertThat(code).as(text).isZero();
      assertThat(text)
          .contains("warning: partition between @application and paths_jammed cannot intercept");
    } finally {
      tests.destroyForcibly().waitFor();
      ENGINE.host().shell("iptables -t nat -D" + translation);
    }
  }

  /** The ways from a caller to a server that echoes. */
  enum Route {
    TEST_TO_PUBLISHED_PORT(APPLICATION, "echo"),
    TEST_TO_ADDRESS_OF_CONTAINER(APPLICATION, "echo"),
    TEST_TO_ADDRESS_ON_INTERNAL_NETWORK(APPLICATION, "echo"),
    TEST_THROUGH_PROXY(APPLICATION, "echo"),
    TEST_TO_PROGRAM(APPLICATION, "app"),
    CONTAINER_TO_TRANSLATED_HOST("client", APPLICATION),
    CONTAINER_TO_GATEWAY("client", APPLICATION),
    CONTAINER_TO_ADDRESS_OF_HOST("client", APPLICATION),
    CONTAINER_TO_CONTAINER("client", "echo"),
    CONTAINER_TO_PROGRAM("client", "app"),
    PROGRAM_TO_NAME_OF_CONTAINER("app", "echo"),
    PROGRAM_TO_ADDRESS_OF_CONTAINER("app", "echo");

    final String caller;
    final String server;

    Route(String caller, String server) {
      this.caller = caller;
      this.server = server;
    }

    String task() {
      return server.equals(APPLICATION) ? caller : server;
    }
  }

  /** The faults under which a byte is not echoed until they end. */
  enum Silence {
    PARTITION,
    ISOLATION,
    CUT_OF_REQUESTS,
    CUT_OF_ANSWERS,
    MUTENESS,
    DEAFNESS,
    LATENCY,
    FREEZE;

    Faults.Active inject(Faults faults, Route route) {
      return switch (this) {
        case PARTITION -> faults.between(route.caller, route.server).partition();
        case ISOLATION -> faults.isolation(route.task());
        case CUT_OF_REQUESTS -> faults.cut(route.caller, route.server);
        case CUT_OF_ANSWERS -> faults.cut(route.server, route.caller);
        case MUTENESS -> faults.muteness(route.task());
        case DEAFNESS -> faults.deafness(route.task());
        case LATENCY -> faults.between(route.caller, route.server).latency(Duration.ofHours(1));
        case FREEZE -> faults.freeze(route.task());
      };
    }
  }

  @SwarmTest(
      containers = SwarmTest.Containers.ALWAYS,
      stack = "src/test/resources/io/swarm4j/junit/containers/paths.yml",
      awaitSeconds = 300)
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static final class OnHost {
    private Swarm swarm;
    private Faults faults;
    private ServerSocket ownServer;
    private List<String> addressesOfEcho;
    private String gateway;

    public static void main(String[] args) {
      SummaryGeneratingListener listener = new SummaryGeneratingListener();
      LauncherFactory.create()
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(selectClass(OnHost.class))
                  .build(),
              listener);
      listener.getSummary().printFailuresTo(new PrintWriter(System.out, true, UTF_8), 8);
      boolean passed =
          listener.getSummary().getTotalFailureCount() == 0
              && listener.getSummary().getTestsSucceededCount() > Route.values().length;
      System.exit(passed ? 0 : 1);
    }

    @BeforeAll
    void locate(Swarm started, Faults ofSwarm) throws IOException {
      swarm = started;
      faults = ofSwarm;
      ownServer = App.serve(0, App::echo);
      gateway = in("client", "ip route | awk '/^default/ { print $3 }'");
      String network = gateway.substring(0, gateway.lastIndexOf('.') + 1);
      addressesOfEcho =
          addresses("echo")
              .sorted((a, b) -> Boolean.compare(b.startsWith(network), a.startsWith(network)))
              .toList();
    }

    @AfterAll
    void closeServer() throws IOException {
      ownServer.close();
    }

    private String in(String service, String line) {
      return shell(swarm, "paths_" + service + ".1", line);
    }

    private Stream<String> addresses(String service) {
      return in(service, "ip -o -4 address | awk '/eth/ { print $4 }' | cut -d/ -f1").lines();
    }

    private Socket to(String name, int port) throws IOException {
      URI uri = swarm.services().uri("paths_" + name, port);
      return new Socket(uri.getHost(), uri.getPort());
    }

    private static Socket to(String host, int port, Duration limit) throws IOException {
      Socket socket = new Socket();
      socket.connect(new InetSocketAddress(host, port), (int) limit.toMillis());
      return socket;
    }

    private Socket throughProxy(String host, Duration limit) throws IOException {
      Socket socket = new Socket(new Proxy(Proxy.Type.SOCKS, faults.proxy()));
      socket.connect(InetSocketAddress.createUnresolved(host, ECHO), (int) limit.toMillis());
      return socket;
    }

    /** Makes a task connect, and returns a connection that is joined to that of the task. */
    private Socket call(String service, String host, int port, Duration limit) throws IOException {
      Socket socket = to(service + ".1", CALL);
      String request = host + " " + port + " " + limit.toMillis() / 1000.0 + "\n";
      socket.getOutputStream().write(request.getBytes(UTF_8));
      int result = read(socket);
      if (result == 'y') {
        return socket;
      }
      socket.close();
      throw result == 't' ? new SocketTimeoutException() : new ConnectException();
    }

    private Socket open(Route route, Duration limit) throws IOException {
      int own = ownServer.getLocalPort();
      return switch (route) {
        case TEST_TO_PUBLISHED_PORT, TEST_TO_PROGRAM -> to(route.server, ECHO);
        case TEST_TO_ADDRESS_OF_CONTAINER -> to(addressesOfEcho.get(0), ECHO, limit);
        case TEST_TO_ADDRESS_ON_INTERNAL_NETWORK -> to(addressesOfEcho.get(1), ECHO, limit);
        case TEST_THROUGH_PROXY -> throughProxy("echo", limit);
        case CONTAINER_TO_TRANSLATED_HOST ->
            call("client", "host.docker.internal", ownServer.getLocalPort(), limit);
        case CONTAINER_TO_GATEWAY -> call("client", gateway, own, limit);
        case CONTAINER_TO_ADDRESS_OF_HOST ->
            call("client", System.getProperty("host.address"), own, limit);
        case CONTAINER_TO_CONTAINER, CONTAINER_TO_PROGRAM, PROGRAM_TO_NAME_OF_CONTAINER ->
            call(route.caller, route.server, ECHO, limit);
        case PROGRAM_TO_ADDRESS_OF_CONTAINER -> call("app", addressesOfEcho.get(0), ECHO, limit);
      };
    }

    private static int read(Socket socket) throws IOException {
      socket.setSoTimeout((int) LIMIT.toMillis());
      return socket.getInputStream().read();
    }

    private static void assertEchoes(Socket socket) throws IOException {
      socket.getOutputStream().write(1);
      assertThat(read(socket)).isEqualTo(1);
    }

    private void assertEchoes(Route route) throws IOException {
      try (Socket socket = open(route, LIMIT)) {
        assertEchoes(socket);
      }
    }

    private static void awaitEcho(Socket socket, int bytes) throws IOException {
      socket.setSoTimeout(QUIET_MILLIS);
      socket.getOutputStream().write(new byte[bytes]);
      socket.getInputStream().readNBytes(bytes);
    }

    private static void until(Callable<Boolean> condition) throws Exception {
      long deadline = System.nanoTime() + LIMIT.toNanos();
      while (!condition.call()) {
        assertThat(deadline - System.nanoTime()).as("the time left for a condition").isPositive();
        LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
      }
    }

    static Stream<Arguments> silences() {
      return Stream.of(Route.values())
          .flatMap(route -> Stream.of(Silence.values()).map(each -> Arguments.of(route, each)));
    }

    @ParameterizedTest
    @MethodSource("silences")
    void openAndNewConnectionsGetNoAnswerUntilTheFaultEnds(Route route, Silence silence)
        throws IOException {
      try (Socket open = open(route, LIMIT)) {
        assertEchoes(open);
        try (var fault = silence.inject(faults, route)) {
          assertThatThrownBy(() -> awaitEcho(open, 1)).isInstanceOf(SocketTimeoutException.class);
          // A frozen caller cannot be asked to connect.
          if (silence != Silence.FREEZE || !route.task().equals(route.caller)) {
            assertThatThrownBy(
                    () -> {
                      try (Socket fresh = open(route, Duration.ofMillis(QUIET_MILLIS))) {
                        awaitEcho(fresh, 1);
                      }
                    })
                .isInstanceOf(SocketTimeoutException.class);
          }
        }
        assertThat(read(open)).as("what was sent during the fault").isZero();
      }
      assertEchoes(route);
    }

    @ParameterizedTest
    @EnumSource
    void aLimitOfBandwidthHoldsDataBack(Route route) throws IOException {
      try (Socket open = open(route, LIMIT)) {
        try (var narrow = faults.between(route.caller, route.server).bandwidth(1)) {
          assertThatThrownBy(() -> awaitEcho(open, 600)).isInstanceOf(SocketTimeoutException.class);
        }
        assertThat(read(open)).isZero();
      }
    }

    @ParameterizedTest
    @EnumSource
    void aSlowPathStillCarriesNewConnections(Route route) throws IOException {
      try (var slow = faults.between(route.caller, route.server).latency(Duration.ofMillis(5))) {
        assertEchoes(route);
      }
    }

    @ParameterizedTest
    @EnumSource
    void aResetEndsIdleAndNewConnections(Route route) throws IOException {
      try (Socket idle = open(route, LIMIT)) {
        assertEchoes(idle);
        try (var reset = faults.between(route.caller, route.server).reset()) {
          assertThatThrownBy(() -> read(idle)).isInstanceOf(SocketException.class);
          assertThatThrownBy(() -> assertEchoes(route)).isInstanceOf(SocketException.class);
        }
      }
      assertEchoes(route);
    }

    @Test
    void datagramsBetweenAContainerAndTheTestAreLostInEitherDirection() throws IOException {
      try (DatagramSocket server = new DatagramSocket()) {
        App.inThread(() -> {
          while (!server.isClosed()) {
            DatagramPacket datagram = new DatagramPacket(new byte[4], 4);
            server.receive(datagram);
            server.send(datagram);
          }
          return true;
        });
        String ask =
            "python3 -c 'import socket, sys; s = socket.socket(type=socket.SOCK_DGRAM);"
                + " s.settimeout(float(sys.argv[3]));"
                + " s.sendto(b\"pong\", (sys.argv[1].encode(), int(sys.argv[2]))); print(s.recv(4))' "
                + gateway
                + " "
                + server.getLocalPort();
        for (Silence cut : List.of(Silence.CUT_OF_REQUESTS, Silence.CUT_OF_ANSWERS)) {
          try (var fault = cut.inject(faults, Route.CONTAINER_TO_GATEWAY)) {
            assertThat(in("client", ask + " 0.2")).contains("timed out");
          }
        }
        try (var slow = faults.between(APPLICATION, "client").latency(Duration.ofMillis(5))) {
          assertThat(in("client", ask + " 50")).isEqualTo("b'pong'");
        }
      }
    }

    @Test
    void aFaultOfTheApplicationSparesTheTasks() throws IOException {
      Faults.Link link = faults.between(APPLICATION, "echo");
      for (Faults.Active fault : List.of(link.reset(), link.partition())) {
        for (Route route : Route.values()) {
          if (!route.caller.equals(APPLICATION)) {
            assertEchoes(route);
          }
        }
        fault.close();
      }
    }

    @Test
    void aFaultThatWouldMissADirectConnectionIsRefusedOrFailsAtItsEnd() throws IOException {
      // A bridge with the name of the helper's device makes the diversion fail.
      in(
          "jammed",
          "python3 -c 'import fcntl, socket; fcntl.ioctl(socket.socket(), 0x89a0, b\"faults0\")'");
      Faults.Link link = faults.between(APPLICATION, "jammed");
      Faults.Active begun = link.partition();

      try (Socket direct = to(addresses("jammed").findFirst().orElseThrow(), ECHO, LIMIT)) {
        assertEchoes(direct);
        assertThatThrownBy(begun::close).hasMessageContaining("was incomplete");
        assertThatThrownBy(link::partition)
            .isInstanceOf(ConflictException.class)
            .hasMessageContainingAll("direct connections", "paths_jammed.1", "NET_ADMIN");
      }
    }

    @Test
    void aContainerInAnOutageRefusesOnEveryPathAndKeepsItsFiles() throws Exception {
      in("echo", "touch /kept");
      URI published = swarm.services().uri("paths_echo", ECHO);

      try (var down = faults.outage("echo")) {
        assertThat(swarm.services().health("paths_echo").ready()).isZero();
        until(() -> successor("paths_echo") != null);
        assertThatThrownBy(() -> new Socket(published.getHost(), published.getPort()).close())
            .isInstanceOf(ConnectException.class);
        for (Route route :
            List.of(
                Route.TEST_TO_ADDRESS_OF_CONTAINER,
                Route.CONTAINER_TO_CONTAINER,
                Route.PROGRAM_TO_ADDRESS_OF_CONTAINER)) {
          assertThatThrownBy(() -> assertEchoes(route)).isInstanceOf(SocketException.class);
        }
      }

      swarm.services().awaitConverged("paths_echo", LIMIT);
      assertThat(in("echo", "ls /kept")).isEqualTo("/kept");
      for (Route route : Route.values()) {
        assertEchoes(route);
      }
    }

    @Test
    void aProgramInAnOutageRefusesConnectionsAndKeepsItsFiles() throws Exception {
      URI published = swarm.services().uri("paths_app", ECHO);

      try (var down = faults.outage("app")) {
        assertThat(swarm.services().health("paths_app").ready()).isZero();
        until(() -> successor("paths_app") != null);
        assertThatThrownBy(() -> new Socket(published.getHost(), published.getPort()).close())
            .isInstanceOf(ConnectException.class);
      }

      swarm.services().awaitConverged("paths_app", LIMIT);
      try (Socket starts = call("app", "localhost", STARTS, LIMIT)) {
        assertThat(read(starts)).isEqualTo(2);
      }
    }

    private Task successor(String service) {
      return swarm.services().tasks(service).stream()
          .filter(task -> task.state() == TaskState.STARTING)
          .findFirst()
          .orElse(null);
    }

    @Test
    void aContainerThatIsKilledInAPartitionStaysReachableWhileItsHealthCheckFails()
        throws Exception {
      URI published = swarm.services().uri("paths_checked", ECHO);
      try (var cut = faults.between("checked", "echo").partition()) {
        in("checked", "touch /sick");
        faults.kill("checked");

        until(() -> {
          Task task = successor("paths_checked");
          TaskHealth health = task == null ? null : task.status().health();
          return health != null && health.failingStreak() > 0;
        });
        until(() -> {
          try (Socket socket = new Socket(published.getHost(), published.getPort())) {
            socket.getOutputStream().write(1);
            return read(socket) == 1;
          } catch (SocketException notYet) {
            return false;
          }
        });
      }
      Task restarted = successor("paths_checked");
      in("checked", "rm /sick");
      swarm.services().awaitConverged("paths_checked", LIMIT);
      assertThat(swarm.tasks().get("paths_checked.1").id()).isEqualTo(restarted.id());
    }
  }

  /** A program that does what {@code peer.py} does, and also reports how often it has started. */
  public static final class App {
    private App() {}

    interface Handler {
      void handle(Socket client) throws IOException;
    }

    public static void main(String[] args) throws IOException {
      Path starts = Files.write(Path.of("starts"), new byte[1], CREATE, APPEND);
      serve(STARTS, client -> client.getOutputStream().write((int) Files.size(starts)));
      serve(CALL, App::call);
      serve(ECHO, App::echo);
    }

    static ServerSocket serve(int port, Handler handler) throws IOException {
      ServerSocket server = new ServerSocket(port);
      inThread(() -> {
        while (!server.isClosed()) {
          Socket client = server.accept();
          inThread(() -> {
            try (client) {
              handler.handle(client);
              return true;
            }
          });
        }
        return true;
      });
      return server;
    }

    static void inThread(Callable<?> work) {
      new Thread(new FutureTask<>(work)).start();
    }

    static void echo(Socket client) throws IOException {
      client.getInputStream().transferTo(client.getOutputStream());
    }

    private static void call(Socket test) throws IOException {
      byte[] request = new byte[200];
      int length = test.getInputStream().read(request);
      String[] words = new String(request, 0, length, UTF_8).strip().split(" ", -1);
      try (Socket server = new Socket()) {
        try {
          server.connect(
              new InetSocketAddress(words[0], Integer.parseInt(words[1])),
              (int) (Double.parseDouble(words[2]) * 1000));
        } catch (IOException failure) {
          test.getOutputStream().write(failure instanceof SocketTimeoutException ? 't' : 'r');
          return;
        }
        test.getOutputStream().write('y');
        join(test, server);
      }
    }

    /**
     * Copies data in both directions, and passes a reset of the server on. The kernel reports a
     * reset only once, so a read sees a normal end if a concurrent write has got that report.
     */
    private static void join(Socket test, Socket server) throws IOException {
      Object writing = new Object();
      inThread(() -> {
        byte[] data = new byte[8192];
        for (int length; (length = test.getInputStream().read(data)) >= 0; ) {
          synchronized (writing) {
            try {
              server.getOutputStream().write(data, 0, length);
            } catch (IOException reset) {
              test.setSoLinger(true, 0);
              return false;
            }
          }
        }
        server.shutdownOutput();
        return true;
      });
      try {
        server.getInputStream().transferTo(test.getOutputStream());
      } catch (IOException reset) {
        test.setSoLinger(true, 0);
      }
      synchronized (writing) {
        test.close();
      }
    }
  }
}
