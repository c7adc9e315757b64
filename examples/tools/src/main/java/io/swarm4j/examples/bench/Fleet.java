package io.swarm4j.examples.bench;

import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.internal.Agent;
import io.swarm4j.agent.internal.AgentListener;
import io.swarm4j.agent.internal.ReplicatedLink;
import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.membership.Joining;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
import io.swarm4j.node.internal.rpc.KnownManagers;
import io.swarm4j.node.internal.rpc.ManagerClient;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.Admission;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.node.internal.rpc.NodeProtocol.JoinRequest;
import io.swarm4j.node.internal.rpc.RecordMarshaller;
import io.swarm4j.node.internal.rpc.RemoteManagers;
import io.swarm4j.raft.internal.ratis.TlsProvider;
import io.swarm4j.security.JoinToken;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import java.security.KeyPair;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Runs many workers in one process to put load on managers. Each worker has its own identity,
 * certificate, TLS connection and session, and runs simulated tasks. All workers share a few
 * threads. They receive their network state, but only count its bytes instead of applying it.
 */
final class Fleet implements AutoCloseable {
  private static final Duration CALL = Duration.ofSeconds(60);
  private static final int JOINS_AT_A_TIME = 50;
  private static final int JOIN_ATTEMPTS = 5;
  private static final int MAX_CONNECTING = Integer.getInteger("bench.connecting", 32);
  private static final String PROVIDER = "swarm4j.tls.provider";
  private static final RecordMarshaller<FromManager> WIRE =
      new RecordMarshaller<>(FromManager.class);

  private final Time time = new RealTime();
  private final GrpcEventLoops connections = new GrpcEventLoops("fleet-net", time);
  private final Loop loop = time.newLoop("fleet-agents");
  private final Queue<Agent> unstarted = new ConcurrentLinkedQueue<>();
  private final boolean hasSetProvider = preferBoringSsl();
  private final Set<NodeId> registered = ConcurrentHashMap.newKeySet();
  private final Set<NodeId> recipients = new HashSet<>();
  private final Queue<ManagerClient> clients = new ConcurrentLinkedQueue<>();
  private final Semaphore turns = new Semaphore(MAX_CONNECTING);
  private final AtomicInteger attempts = new AtomicInteger();
  private final AtomicInteger repeated = new AtomicInteger();
  private long bytes;
  private volatile long lastMessageNanos = System.nanoTime();

  /**
   * The messages that the workers have received, excluding heartbeat responses.
   *
   * @param workers the number of workers that received a message
   * @param bytes the total size of the messages, without TLS overhead
   */
  record Traffic(int workers, long bytes) {}

  /**
   * Selects BoringSSL for this JVM unless the user has chosen a provider, and returns whether it
   * did. Its handshakes leave more processor time to the managers, which keep their default
   * provider.
   */
  private static boolean preferBoringSsl() {
    if (System.getProperties().putIfAbsent(PROVIDER, "boringssl") != null) {
      return false;
    }
    try {
      TlsProvider.check();
      return true;
    } catch (SwarmException doesNotLoad) {
      System.clearProperty(PROVIDER);
      return false;
    }
  }

  /**
   * Joins {@code count} worker nodes to the swarm through the leader. They do not open their
   * sessions until {@link #start} is called.
   */
  void join(String joinToken, String leader, int count) {
    JoinToken token = JoinToken.parse(joinToken);
    try (ManagerClient client = new ManagerClient(NodeTls.joining(token, time), connections, "")) {
      for (int from = 0; from < count; from += JOINS_AT_A_TIME) {
        List<CompletableFuture<Agent>> joining =
            IntStream.range(from, Math.min(count, from + JOINS_AT_A_TIME))
                .mapToObj(number -> join(client, token, leader, number))
                .toList();
        joining.forEach(agent -> unstarted.add(agent.join()));
      }
    }
  }

  private CompletableFuture<Agent> join(
      ManagerClient client, JoinToken token, String leader, int number) {
    String name = "fleet" + number;
    KeyPair key = CertificateAuthority.newKey();
    JoinRequest request =
        new JoinRequest(
            token.secret(),
            new Payload(CertificateAuthority.request(key)),
            name,
            null,
            Availability.ACTIVE);
    return request(client, HostPort.parse(leader), request, JOIN_ATTEMPTS)
        .thenApply(
            admission -> agent(key, admission, name, Ip.v4(127, 1, 0, 1).plus(number).toString()))
        .toCompletableFuture();
  }

  /**
   * Sends a join request, and repeats it after a transient failure, as a real node does. A manager
   * that has just started on a busy machine can miss its deadline for the TLS handshake.
   */
  private static CompletionStage<Admission> request(
      ManagerClient client, HostPort leader, JoinRequest request, int attempts) {
    return client
        .call(leader, NodeProtocol.JOIN, request, CALL)
        .exceptionallyCompose(failure ->
            attempts > 1
                    && failure instanceof ManagerClient.Refusal refusal
                    && refusal.isTransient()
                ? request(client, leader, request, attempts - 1)
                : CompletableFuture.failedFuture(failure));
  }

