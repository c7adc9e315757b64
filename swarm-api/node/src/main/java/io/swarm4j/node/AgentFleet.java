package io.swarm4j.node;

import io.swarm4j.agent.Agent;
import io.swarm4j.agent.NameResolver;
import io.swarm4j.internal.Closeables;
import io.swarm4j.model.Internal;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Payload;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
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
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.security.KeyPair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs many lightweight nodes in one process to put load on managers. Each node has its own
 * identity, certificate, TLS connection and session, and runs simulated tasks. All nodes share a
 * few threads and store nothing on disk.
 *
 * @deprecated This class was a tool for the benchmarks, which now have their own implementation.
 *     Run {@code examples/run bench sessions} instead.
 */
@Deprecated
@Internal
public final class AgentFleet implements AutoCloseable {
  private static final Duration CALL = Duration.ofSeconds(60);

  private final Time time;
  private final GrpcEventLoops connections;
  private final Loop loop;
  private final Chance chance;
  private final List<Agent> agents = new ArrayList<>();
  private final List<ManagerClient> clients = new ArrayList<>();

  private AgentFleet(Time time) {
    this.time = time;
    this.chance = time.newChance();
    this.connections = new GrpcEventLoops("swarm-fleet-net", time);
    this.loop = time.newLoop("swarm-fleet-agents");
  }

  /**
   * Creates nodes and joins them to a swarm, one after another. The nodes do not open their
   * sessions until {@link #start} is called.
   *
   * @param token a join token; every node acts as a worker, regardless of the token's role
   * @param manager the address of the leader, as {@code HOST[:PORT]}
   * @param count the number of nodes
   * @param time the source of time and threads
   * @return the fleet, which the caller must close
   */
  public static AgentFleet join(String token, String manager, int count, Time time) {
    AgentFleet fleet = new AgentFleet(time);
    try {
      fleet.join(JoinToken.parse(token), HostPort.parse(manager), count);
      return fleet;
    } catch (RuntimeException failed) {
      fleet.close();
      throw failed;
    }
  }

  private void join(JoinToken token, HostPort manager, int count) {
    try (ManagerClient client = new ManagerClient(NodeTls.joining(token, time), connections, "")) {
      for (int i = 0; i < count; i++) {
        agents.add(agent(admit(client, token, manager, i), manager));
      }
    }
  }

  private static NodeCredentials admit(
      ManagerClient client, JoinToken token, HostPort manager, int number) {
    KeyPair pair = CertificateAuthority.newKey();
    JoinRequest request =
        new JoinRequest(
            token.secret(),
            new Payload(CertificateAuthority.request(pair)),
            "fleet" + number,
            null,
            Availability.ACTIVE);
    Admission admission =
        client.call(manager, NodeProtocol.JOIN, request, CALL).toCompletableFuture().join();
    return new NodeCredentials(
        pair.getPrivate(),
        Certificates.parse(admission.certified().chain()),
        new Trust(Certificates.parse(admission.certified().roots())));
  }

  private Agent agent(NodeCredentials node, HostPort manager) {
    ManagerClient client =
        new ManagerClient(
            NodeTls.client(() -> node, time), connections, node.identity().node().toString());
    clients.add(client);
    KnownManagers known = new KnownManagers(List.of(manager.toString()), news -> {});
    return new Agent(
        node.identity().node(),
        "127.0.0.1",
        SimulatedRuntime.instant(loop, time.newChance()),
        loop,
        time.newChance(),
        new RemoteManagers(client, known, time.newChance(), news -> {}),
        NameResolver.NONE);
  }

  /**
   * Makes each node open its session at a random time, because the machines of a real data centre
   * do not all start at the same instant.
   *
   * @param spread the period within which all nodes start
   */
  public void start(Duration spread) {
    for (Agent agent : agents) {
      loop.schedule(chance.between(Duration.ZERO, spread), agent::start);
    }
  }

  /** Closes the sessions and connections of all nodes. */
  @Override
  public void close() {
    agents.forEach(Closeables::quietly);
    clients.forEach(Closeables::quietly);
    connections.close();
    loop.close();
  }
}
