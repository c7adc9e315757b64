package io.swarm4j.raft.internal.ratis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

/**
 * Runs plain Ratis servers on loopback, with no workaround except {@link HostGuard}. Only member a
 * starts elections, and it never steps down.
 */
final class PlainRatis implements AutoCloseable {
  private static final TimeDuration NEVER = TimeDuration.valueOf(1, TimeUnit.HOURS);
  private static final TimeDuration SOON = TimeDuration.valueOf(100, TimeUnit.MILLISECONDS);

  /** An appender may miss the signal to send, and then sleeps until its next heartbeat. */
  private static final TimeDuration TWO_HEARTBEATS = TimeDuration.valueOf(4, TimeUnit.SECONDS);

  final RaftGroupId group = RaftGroupId.valueOf(UUID.randomUUID());
  Supplier<StateMachine> stateMachines = Readable::new;
  TimeDuration stagingTimeout = NEVER.multiply(6);
  Consumer<RaftProperties> furtherSettings = properties -> {};
  final Parameters parameters = new Parameters();
  private final Path directory;
  private final List<RaftPeer> peers = new ArrayList<>();
  private final List<RaftServer> servers = new ArrayList<>();

  private static final class Readable extends BaseStateMachine {
    @Override
    public CompletableFuture<Message> query(Message request) {
      return CompletableFuture.completedFuture(Message.EMPTY);
    }
  }

  PlainRatis(Path directory) {
    TransportInitializer.run();
    this.directory = directory;
  }

  /** Adds a member to the group, and returns a socket that occupies its port. */
  ServerSocket reserve(String id) throws IOException {
    ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    peers.add(
        RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:" + port.getLocalPort()).build());
    return port;
  }

  /** Adds members to the group. */
  PlainRatis of(String... ids) throws IOException {
    // All ports stay bound until the last is chosen, so that no two members get the same one.
    List<ServerSocket> ports = new ArrayList<>();
    for (String id : ids) {
      ports.add(reserve(id));
    }
    for (ServerSocket port : ports) {
      port.close();
    }
    return this;
  }

  Path folder(String id) {
    return directory.resolve(id).resolve(group.getUuid().toString());
  }

  RaftServer.Division start(String id) throws IOException {
    return start(id, peers);
  }

  /** Starts a member that waits for a leader to add it. */
  RaftServer.Division startOutsideTheGroup(String id) throws IOException {
    return start(id, List.of());
  }

  private RaftServer.Division start(String id, List<RaftPeer> founders) throws IOException {
    RaftPeer peer =
        peers.stream().filter(one -> one.getId().toString().equals(id)).findFirst().orElseThrow();
    RaftProperties properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.resolve(id).toFile()));
    GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
    GrpcConfigKeys.Server.setPort(
        properties, Integer.parseInt(peer.getAddress().substring("127.0.0.1:".length())));
    TimeDuration first = id.equals("a") ? SOON : NEVER;
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, first);
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, first.multiply(2));
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, id.equals("a") ? TWO_HEARTBEATS : NEVER);
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, NEVER.multiply(2));
    RaftServerConfigKeys.setStagingTimeout(properties, stagingTimeout);
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
    furtherSettings.accept(properties);
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(peer.getId())
            .setGroup(RaftGroup.valueOf(group, founders))
            .setStateMachineRegistry(any -> stateMachines.get())
            .setProperties(properties)
            .setParameters(parameters)
            .setOption(RaftStorage.StartupOption.RECOVER)
            .build();
    servers.add(server);
    server.start();
    return server.getDivision(group);
  }

  /** Starts member a, and waits until it leads. */
  RaftServer.Division lead() throws Exception {
    RaftServer.Division leader = start("a");
    await(leader.getInfo()::isLeaderReady);
    return leader;
  }

  CompletableFuture<RaftClientReply> submit(RaftServer.Division to, RaftClientRequest.Type type)
      throws IOException {
    return to.getRaftServer()
        .submitClientRequestAsync(
            RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(to.getId())
                .setGroupId(group)
                .setMessage(Message.valueOf("x"))
                .setType(type)
                .build());
  }

  /**
   * Polls a condition, because Ratis has no listener for it. The test's timeout bounds the wait.
   */
  static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
  }

  @Override
  public void close() {
    servers.stream()
        .map(one -> CompletableFuture.runAsync(() -> close(one), work -> new Thread(work).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private static void close(RaftServer server) {
    try {
      server.close();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