  private Agent agent(KeyPair key, Admission admission, String name, String address) {
    NodeCredentials credentials = Joining.Result.of(key, admission).credentials();
    NodeId id = credentials.identity().node();
    ManagerClient client =
        new ManagerClient(NodeTls.client(() -> credentials, time), connections, name);
    clients.add(client);
    KnownManagers known = new KnownManagers(admission.managers(), news -> {});
    Managers remote = new RemoteManagers(client, known, time.newChance(), news -> count(id, news));
    SimulatedRuntime runtime = SimulatedRuntime.instant(loop, time.newChance());
    runtime.describeAs(runtime.describe().withHostname(name).withDataPathAddress(address));
    Managers counted =
        (receiver, closed) -> attempt(remote, receiver.andThen(said -> handle(id, said)), closed);
    Agent agent =
        new Agent(id, address, runtime, loop, time.newChance(), counted, NameResolver.NONE);
    agent.tell(
        new AgentListener() {
          @Override
          public void inReach(boolean reached) {
            if (reached && !registered.add(id)) {
              repeated.incrementAndGet();
            }
          }
        });
    return agent;
  }

  /**
   * Connects a worker to a manager, or throws an exception if too many workers are connecting. Real
   * machines perform their handshakes in parallel, but here thousands of handshakes would queue on
   * two threads and all time out.
   */
  private Managers.Link attempt(Managers remote, Consumer<ToNode> receiver, Runnable closed) {
    if (!turns.tryAcquire()) {
      throw new UnavailableException("too many workers of the fleet are connecting");
    }
    attempts.incrementAndGet();
    return new Attempt(remote, receiver, closed);
  }

  /** A connection that counts against the limit until it is answered or closed. */
  private final class Attempt implements ReplicatedLink {
    private final AtomicBoolean ended = new AtomicBoolean();
    private final ReplicatedLink link;

    Attempt(Managers remote, Consumer<ToNode> receiver, Runnable closed) {
      link = (ReplicatedLink) remote.connect(receiver.andThen(answer -> endTurn()), closed);
    }

    private void endTurn() {
      if (!ended.getAndSet(true)) {
        turns.release();
        startNext();
      }
    }

    @Override
    public void send(ToManager message) {
      link.send(message);
    }

    @Override
    public boolean hasOtherManagers() {
      return link.hasOtherManagers();
    }

    @Override
    public boolean isEstablished() {
      return link.isEstablished();
    }

    @Override
    public void retryBusyLeader() {
      link.retryBusyLeader();
    }

    @Override
    public void close() {
      link.close();
      endTurn();
    }
  }

  /** Returns the number of connections that the workers have opened since the previous call. */
  int takeAttempts() {
    return attempts.getAndSet(0);
  }

  private void handle(NodeId worker, ToNode message) {
    if (!(message instanceof ToNode.HeartbeatHeard)) {
      count(worker, new FromManager.Says(message));
    }
  }

  private void count(NodeId worker, FromManager message) {
    int size = WIRE.encode(message).length;
    lastMessageNanos = System.nanoTime();
    synchronized (this) {
      recipients.add(worker);
      bytes += size;
    }
  }

  /** Returns the traffic since the previous call, and resets the counters. */
  synchronized Traffic takeTraffic() {
    Traffic traffic = new Traffic(recipients.size(), bytes);
    recipients.clear();
    bytes = 0;
    return traffic;
  }

  boolean isQuietFor(Duration span) {
    return System.nanoTime() - lastMessageNanos > span.toNanos();
  }

  /**
   * Returns the number of workers that have opened a session since the last call of {@link
   * #forgetSessions}.
   */
  int sessions() {
    return registered.size();
  }

  /**
   * Returns how often a worker node had to reopen its session although the leader was still alive.
   */
  int lostSessions() {
    return repeated.get();
  }

  void forgetSessions() {
    registered.clear();
  }

  /**
   * Starts as many workers as may connect at a time. Each further worker starts when a turn ends.
   */
  void start() {
    for (int i = 0; i < MAX_CONNECTING; i++) {
      startNext();
    }
  }

  private void startNext() {
    Agent next = unstarted.poll();
    if (next != null) {
      next.start();
    }
  }

  /** Closes all connections abruptly, as if the workers' machines had failed. */
  @Override
  public void close() {
    loop.close();
    clients.forEach(ManagerClient::close);
    connections.close();
    if (hasSetProvider) {
      System.clearProperty(PROVIDER);
    }
  }
}
