package io.swarm4j.node.internal.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskBuilder;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.OwnCredentials;
import io.swarm4j.node.internal.pki.WrongNodeException;
import io.swarm4j.node.internal.relay.RelayClient.Place;
import io.swarm4j.node.internal.relay.RelayPeers.Peer;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
import io.swarm4j.node.internal.rpc.Http2Limits;
import io.swarm4j.node.internal.rpc.RawHttp2Client;
import io.swarm4j.node.internal.rpc.RelayProtocol;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.security.internal.Trust;
import io.swarm4j.store.internal.FollowedState;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests relaying a connection from one node to a task on another node. Both nodes run on this
 * machine.
 */
@Timeout(60)
class RelayTest {
  private static final NodeId THERE = new NodeId(1, 1);
  private static final NodeId HERE = new NodeId(1, 2);
  private static final Ip ADDRESS = Ip.v4(127, 61, 7, 1);
  private static final Service SERVICE =
      Service.create(new ServiceId(6, 6), ServiceSpec.of("page", "page"));

  private final Time time = new RealTime();
  private final CertificateAuthority authority = CertificateAuthority.create(time);
  private final FollowedState state = new FollowedState();
  private final ArrayDeque<AutoCloseable> open = new ArrayDeque<>();
  private ServerSocket program;
  private OwnCredentials there;
  private OwnCredentials here;
  private GrpcEventLoops connections;
  private Place place;

  @TempDir Path folder;

  private <T extends AutoCloseable> T own(T resource) {
    open.push(resource);
    return resource;
  }

  private OwnCredentials credentials(NodeId node) {
    return new OwnCredentials(
        own(NodeDirectory.open(folder.resolve(node.toString()))), issue(authority, node));
  }

  private static NodeCredentials issue(CertificateAuthority by, NodeId node) {
    KeyPair pair = CertificateAuthority.newKey();
    NodeIdentity identity = new NodeIdentity(node, NodeRole.WORKER, new ClusterId(3, 4));
    return new NodeCredentials(
        pair.getPrivate(),
        by.issue(CertificateAuthority.request(pair), identity, Duration.ofDays(1)),
        new Trust(List.of(by.root())));
  }

  private static Node node(NodeId id) {
    return new Node(
        id,
        null,
        NodeSpec.of(NodeRole.WORKER),
        NodeDescription.UNKNOWN,
        new NodeStatus(NodeState.READY, "", "", Instant.EPOCH),
        NodeRole.WORKER,
        null);
  }

  /** Returns a task whose status reports that its program listens on 127.0.0.1. */
  private Task task() {
    List<Integer> ports = List.of(program.getLocalPort());
    ContainerStatus container = new ContainerStatus("", 0, null, ports, Ip.v4(127, 0, 0, 1));
    return TaskBuilder.builder()
        .id(new TaskId(5, 5))
        .serviceId(SERVICE.id())
        .slot(new SlotKey.Numbered(1))
        .nodeId(THERE)
        .desiredState(TaskState.RUNNING)
        .status(new TaskStatus(TaskState.RUNNING, Instant.EPOCH, "", "", null, container))
        .attachments(List.of(new Attachment(new NetworkId(7, 7), ADDRESS, List.of())))
        .build();
  }

  @BeforeEach
  void connect() throws IOException {
    program = own(new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1")));
    there = credentials(THERE);
    here = credentials(HERE);
    state.restart(1, List.of(node(THERE), node(HERE), SERVICE, task()));
    connections = own(new GrpcEventLoops("relay", time));
    RelayServer server =
        own(
            new RelayServer(
                new InetSocketAddress("127.0.0.1", 0), there, state::view, connections, time));
    Loop loop = time.newLoop("relay-client");
    RelayClient client = own(new RelayClient(here, connections, time, loop));
    own(loop);
    Peer peer = new Peer(THERE, new HostPort("127.0.0.1", server.port()));
    place = new Place(peer, task().id(), ADDRESS, program.getLocalPort());
    loop.execute(() -> client.listen(Set.of(place)));
  }

  @AfterEach
  void close() throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }

  /**
   * Opens a relayed connection to the task. The relay first probes whether the task listens, so
   * that connection is accepted and closed here.
   */
  private Socket call() throws IOException {
    program.accept().close();
    while (true) {
      try {
        return own(new Socket(place.address().toInetAddress(), place.port()));
      } catch (SocketException notYet) {
        Thread.onSpinWait();
      }
    }
  }

  @Test
  void allBytesArriveInBothDirectionsAndHalfCloseIsRelayed() throws Exception {
    byte[] said = new byte[3_000_000];
    new Random(1).nextBytes(said);
    Socket client = call();
    Socket task = own(program.accept());
    CompletableFuture<byte[]> heard =
        CompletableFuture.supplyAsync(() -> {
          try {
            byte[] all = task.getInputStream().readAllBytes();
            task.getOutputStream().write(all);
            task.close();
            return all;
          } catch (IOException broken) {
            throw new AssertionError(broken);
          }
        });

    client.getOutputStream().write(said);
    client.shutdownOutput();

    assertThat(client.getInputStream().readAllBytes()).isEqualTo(said);
    assertThat(heard.join()).isEqualTo(said);
  }

