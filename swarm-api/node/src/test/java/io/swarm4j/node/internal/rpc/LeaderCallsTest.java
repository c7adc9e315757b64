package io.swarm4j.node.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.rpc.NodeProtocol.Done;
import io.swarm4j.node.internal.rpc.NodeProtocol.LeaveRequest;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.VirtualTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class LeaderCallsTest {
  private final AtomicInteger tries = new AtomicInteger();
  private final VirtualTime time = new VirtualTime(3);
  private final Loop loop = time.newLoop("calls");
  private final GrpcEventLoops connections = new GrpcEventLoops("test-net", new RealTime());
  private final ManagerClient client =
      new ManagerClient(
          () -> {
            tries.incrementAndGet();
            throw new UnavailableException("no way out");
          },
          connections,
          "x");
  private final LeaderCalls calls =
      new LeaderCalls(
          client, new KnownManagers(List.of("127.0.0.1:1"), news -> {}), loop, time.newChance());

  @AfterEach
  void close() {
    client.close();
    connections.close();
  }

  private CompletableFuture<Done> leave() {
    return calls
        .call(NodeProtocol.LEAVE, new LeaveRequest("test"), Duration.ofMinutes(1))
        .toCompletableFuture();
  }

  @Test
  void aCallThatPausesIsMadeAtOnceWhenALeaderIsKnown() {
    CompletableFuture<Done> underWay = leave();
    time.settle();
    int before = tries.get();

    calls.ledBy("127.0.0.1:2");
    time.settle();

    assertThat(tries.get()).isGreaterThan(before);
    assertThat(underWay).isNotDone();
  }

  @Test
  @Timeout(60)
  void aCallToASilentLeaderMovesToItsSuccessor() throws IOException {
    SslContext tls = GrpcSslContexts.forClient().build();
    try (ServerSocket silent = listen();
        ServerSocket successor = listen();
        ManagerClient real = new ManagerClient(() -> tls, connections, "x")) {
      KnownManagers known = new KnownManagers(List.of(address(silent)), news -> {});
      LeaderCalls moving = new LeaderCalls(real, known, loop, time.newChance());
      var _ = moving.call(NodeProtocol.LEAVE, new LeaveRequest("test"), Duration.ofMinutes(1));
      time.settle();

      moving.ledBy(address(successor));
      time.advance(Duration.ofSeconds(1));

      assertThatCode(() -> successor.accept().close()).doesNotThrowAnyException();
    }
  }

  private static ServerSocket listen() throws IOException {
    ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    socket.setSoTimeout(30_000);
    return socket;
  }

  private static String address(ServerSocket socket) {
    return "127.0.0.1:" + socket.getLocalPort();
  }

  @Test
  void callsUnderWayFailWhenTheNodeIsClosedAndSoDoLaterOnes() {
    CompletableFuture<Done> underWay = leave();
    time.advance(Duration.ofSeconds(1));
    assertThat(underWay).isNotDone();

    calls.close();
    loop.close();

    assertThat(List.of(underWay, leave()))
        .allSatisfy(call ->
            assertThat(call)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(UnavailableException.class)
                .withMessageContaining("this node is closed"));
  }

  @Test
  void aFollowerOpensNoConnectionToItselfForAWriteOrASession() {
    KnownManagers known = new KnownManagers(List.of("127.0.0.1:1"), news -> {});
    HostPort own = HostPort.parse("127.0.0.1:1");
    known.locateLocalFollower(() -> new KnownManagers.LocalFollower(own, null));
    NodeProtocol.WriteRequest request =
        new NodeProtocol.WriteRequest(
            0,
            new LogEntry(1, 1, time.now(), List.of(), List.of()),
            List.of(),
            1,
            null,
            null,
            null,
            null);

    CompletableFuture<?> write =
        new LeaderCalls(client, known, loop, time.newChance())
            .write(request, Duration.ofSeconds(1))
            .toCompletableFuture();
    time.advance(Duration.ofSeconds(2));
    assertThat(write).isCompletedExceptionally();

    known.locateLocalFollower(() -> new KnownManagers.LocalFollower(own, "127.0.0.1:2"));
    RemoteManagers remote = new RemoteManagers(client, known, time.newChance(), news -> {});
    assertThatThrownBy(() -> remote.connect(said -> {}, () -> {}))
        .isInstanceOf(UnavailableException.class);
    assertThat(known.all()).startsWith(HostPort.parse("127.0.0.1:2"));
    assertThat(tries).hasValue(0);
  }
}
