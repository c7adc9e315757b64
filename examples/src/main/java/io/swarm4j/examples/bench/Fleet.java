package io.swarm4j.examples.bench;

import io.swarm4j.agent.Agent;
import io.swarm4j.agent.NameResolver;
import io.swarm4j.model.Payload;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
import io.swarm4j.node.internal.rpc.HostPort;
import io.swarm4j.node.internal.rpc.KnownManagers;
import io.swarm4j.node.internal.rpc.ManagerClient;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.Admission;
import io.swarm4j.node.internal.rpc.NodeProtocol.JoinRequest;
import io.swarm4j.node.internal.rpc.RemoteManagers;
import io.swarm4j.security.Certificates;
import io.swarm4j.security.JoinToken;
import io.swarm4j.security.NodeCredentials;
import io.swarm4j.security.Trust;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import java.security.KeyPair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Many workers in one process, to load managers with. Each has an identity, a certificate, a TLS
 * connection and a session of its own, and runs simulated tasks; all share a few threads.
 */
final class Fleet implements AutoCloseable {
  private static final Duration CALL = Duration.ofSeconds(60);
  private static final int JOINS_AT_A_TIME = 50;

  private final Time time = new RealTime();
  private final GrpcEventLoops connections = new GrpcEventLoops("fleet-net", time);
  private final Loop loop = time.newLoop("fleet-agents");
  private final List<Agent> agents = new ArrayList<>();

  /** Joins more nodes through the leader; they have no session yet. */
  void join(String joinToken, String leader, int count) {
    JoinToken token = JoinToken.parse(joinToken);
    try (ManagerClient client = new ManagerClient(NodeTls.joining(token, time), connections, "")) {
      for (int from = 0; from < count; from += JOINS_AT_A_TIME) {
        List<CompletableFuture<Agent>> joining =
            IntStream.range(from, Math.min(count, from + JOINS_AT_A_TIME))
                .mapToObj(number -> join(client, token, leader, "fleet" + number))
                .toList();
        joining.forEach(agent -> agents.add(agent.join()));
      }
    }
  }

  private CompletableFuture<Agent> join(
      ManagerClient client, JoinToken token, String leader, String name) {
    KeyPair key = CertificateAuthority.newKey();
    JoinRequest request =
        new JoinRequest(token.secret(), new Payload(CertificateAuthority.request(key)), name, null);
    return client
        .call(HostPort.parse(leader), NodeProtocol.JOIN, request, CALL)
        .thenApply(admission -> agent(key, admission))
        .toCompletableFuture();
  }

  private Agent agent(KeyPair key, Admission admission) {
    NodeCredentials node =
        new NodeCredentials(
            key.getPrivate(),
            Certificates.parse(admission.certified().chain()),
            new Trust(Certificates.parse(admission.certified().roots())));
    ManagerClient client =
        new ManagerClient(
            NodeTls.client(() -> node, time), connections, node.identity().node().toString());
    KnownManagers known = new KnownManagers(admission.managers(), news -> {});
    return new Agent(
        node.identity().node(),
        "127.0.0.1",
        SimulatedRuntime.instant(loop, time.newChance()),
        loop,
        time.newChance(),
        new RemoteManagers(client, known, time.newChance(), news -> {}),
        NameResolver.NONE);
  }

  /** All nodes open their sessions, at the same moment. */
  void start() {
    agents.forEach(Agent::start);
  }

  /** Cuts all connections, as if the machines had failed. */
  @Override
  public void close() {
    loop.close();
    connections.close();
  }
}
