package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.relay.RelayProtocol;
import io.swarm4j.security.NodeCredentials;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.time.Time;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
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
 * Authenticates and authorizes each gRPC call before its messages are read: protocol version,
 * certificate, membership and role.
 */
public final class AuthInterceptor implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(AuthInterceptor.class);

  /** Who calls; absent where a certificate is not needed. */
  static final Context.Key<NodeIdentity> CALLER = Context.key("swarm4j-caller");

  /** Which process of the caller it is; null if it does not say. */
  static final Context.Key<@Nullable String> INCARNATION = Context.key("swarm4j-incarnation");

  /** What the caller speaks. */
  static final Context.Key<Versions> VERSIONS = Context.key("swarm4j-versions");

  /** Methods that take no certificate. */
  static final Set<String> UNAUTHENTICATED =
      Set.of(NodeProtocol.JOIN.getFullMethodName(), NodeProtocol.MEET.getFullMethodName());

  private static final Set<String> FOR_MANAGERS =
      Set.of(
          NodeProtocol.WRITE.getFullMethodName(),
          NodeProtocol.STREAMS.getFullMethodName(),
          NodeProtocol.AUDIT.getFullMethodName(),
          NodeProtocol.MANAGE.getFullMethodName());

  /** Methods whose messages hold none of the swarm's objects: nodes left behind may call them. */
  private static final Set<String> WITHOUT_OBJECTS =
      Set.of(NodeProtocol.STREAMS.getFullMethodName(), NodeProtocol.LEAVE.getFullMethodName());

  /** Calls that last: a caller that may not make them any more is cut off. */
  private static final Set<String> LASTING = Set.of(RelayProtocol.CONNECT.getFullMethodName());

  private final NodeTls.Source own;
  private final Time time;
  private final Membership membership;

  public AuthInterceptor(NodeTls.Source own, Time time, Membership membership) {
    this.own = own;
    this.time = time;
    this.membership = membership;
  }

  /** What the swarm's state says of itself and of a node. */
  public interface Membership {

    /** What every node of the swarm must understand: see {@link FeatureLevel}. */
    int featureLevel();

    /**
     * Whether a node may call.
     *
     * @param asManager whether only managers may
     * @return why not; null if it may
     */
    @Nullable Status judge(NodeIdentity node, boolean asManager);

    /** Why this manager can serve no calls any more; null if it can. */
    @Nullable Status broken();

    /** Trailers that lead to the manager that takes sessions; null if this one does. */
    default @Nullable Metadata redirect() {
      return null;
    }
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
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
    // Before the certificate, which costs more than the handshake: after an election thousands ask.
    // A join is told where the leader is without any.
    Metadata redirect =
        method.equals(NodeProtocol.SESSION.getFullMethodName()) ? membership.redirect() : null;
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
    boolean asManager = FOR_MANAGERS.contains(method);
    Status denied =
        method.equals(NodeProtocol.LOCATE.getFullMethodName())
            ? judgeAsPeer(caller)
            : membership.judge(caller, asManager);
    if (denied != null) {
      return refuse(call, denied);
    }
    Context context =
        Context.current()
            .withValue(CALLER, caller)
            .withValue(INCARNATION, headers.get(NodeProtocol.INCARNATION))
            .withValue(VERSIONS, versions);
    return asManager || LASTING.contains(method)
        ? new ReauthorizingCall<>(call, () -> membership.judge(caller, asManager))
            .begin(watched -> Contexts.interceptCall(context, watched, headers, next))
        : Contexts.interceptCall(context, call, headers, next);
  }

  /** A manager that has no leader may not have read enough of its log to know the others. */
  private @Nullable Status judgeAsPeer(NodeIdentity caller) {
    Status denied = membership.judge(caller, true);
    boolean unknownYet = denied != null && denied.getCode() == Status.Code.UNAVAILABLE;
    return unknownYet && caller.role() == NodeRole.MANAGER ? null : denied;
  }

  /** A node that joins or comes back must understand all that the swarm's state may hold by now. */
  private @Nullable Status judge(@Nullable Versions caller, String method) {
    Versions spoken =
        WITHOUT_OBJECTS.contains(method)
            ? Versions.OWN
            : new Versions(membership.featureLevel(), Versions.OWN.newest());
    if (caller != null && caller.overlap(spoken)) {
      return null;
    }
    return Status.FAILED_PRECONDITION.withDescription(
        "no common version of the node protocol: this swarm speaks "
            + spoken
            + ", the caller "
            + (caller == null ? "did not say" : caller)
            + "; upgrade the older of the two");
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
    boolean repeated = LASTING.contains(method.getFullMethodName()); // for each task, each second
    boolean retried = why.getCode() == Status.Code.UNAVAILABLE; // until a manager leads
    LOG.atLevel(repeated || retried ? Level.DEBUG : Level.INFO)
        .log(
            "call {} from {} refused: {}",
            method.getBareMethodName(),
            call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
            why.getDescription());
    call.close(why, new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