  @Test
  void aNodeThatIsRemovedIsCutOffAndReachesNothingMore() throws Exception {
    Socket client = call();
    Socket task = own(program.accept());
    client.getOutputStream().write(1);
    assertThat(task.getInputStream().read()).isEqualTo(1);

    state.change(2, List.of(), List.of(HERE));
    client.getOutputStream().write(2);

    assertThat(isCut(task)).isTrue();
    assertThat(isCut(client)).isTrue();
  }

  @Test
  void relayAcceptsRenewedCredentialsAfterTheAuthorityIsReplaced() throws Exception {
    call();
    program.accept().close();
    CertificateAuthority next = CertificateAuthority.create(time);

    there.replace(issue(next, THERE));
    here.replace(issue(next, HERE));

    Socket client = call();
    Socket task = own(program.accept());
    client.getOutputStream().write(1);
    assertThat(task.getInputStream().read()).isEqualTo(1);
  }

  @Test
  void onlyPortsThatTheTaskIsKnownToHaveAreReached() throws IOException {
    ServerSocket other = own(new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1")));

    assertThat(ask(program.getLocalPort())).isEqualTo(Status.Code.OK);
    assertThat(ask(other.getLocalPort())).isEqualTo(Status.Code.NOT_FOUND);
  }

  @Test
  void callerSendsNothingToANodeThatHasTakenThePeersAddress() {
    Peer absent = new Peer(new NodeId(1, 3), place.peer().address());

    Status status = ask(channelTo(absent), CallOptions.DEFAULT, program.getLocalPort());

    assertThat(status.asException()).hasRootCauseInstanceOf(WrongNodeException.class);
  }

  @Test
  void nodeRelaysNoCallThatIsMeantForAnotherNode() {
    NodeId absent = new NodeId(1, 3);
    CallOptions misdirected = CallOptions.DEFAULT.withAuthority(absent.toString());

    Status status = ask(channelTo(place.peer()), misdirected, program.getLocalPort());

    assertThat(status.getDescription()).contains("meant for node " + absent);
  }

  @Test
  void clientWithoutACertificateCanOpenOnlyALimitedNumberOfStreams() throws Exception {
    RawHttp2Client client = own(new RawHttp2Client(place.peer().address().port()));

    assertThat(client.open(RelayProtocol.CONNECT, Http2Limits.MAX_STREAMS + 5))
        .isEqualTo(Http2Limits.MAX_STREAMS);

    // The acknowledged settings have no limit, and are in force until the next stream has opened.
    client.acknowledgeSettings();
    assertThat(client.open(RelayProtocol.CONNECT, 5)).isOne();
  }

  @Test
  void memberCanRelayMoreConnectionsThanAClientWithoutACertificate() throws Exception {
    call();
    own(program.accept());

    for (int i = 0; i < Http2Limits.MAX_STREAMS + 5; i++) {
      own(new Socket(place.address().toInetAddress(), place.port())).getOutputStream().write(i);
      assertThat(own(program.accept()).getInputStream().read()).isEqualTo(i);
    }
  }

  @Test
  void memberCanRelayAnyNumberOfSmallWrites() throws Exception {
    Socket client = call();
    Socket task = own(program.accept());
    client.setTcpNoDelay(true);

    for (int i = 0; i < 300; i++) { // An unauthenticated client could send 256.
      client.getOutputStream().write(1);
      assertThat(task.getInputStream().read()).isOne();
    }
  }

  private Channel channelTo(Peer peer) {
    RelayPeers peers = own(new RelayPeers(here, connections, time, null, lost -> {}, now -> {}));
    peers.call(Set.of(peer));
    return peers.channelTo(peer);
  }

  private Status.Code ask(int port) {
    return ask(channelTo(place.peer()), CallOptions.DEFAULT, port).getCode();
  }

  /** Asks a node to relay a connection to a port of the task, and returns the gRPC status. */
  private Status ask(Channel channel, CallOptions options, int port) {
    ClientCall<byte[], byte[]> call = channel.newCall(RelayProtocol.CONNECT, options);
    Metadata headers =
        RelayClient.headers(new Place(place.peer(), place.task(), place.address(), port));
    headers.put(RelayProtocol.PROBE, "true");
    CompletableFuture<Status> answer = new CompletableFuture<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            answer.complete(status);
          }
        },
        headers);
    call.request(1);
    return answer.join();
  }

  private static boolean isCut(Socket connection) {
    try {
      return connection.getInputStream().read() < 0;
    } catch (IOException reset) {
      return true;
    }
  }
}
