package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.pki.PeerVerifier;
import io.swarm4j.raft.internal.ratis.AddresseeCheck;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.MonotonicTime;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Contexts;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Authenticates and authorizes each gRPC call before its messages are read. It checks that the call
 * is meant for this node, and then the caller's protocol version, certificate, membership and role.
 */
public final class AuthInterceptor implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(AuthInterceptor.class);

  /**
   * The authenticated identity of the caller. It is absent for methods that need no certificate.
   */
  public static final Context.Key<NodeIdentity> CALLER = Context.key("swarm4j-caller");

  /**
   * The id that distinguishes the calling process from other processes of the same node, or null if
   * the caller sent none.
   */
  public static final Context.Key<@Nullable String> INCARNATION =
      Context.key("swarm4j-incarnation");

  /** The protocol versions that the caller supports. */
  public static final Context.Key<Versions> VERSIONS = Context.key("swarm4j-versions");

  /** The methods that can be called without a node certificate. */
  static final Set<String> UNAUTHENTICATED =
      Set.of(NodeProtocol.JOIN.getFullMethodName(), NodeProtocol.MEET.getFullMethodName());

  private static final Set<String> FOR_MANAGERS =
      Set.of(
          NodeProtocol.WRITE.getFullMethodName(),
          NodeProtocol.WRITES.getFullMethodName(),
          NodeProtocol.STREAMS.getFullMethodName(),
          NodeProtocol.AUDIT.getFullMethodName(),
          NodeProtocol.DIGEST.getFullMethodName(),
          NodeProtocol.POSITION.getFullMethodName(),
          NodeProtocol.MANAGE.getFullMethodName());

  /**
   * The methods whose messages contain no objects of the swarm's state. A node can call these
   * methods even if it does not support the swarm's feature level.
   */
  private static final Set<String> WITHOUT_OBJECTS =
      Set.of(NodeProtocol.STREAMS.getFullMethodName(), NodeProtocol.LEAVE.getFullMethodName());

  /**
   * The long-lived calls that any member may make. Such a call is authorized again for each
   * message, and is closed when the caller is no longer a member.
   */
  private static final Set<String> LONG_LIVED = Set.of(RelayProtocol.CONNECT.getFullMethodName());

  private static final Duration CERTIFICATE_CHECK_INTERVAL = Duration.ofSeconds(1);

  private final NodeTls.Source own;
  private final Time time;
  private final Membership membership;
  private final AddresseeCheck addressee;

  public AuthInterceptor(NodeTls.Source own, Time time, Membership membership) {
    this.own = own;
    this.time = time;
    this.membership = membership;
    this.addressee =
        new AddresseeCheck(
            own.credentials().identity().node().toString(),
            authority -> PeerVerifier.namedBy(authority) != null);
  }

  /** Supplies the facts from the swarm's state that are needed to authorize a call. */
  public interface Membership {

    /** Returns the {@link FeatureLevel} that every node of the swarm must support. */
    int featureLevel();

    /**
     * Checks whether a node may make a call.
     *
     * @param asManager whether the call is restricted to managers
     * @return the status with which to reject the call, or null if the call is allowed
     */
    @Nullable Status judge(NodeIdentity node, boolean asManager);

    /**
     * Returns the status with which to reject all calls because this manager has failed, or null if
     * it can serve calls.
     */
    @Nullable Status broken();

    /**
     * Returns the status with which to reject a manager of the given Raft group, or null to accept
     * it.
     */
    default @Nullable Status judgeGroup(NodeIdentity manager, String group) {
      return null;
    }

    /** Returns this manager's Raft group, or null if it accepts the workers of all groups. */
    default @Nullable String group() {
      return null;
    }

    /** Records a call from a worker that has named another Raft group. */
    default void calledFromOtherGroup(NodeIdentity worker) {}

    /**
     * Returns the trailers that redirect a session to the leader, or null if this manager accepts
     * sessions itself.
     */
    default @Nullable Metadata redirect() {
      return null;
    }
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    Status misdirected = addressee.rejection(call);
    if (misdirected != null) {
      return refuse(call, misdirected);
    }
    Versions versions = Versions.parse(headers.get(NodeProtocol.VERSIONS));
    String method = call.getMethodDescriptor().getFullMethodName();
    Status unfit = judge(versions, method);
    if (unfit != null) {
      return refuse(call, unfit);
    }
    Status broken = membership.broken();
    if (broken != null) {
      return refuse(call, broken);
    }
    if (UNAUTHENTICATED.contains(method)) {
      return next.startCall(call, headers);
    }
    String ownGroup = membership.group();
    String workerGroup = headers.get(NodeProtocol.WORKER_GROUP);
    boolean ofOtherGroup = ownGroup != null && workerGroup != null && !workerGroup.equals(ownGroup);
    // Redirects a node that opens a session to the leader, without verifying the node's
    // certificate. Verification costs more than the TLS handshake, and thousands of nodes call at
    // once after an election. Revealing the leader's address is safe, because a join request also
    // gets it without a certificate.
    Metadata redirect =
        !ofOtherGroup && method.equals(NodeProtocol.SESSION.getFullMethodName())
            ? membership.redirect()
            : null;
    if (redirect != null) {
      call.close(
          Status.UNAVAILABLE.withDescription("this manager does not lead the swarm"), redirect);
      return new ServerCall.Listener<>() {};
    }
    NodeIdentity caller;
    try {
      caller = identify(call);
    } catch (PermissionDeniedException unknown) {
      return refuse(call, Status.UNAUTHENTICATED.withDescription(unknown.getMessage()));
    }
    if (ofOtherGroup) {
      membership.calledFromOtherGroup(caller);
    }
    if (method.equals(NodeProtocol.LEADERSHIP.getFullMethodName())) {
      return next.startCall(call, headers); // Even a worker that this state lacks gets an answer.
    }
    if (ofOtherGroup) {
      Status refusal = Denial.RIVAL_GROUP.status("");
      Metadata trailers = Denial.trailersOf(refusal);
      trailers.put(NodeProtocol.GROUP, ownGroup);
      call.close(refusal, trailers);
      return new ServerCall.Listener<>() {};
    }
    String group = headers.get(NodeProtocol.GROUP);
    Status rival =
        group == null || caller.role() != NodeRole.MANAGER
            ? null
            : membership.judgeGroup(caller, group);
    if (rival != null) {
      return refuse(call, rival);
    }
    boolean asManager = FOR_MANAGERS.contains(method);
    Status denied =
        method.equals(NodeProtocol.LOCATE.getFullMethodName())
            ? authorizePeer(caller)
            : membership.judge(caller, asManager);
    if (denied != null) {
      return refuse(call, denied);
    }
    Context context =
        Context.current()
            .withValue(CALLER, caller)
            .withValue(INCARNATION, headers.get(NodeProtocol.INCARNATION))
            .withValue(VERSIONS, versions);
    Supplier<@Nullable Status> recheck =
        method.equals(NodeProtocol.WRITES.getFullMethodName())
            ? new WriteStreamCheck(call, caller, group)
            : () -> membership.judge(caller, asManager);
    return asManager || LONG_LIVED.contains(method)
        ? new ReauthorizingCall<>(call, recheck)
            .begin(watched -> Contexts.interceptCall(context, watched, headers, next))
        : Contexts.interceptCall(context, call, headers, next);
  }

  /**
   * Checks this manager's health and the caller's group, membership and role for each message of a
   * {@link WriteStream}. The costly check of the certificate is repeated only once per second.
   */
  private final class WriteStreamCheck implements Supplier<@Nullable Status> {
    private final ServerCall<?, ?> call;
    private final NodeIdentity caller;
    private final @Nullable String group;
    private MonotonicTime identified = MonotonicTime.now(time);

    WriteStreamCheck(ServerCall<?, ?> call, NodeIdentity caller, @Nullable String group) {
      this.call = call;
      this.caller = caller;
      this.group = group;
    }

    @Override
    public @Nullable Status get() {
      MonotonicTime now = MonotonicTime.now(time);
      if (now.isAfter(identified.plus(CERTIFICATE_CHECK_INTERVAL))) {
        try {
          identify(call);
          identified = now;
        } catch (PermissionDeniedException invalid) {
          return Status.UNAUTHENTICATED.withDescription(invalid.getMessage());
        }
      }
      Status refusal = membership.broken();
      if (refusal == null && group != null) {
        refusal = membership.judgeGroup(caller, group);
      }
      return refusal != null ? refusal : membership.judge(caller, true);
    }
  }

  /**
   * Authorizes a {@code Locate} call from another manager. A caller with a manager certificate is
   * accepted even if this manager's state does not list it yet. Without a leader, this manager may
   * not have replayed enough of its log to know the other managers.
   */
  private @Nullable Status authorizePeer(NodeIdentity caller) {
    Status denied = membership.judge(caller, true);
    boolean unknownYet = denied != null && denied.getCode() == Status.Code.UNAVAILABLE;
    return unknownYet && caller.role() == NodeRole.MANAGER ? null : denied;
  }

  /**
   * Checks that the caller supports a protocol version that the swarm can use, and returns the
   * status of the rejection, or null. A joining or returning node must support the swarm's feature
   * level, so that it understands every object in the state.
   */
  private @Nullable Status judge(@Nullable Versions caller, String method) {
    Versions spoken =
        WITHOUT_OBJECTS.contains(method)
            ? Versions.OWN
            : new Versions(
                Math.max(membership.featureLevel(), Versions.OWN.oldest()), Versions.OWN.newest());
    if (caller != null && caller.overlap(spoken)) {
      return null;
    }
    return Status.FAILED_PRECONDITION.withDescription(
        "no common version of the node protocol: this swarm speaks "
            + spoken
            + ", the caller "
            + (caller == null ? "did not state its versions" : caller)
            + (caller != null && caller.oldest() > spoken.newest()
                ? "; upgrade this swarm first, one release at a time"
                : "; stop the calling node, and start it with the swarm's version of Swarm4J and the same data directory"));
  }

  private NodeIdentity identify(ServerCall<?, ?> call) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    List<X509Certificate> chain = new ArrayList<>();
    try {
      if (session != null) {
        for (Certificate each : session.getPeerCertificates()) {
          chain.add((X509Certificate) each);
        }
      }
    } catch (SSLPeerUnverifiedException none) {
      throw new PermissionDeniedException(
          "the caller has no certificate: it must join the swarm first", none);
    }
    NodeCredentials mine = own.credentials();
    NodeIdentity caller = mine.trust().identify(chain, time.now());
    if (!caller.cluster().equals(mine.identity().cluster())) {
      throw new PermissionDeniedException(
          "node " + caller.node() + " belongs to another swarm, " + caller.cluster());
    }
    return caller;
  }

  private static <Q, A> ServerCall.Listener<Q> refuse(ServerCall<Q, A> call, Status why) {
    MethodDescriptor<Q, A> method = call.getMethodDescriptor();
    // Logs a rejected call that relays a connection to a task only at debug level, because the
    // caller repeats it every second for each task.
    boolean repeated = LONG_LIVED.contains(method.getFullMethodName());
    // Logs UNAVAILABLE only at debug level, because the caller retries until there is a leader.
    boolean retried = why.getCode() == Status.Code.UNAVAILABLE;
    LOG.atLevel(repeated || retried ? Level.DEBUG : Level.INFO)
        .log(
            "call {} from {} refused: {}",
            method.getBareMethodName(),
            call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
            why.getDescription());
    call.close(why, Denial.trailersOf(why));
    return new ServerCall.Listener<>() {};
  }
}
