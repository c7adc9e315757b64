package io.swarm4j.node.internal;

import io.swarm4j.assembly.internal.ManagerAssembly;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.event.AuditReport;
import io.swarm4j.internal.admission.AdmissionChain;
import io.swarm4j.internal.nodes.StateComparison;
import io.swarm4j.internal.services.Guests;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.internal.dns.Discovery;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.membership.Departures;
import io.swarm4j.node.internal.membership.JoinService;
import io.swarm4j.node.internal.membership.ManagerGroup;
import io.swarm4j.node.internal.membership.PeerSearch;
import io.swarm4j.node.internal.rpc.AuthInterceptor;
import io.swarm4j.node.internal.rpc.DuplicateNodeException;
import io.swarm4j.node.internal.rpc.EarlyCalls;
import io.swarm4j.node.internal.rpc.GrpcErrors;
import io.swarm4j.node.internal.rpc.NodeProtocol.Admission;
import io.swarm4j.node.internal.rpc.NodeProtocol.Answer;
import io.swarm4j.node.internal.rpc.NodeProtocol.AuditRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.Certified;
import io.swarm4j.node.internal.rpc.NodeProtocol.DetachRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.DigestRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.Done;
import io.swarm4j.node.internal.rpc.NodeProtocol.DrainRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.Drained;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromStream;
import io.swarm4j.node.internal.rpc.NodeProtocol.JoinRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.Leadership;
import io.swarm4j.node.internal.rpc.NodeProtocol.LeadershipRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.LeaveRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.Located;
import io.swarm4j.node.internal.rpc.NodeProtocol.ManageRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.Question;
import io.swarm4j.node.internal.rpc.NodeProtocol.RenewRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.ToStream;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteOutcome;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteRequest;
import io.swarm4j.node.internal.rpc.NodeServer;
import io.swarm4j.node.internal.rpc.StreamCalls;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.LogPosition;
import io.swarm4j.store.internal.StateDigest;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.write.internal.LeaderLink;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the methods of the node protocol on a manager.
 *
 * @param chain applies the admission checks and hooks to the requests of other nodes
 * @param audit returns the audit trail of this manager
 * @param learned receives the Raft address of a manager that announces itself
 * @param leader returns the address of the leader, or null if it is unknown
 */
