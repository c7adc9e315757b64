package io.swarm4j.node.internal.membership;

import io.swarm4j.assembly.internal.AgentAssembly;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.formation.internal.MemberList;
import io.swarm4j.formation.internal.MemberReplacement;
import io.swarm4j.internal.admission.AdmissionChain;
import io.swarm4j.model.Authority;
import io.swarm4j.model.Authority.JoinSecret;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.HostNames;
import io.swarm4j.network.internal.dataplane.AddressPlan;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.pki.SwarmAuthority;
import io.swarm4j.node.internal.rpc.NodeProtocol.Admission;
import io.swarm4j.node.internal.rpc.NodeProtocol.Certified;
import io.swarm4j.node.internal.rpc.NodeProtocol.Claim;
import io.swarm4j.node.internal.rpc.NodeProtocol.Group;
import io.swarm4j.node.internal.rpc.NodeProtocol.JoinRequest;
import io.swarm4j.security.CertificateIssuer;
import io.swarm4j.security.JoinToken;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits joining nodes and renews the certificates of members. The service works only while its
 * manager is the leader.
 */
public final class JoinService {
  /**
   * The number of recent join requests that are remembered, so that a retried request does not
   * create a second node.
   */
  private static final int MAX_REMEMBERED_REQUESTS = 1000;

  private final Manager manager;
  private final CertificateIssuer issuer;
  private final Supplier<Group> group;
  private final NodeLimit limit = NodeLimit.ofThisProcess();
  private final Map<Payload, NodeId> admitted =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Payload, NodeId> eldest) {
          return size() > MAX_REMEMBERED_REQUESTS;
        }
      };

  /**
   * Creates the service for the swarm of {@code manager}.
   *
   * @param group supplies the Raft group id and keys that are sent to new managers
   */
  public JoinService(Manager manager, CertificateIssuer issuer, Supplier<Group> group) {
    this.manager = manager;
    this.issuer = issuer;
    this.group = group;
  }

  /** Admits a node that presents a valid join token, and issues its certificate. */
  public CompletionStage<Admission> join(JoinRequest request, AdmissionChain chain) {
    return manager
        .control()
        .submit(tx -> admit(tx, request, chain))
        .thenCompose(node -> admission(node, request.request(), request.availability()));
  }

  /**
   * Admits a manager that is on the cluster's configured list of members, and issues its
   * certificate. The caller must have verified that the manager knows the cluster secret.
   *
   * @return a stage that completes with the admission. It completes with null if the manager must
   *     try again later, because the node that it replaces is still being demoted
   */
  public CompletionStage<@Nullable Admission> admit(MemberList members, Claim claim) {
    String hostname = HostNames.require(claim.hostname());
    String address = HostPort.parse(claim.address()).toString();
    return manager
        .control()
        .submit(tx ->
            Optional.ofNullable(
                MemberReplacement.claim(
                    tx,
                    members,
                    address,
                    hostname,
                    spec -> newNode(tx, hostname, Departures.afterRestart(spec), address))))
        .thenCompose(node ->
            node.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : admission(node.get(), claim.request(), node.get().spec().availability()));
  }

  private CompletionStage<Admission> admission(
      Node node, Payload request, Availability availability) {
    return certify(node, request.bytes())
        .thenApply(certified ->
            new Admission(
                certified,
                node.status().address(),
                managers(view()),
                availability,
                DataPlanes.ipVersions(view(), node.id())));
  }

  private Node admit(Transaction tx, JoinRequest request, AdmissionChain chain) {
    NodeId earlier = admitted.get(request.request());
    Node known = earlier == null ? null : tx.node(earlier);
    if (known != null) {
      // Returns the node that was admitted earlier, because this is a retry of a request whose
      // response was lost.
      return known;
    }
    Cluster cluster = tx.cluster();
    Authority authority = authority(tx);
    JoinSecret used = find(authority, request.secret());
    if (used.expires() != null && !tx.now().isBefore(used.expires())) {
      throw new PermissionDeniedException(
          "the join token expired at " + used.expires() + "; ask a manager for a new one");
    }
    if (request.role() != null && request.role() != used.role()) {
      throw new PermissionDeniedException(
          "the join token is for a "
              + roleName(used.role())
              + ", but this node should join as a "
              + roleName(request.role())
              + "; use the token for that role");
    }
    limit.requireRoom(tx.nodes().size());
    if (used.singleUse()) {
      tx.put(cluster.withAuthority(authority.without(used)));
    }
    NodeSpec spec = NodeSpec.of(used.role()).withAvailability(request.availability());
    Node node = tx.put(newNode(tx, HostNames.require(request.hostname()), spec, ""));
    chain.checkGrowth(tx, List.of(new Change(null, node)));
    admitted.put(request.request(), node.id());
    return node;
  }

  private static JoinSecret find(Authority authority, Payload secret) {
    JoinSecret found = null;
    // Compares all secrets even after a match, so that the response time does not reveal which one
    // matched.
    for (JoinSecret each : authority.secrets()) {
      if (JoinToken.sameSecret(each.secret(), secret)) {
        found = each;
      }
    }
    if (found == null) {
      throw new PermissionDeniedException(
          "A valid join token is necessary to join this cluster: this token has been rotated or"
              + " used up; get the current token from a manager");
    }
    return found;
  }

  private Node newNode(Transaction tx, String hostname, NodeSpec spec, String asManager) {
    return AgentAssembly.newNode(
        manager.control().ids().node(),
        hostname,
        spec,
        AddressPlan.freeNodeAddress(tx),
        tx.now(),
        new Node.ManagerStatus(false, false, asManager));
  }

  /** Issues a new certificate for a member, with the member's current role. */
  public CompletionStage<Certified> renew(NodeIdentity member, byte[] request) {
    if (!manager.isLeading()) {
      throw new UnavailableException("this manager does not lead the swarm");
    }
    Node node = view().node(member.node());
    if (node == null) {
      throw new PermissionDeniedException("node " + member.node() + " was removed from swarm");
    }
    return certify(node, request);
  }

  private CompletionStage<Certified> certify(Node node, byte[] request) {
    State view = view();
    NodeIdentity identity = new NodeIdentity(node.id(), node.role(), view.cluster().id());
    String roots = Certificates.pem(SwarmAuthority.trust(authority(view)).roots());
    return issuer
        .issue(request, identity, view.cluster().spec().certificateExpiry())
        .thenApply(chain ->
            new Certified(
                Certificates.pem(chain),
                roots,
                node.role() == NodeRole.MANAGER ? group.get() : null));
  }

  private State view() {
    return manager.store().view();
  }

  public static Authority authority(State state) {
    Authority authority = state.cluster().authority();
    if (authority == null) {
      throw new UnavailableException(
          "this manager has not loaded the state of the swarm yet; try again");
    }
    return authority;
  }

  /** Returns the addresses of all managers, with the leader first. */
  public static List<String> managers(State state) {
    return state.nodes().stream()
        .map(Node::manager)
        .filter(Objects::nonNull)
        .sorted(Comparator.comparing(status -> !status.leader()))
        .map(Node.ManagerStatus::address)
        .filter(address -> !address.isEmpty())
        .toList();
  }

  private static String roleName(NodeRole role) {
    return role.name().toLowerCase(Locale.ROOT);
  }
}
