package io.swarm4j.node.internal;

import io.swarm4j.assembly.internal.AgentAssembly;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.nodes.ClusterApi;
import io.swarm4j.model.Authority;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.dataplane.AddressPlan;
import io.swarm4j.node.internal.config.NodeDirectory.Memory;
import io.swarm4j.node.internal.config.NodeSettings;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.RootChange;
import io.swarm4j.node.internal.pki.SwarmAuthority;
import io.swarm4j.node.internal.rpc.NodeProtocol.ManageRequest;
import io.swarm4j.security.CertificateIssuer;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.security.internal.Trust;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the initial state of a new swarm: its certificate authority and its first manager.
 *
 * @param authority the certificate authority of the new swarm, with its join token secrets
 * @param credentials the TLS credentials of the first manager
 */
public record Bootstrap(NodeSettings settings, Authority authority, NodeCredentials credentials) {
  private static final Logger LOG = LoggerFactory.getLogger(Bootstrap.class);

  /**
   * Creates the certificate authority and the first manager's certificate. If an external authority
   * is configured, this method blocks until that authority has signed.
   */
  public static Bootstrap prepare(NodeSettings settings) {
    return prepare(settings, settings.externalAuthority());
  }

  /**
   * Creates a throwaway certificate authority and certificate, without contacting an external
   * authority.
   */
  public static Bootstrap trial(NodeSettings settings) {
    return prepare(settings, null);
  }

  private static Bootstrap prepare(NodeSettings settings, @Nullable CertificateIssuer external) {
    Ids ids = new Ids(Chance.secure());
    NodeIdentity identity = new NodeIdentity(ids.node(), NodeRole.MANAGER, ids.cluster());
    KeyPair pair = CertificateAuthority.newKey();
    X509Certificate root;
    Payload key;
    List<X509Certificate> chain;
    if (external == null) {
      CertificateAuthority own = CertificateAuthority.create(settings.time());
      root = own.root();
      key = new Payload(own.key().getEncoded());
      chain = own.certify(pair.getPublic(), identity, settings.cluster().certificateExpiry());
    } else {
      byte[] request = CertificateAuthority.request(pair);
      chain =
          SwarmAuthority.ask(external, request, identity, settings.cluster().certificateExpiry());
      root = chain.getLast();
      key = new Payload(new byte[0]);
    }
    return new Bootstrap(
        settings,
        new Authority(Certificates.pem(List.of(root)), key, RootChange.newSecrets(), null),
        new NodeCredentials(pair.getPrivate(), chain, new Trust(List.of(root))));
  }

  /**
   * Waits until the manager is the leader, and then writes the cluster, the ingress network and the
   * first node to the store. Returns the membership data that the node must save.
   */
  public Memory writeFirstState(ManagerPart part, Host host, Availability availability) {
    host.join(part.leads());
    NodeIdentity identity = credentials.identity();
    AddressPlan plan = part.network().plan();
    warnAboutUnusedPools(plan);
    String address = plan.isLeased() ? plan.nodeAddress(1) : "";
    Cluster cluster =
        new Cluster(
            identity.cluster(),
            Meta.NEW,
            settings.cluster(),
            authority,
            null,
            null,
            List.of(),
            FeatureLevel.LATEST,
            null,
            null);
    host.join(
        host.state()
            .submit(
                host.context(),
                tx -> {
                  plan.bootstrap(
                      tx, part.manager().control().ids(), ClusterApi.syncUnlockKey(cluster, true));
                  Node first = firstNode(identity.node(), settings, address, part.ownAddresses());
                  return tx.put(first.withSpec(first.spec().withAvailability(availability)));
                }));
    String raft = part.ownAddresses().raft();
    return new Memory(settings.hostname(), address, List.of(part.address().toString()))
        .withRaft(raft, Map.of(identity.node().toString(), raft));
  }

  private void warnAboutUnusedPools(AddressPlan plan) {
    List<Subnet> pools = settings.cluster().addressPools();
    if (plan.isLeased() && !pools.equals(ClusterSpec.DEFAULT.addressPools())) {
      LOG.warn(
          "the address pools {} have no effect, because the networks of this node use loopback"
              + " addresses, which cannot conflict with other networks",
          pools);
    }
  }

  /** Creates the {@link Node} object of the first manager. */
  static Node firstNode(NodeId id, NodeSettings settings, String address, ManageRequest api) {
    return AgentAssembly.newNode(
        id,
        settings.hostname(),
        NodeSpec.of(NodeRole.MANAGER),
        address,
        settings.time().now(),
        new Node.ManagerStatus(true, true, api.address(), api.raft()));
  }
}
