package io.swarm4j.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.NetworkFaultsContract;
import io.swarm4j.Swarm;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the network faults between containers, which {@code peer.py} connects to the test. */
@Tag("integration")
@Tag("engines")
class ContainerNetworkFaultsTest extends NetworkFaultsContract {
  @RegisterExtension static final TestEngine ENGINE = new TestEngine();

  private static final int TAKE_OVER = 7002;
  private static final int CALL = 7003;

  @Override
  protected Swarm start(Swarm.Builder builder) {
    return builder.containers().start();
  }

  @Override
  protected boolean runsContainers() {
    return true;
  }

  @Override
  protected ServiceSpec echo(String name) {
    return client(name);
  }

  @Override
  protected ServiceSpec client(String name) {
    try {
      ServiceSpec service = ServiceSpec.of(name, ENGINE.image());
      ContainerSpec container =
          service
              .task()
              .container()
              .withCommand(List.of("python3", "-c", Files.readString(TestEngine.file("peer.py"))))
              .withStopSignal("SIGKILL")
              .withExposedPorts(List.of(ECHO, HANDED_OVER, TAKE_OVER, CALL));
      return service.withTask(service.task().withContainer(container));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Connects to a slot directly, which bypasses all faults. */
  private Socket direct(String slot, int port) throws IOException {
    URI uri = swarm.services().uri(slot, port);
    Socket socket = new Socket(uri.getHost(), uri.getPort());
    socket.setTcpNoDelay(true);
    return socket;
  }

  private Socket call(String slot, String host, int port, Duration timeout) throws IOException {
    Socket socket = direct(slot, CALL);
    String request = host + " " + port + " " + timeout.toMillis() / 1000.0;
    socket.getOutputStream().write(request.getBytes(UTF_8));
    int result = read(socket);
    if (result == 'y') {
      return socket;
    }
    socket.close();
    assertThat((char) result).isIn('t', 'r');
    throw result == 't' ? new SocketTimeoutException() : new ConnectException();
  }

  @Override
  protected Socket open(String slot, Way way, int port) throws IOException {
    return call(slot, way.host, port, LIMIT);
  }

  @Override
  protected void connectQuickly(Way way) throws IOException {
    call("client.1", way.host, ECHO, Duration.ofMillis(TIMEOUT_MILLIS)).close();
  }

  @Override
  protected Socket handedOver() throws IOException {
    return direct("echo.1", TAKE_OVER);
  }

  @Test
  void aFaultCoversAContainerThatStartsLater() throws IOException {
    try (var cut = faults.isolation("echo")) {
      run(on("w1", client("late")));
      assertThatThrownBy(() -> call("late.1", "echo", ECHO, Duration.ofMillis(TIMEOUT_MILLIS)))
          .isInstanceOf(SocketTimeoutException.class);
    }
    try (Socket later = open("late.1", Way.VIRTUAL_ADDRESS, ECHO)) {
      assertEchoes(later);
    }
    swarm.services().remove("late");
  }

  @Test
  void aResetThatEndsAtOnceStillEndsIdleConnections() throws IOException {
    try (Socket idle = open("client.1", Way.VIRTUAL_ADDRESS, ECHO);
        Socket unrelated = open("neighbour.1", Way.VIRTUAL_ADDRESS, ECHO)) {
      faults.between("client", "echo").reset().close();
      assertThatThrownBy(() -> read(idle)).isInstanceOf(SocketException.class);
      assertEchoes(unrelated);
    }
  }

  @Test
  void aStalledConnectionDoesNotHoldUpTheOthersOfItsContainer() throws IOException {
    URI uri = swarm.services().uri("echo.1", ECHO);
    try (SocketChannel stalled =
            SocketChannel.open(new InetSocketAddress(uri.getHost(), uri.getPort()));
        Socket other = direct("echo.1", ECHO)) {
      stalled.configureBlocking(false);
      for (int refused = 0; refused < 20; ) {
        refused = stalled.write(ByteBuffer.allocate(1 << 20)) == 0 ? refused + 1 : 0;
        assertEchoes(other);
      }
    }
  }
}