public record ManagerRpcService(
    Manager manager,
    ManagerGroup group,
    PeerSearch peers,
    EarlyCalls early,
    ManagerAssembly assembly,
    AdmissionChain chain,
    JoinService joins,
    SessionCalls sessions,
    Discovery names,
    Supplier<AuditReport.Part> audit,
    StateComparison comparison,
    BiConsumer<NodeId, String> learned,
    Supplier<@Nullable String> leader)
    implements NodeServer.Calls {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerRpcService.class);

  @Override
  public CompletionStage<Admission> join(JoinRequest request) {
    return joins.join(request, chain);
  }

  @Override
  public CompletionStage<Certified> renew(RenewRequest request) {
    return joins.renew(AuthInterceptor.CALLER.get(), request.request().bytes());
  }

  @Override
  public CompletionStage<WriteOutcome> write(WriteRequest request) {
    LeaderLink.Write write =
        new LeaderLink.Write(
            request.base(),
            request.changes(),
            request.expected(),
            request.number(),
            request.premises(),
            Objects.requireNonNullElse(request.reads(), List.of()),
            Objects.requireNonNullElse(request.overwrites(), List.of()),
            Objects.requireNonNullElse(request.busyJobs(), List.of()));
    group.expediteCommitsTo(AuthInterceptor.CALLER.get().node());
    return early
        .decided()
        .thenCompose(
            _ -> chain.forwarded(write, assembly.request(write), manager.control()::submit))
        .thenApply(
            outcome -> new WriteOutcome(outcome.committed(), outcome.newest(), outcome.refusal()));
  }

  @Override
  public CompletionStage<Done> manage(ManageRequest request) {
    NodeId caller = AuthInterceptor.CALLER.get().node();
    HostPort.parse(request.address());
    HostPort.parse(request.raft());
    return requireOnly(caller, request)
        .thenCompose(_ -> manager.control().submit(tx -> requireManager(tx, caller)))
        .thenCompose(_ -> {
          learned.accept(caller, request.raft());
          // Replaces an address that the caller has suggested before it moved again.
          group.suggest(caller, HostPort.parse(request.raft()));
          return group.add(caller);
        })
        .thenCompose(_ -> manager.control().submit(tx -> recordAddresses(tx, caller, request)))
        .whenComplete((_, failure) -> removeIfDemoted(caller, failure));
  }

  @Override
  public CompletionStage<Located> locate(ManageRequest request) {
    NodeId caller = AuthInterceptor.CALLER.get().node();
    return CompletableFuture.completedFuture(peers.handleLocate(caller, request));
  }

  /**
   * Returns a stage that fails with {@link DuplicateNodeException} if another running process has
   * the caller's node identity.
   */
  private CompletionStage<Void> requireOnly(NodeId caller, ManageRequest request) {
    try {
      sessions.requireOnly(caller, AuthInterceptor.INCARNATION.get());
    } catch (DuplicateNodeException duplicate) {
      throw refused(request, duplicate);
    }
    Node node = manager.store().view().node(caller);
    Node.ManagerStatus known = node == null ? null : node.manager();
    if (known == null
        || !manager.isLeading()
        || known.raft().isEmpty()
        || known.raft().equals(request.raft())
        || !group.reachableManagers().contains(caller)
        || group.isAt(caller, request.raft())) {
      return CompletableFuture.completedFuture(null);
    }
    // The caller reports a new address, but a Raft member with its identity still responds at the
    // old one. Asks the process at the old address whether it is the caller, whose host may have
    // both addresses. If it is another process, the call is rejected as a duplicate.
    return peers
        .hasLeft(caller, known.address(), request)
        .thenAccept(left -> {
          if (!left) {
            throw refused(request, new DuplicateNodeException(caller));
          }
        });
  }

  private static RuntimeException refused(ManageRequest request, DuplicateNodeException why) {
    LOG.warn("manager at {} refused: {}", request.raft(), why.getMessage());
    return why;
  }

  private Node requireManager(Transaction tx, NodeId caller) {
    Node node = tx.node(caller);
    if (node == null || node.role() != NodeRole.MANAGER) {
      throw new PermissionDeniedException("node " + caller + " is not a manager of this swarm");
    }
    if (node.spec().role() != NodeRole.MANAGER) {
      throw new PermissionDeniedException("node " + caller + " is being demoted to a worker");
    }
    return node;
  }

  /**
   * Stores the addresses of the calling manager in its node object. This method is called only
   * after the manager has been added to the Raft group. If adding it fails, other nodes therefore
   * do not connect to it or count it as a manager.
   */
  private Done recordAddresses(Transaction tx, NodeId caller, ManageRequest request) {
    Node node = requireManager(tx, caller);
    Node.ManagerStatus known = node.manager();
    boolean leads = known != null && known.leader();
    Node.ManagerStatus now = new Node.ManagerStatus(leads, true, request.address(), request.raft());
    // Writes only a changed status. A needless write would change the node's version, and fail the
    // update of a client that has just read the node.
    if (!now.equals(known)) {
      tx.put(node.withManager(now));
    }
    return new Done(tx.revision());
  }

  /**
   * Undoes the addition of a manager to the Raft group if {@code failure} shows that its node was
   * demoted or removed from the swarm in the meantime.
   */
  private void removeIfDemoted(NodeId caller, @Nullable Throwable failure) {
    if (failure != null && Failures.cause(failure) instanceof PermissionDeniedException) {
      group.remove(caller);
    }
  }

  @Override
  public CompletionStage<Done> leave(LeaveRequest request) {
    NodeIdentity caller = AuthInterceptor.CALLER.get();
    CompletionStage<Void> out =
        caller.role() == NodeRole.MANAGER
            ? group.remove(caller.node())
            : CompletableFuture.completedFuture(null);
    return out.thenCompose(_ ->
        manager.control().submit(tx -> new Done(Departures.markDown(tx, caller.node(), request))));
  }

  @Override
  public CompletionStage<Drained> drain(DrainRequest request) {
    NodeIdentity caller = AuthInterceptor.CALLER.get();
    return manager
        .control()
        .submit(tx -> Departures.drain(tx, caller.node(), request, chain::allows));
  }

  @Override
  public CompletionStage<Guests.Place> attach(Guests.Guest request) {
    NodeId caller = AuthInterceptor.CALLER.get().node();
    // Keeps the generated service id in case the transaction is retried. The service's name
    // contains the id, so every attempt must use the same id.
    AtomicReference<@Nullable ServiceId> id = new AtomicReference<>();
    return chain.submit(
        tx -> {
          id.compareAndSet(null, manager.control().ids().service());
          return Guests.admit(tx, Objects.requireNonNull(id.get()), caller, request);
        },
        manager.control()::submit);
  }

  @Override
  public CompletionStage<Done> identify(Guests.Identity request) {
    return writeForCaller((tx, caller) -> Guests.identify(tx, request, caller));
  }

  @Override
  public CompletionStage<Done> detach(DetachRequest request) {
    return writeForCaller((tx, caller) -> Guests.dismiss(tx, request.service(), caller));
  }

  private CompletionStage<Done> writeForCaller(BiConsumer<Transaction, NodeId> write) {
    NodeId caller = AuthInterceptor.CALLER.get().node();
    return manager
        .control()
        .submit(tx -> {
          write.accept(tx, caller);
          return new Done(tx.revision());
        });
  }

  @Override
  public CompletionStage<AuditReport.Part> audit(AuditRequest request) {
    return CompletableFuture.completedFuture(audit.get());
  }

  @Override
  public CompletionStage<StateDigest> digest(DigestRequest request) {
    return comparison.digest();
  }

  @Override
  public CompletionStage<LogPosition> position(LogPosition ofCaller) {
    return CompletableFuture.completedFuture(group.health().progress().exchange(ofCaller));
  }

  @Override
  public CompletionStage<Leadership> leadership(LeadershipRequest request) {
    return CompletableFuture.completedFuture(new Leadership(group.groupId(), leader.get()));
  }

  @Override
  public CompletionStage<Answer> resolve(Question question) {
    if (!manager.isLeading()) {
      throw new UnavailableException("this manager does not lead the swarm");
    }
    Set<NetworkId> own =
        manager.store().view().tasksOn(AuthInterceptor.CALLER.get().node()).stream()
            .flatMap(task -> task.attachments().stream())
            .map(Attachment::network)
            .collect(Collectors.toSet());
    List<NetworkId> seen = question.networks().stream().filter(own::contains).toList();
    return CompletableFuture.completedFuture(new Answer(names.resolve(question.name(), seen)));
  }

  @Override
  public ServerCallHandler<ToStream, FromStream> streams() {
    return new StreamCalls(manager);
  }

  @Override
  public Metadata trailers() {
    return manager.isLeading() ? new Metadata() : GrpcErrors.redirectTo(leader.get());
  }
}
