package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.Payload;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.pki.ClusterSecret;
import io.swarm4j.node.internal.pki.ClusterSecret.Session;
import io.swarm4j.node.internal.pki.ClusterSecret.Side;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromMember;
import io.swarm4j.node.internal.rpc.NodeProtocol.Greeting;
import io.swarm4j.node.internal.rpc.NodeProtocol.Reply;
import io.swarm4j.node.internal.rpc.NodeProtocol.ToMember;
import io.swarm4j.security.internal.NodeCredentials;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Calls {@link NodeProtocol#MEET} on other managers from the member list, using a new connection
 * for each call. A reply is accepted only with a valid proof of the cluster secret. This class is
 * thread-safe.
 */
public final class MeetClient implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final ClusterSecret secret;
  private final NodeCredentials own;
  private final ManagerClient client;

  /**
   * Creates a client for calling the other members of the cluster. The client presents the TLS
   * credentials {@code own}. The members need not trust these credentials, because each call is
   * authenticated with the cluster secret.
   */
  public MeetClient(ClusterSecret secret, NodeCredentials own, GrpcEventLoops loops) {
    this.secret = secret;
    this.own = own;
    this.client = new ManagerClient(() -> NodeTls.meeting(() -> own), loops, "");
  }

  /**
   * Sends a greeting to another member. This method blocks while the member's host name is
   * resolved.
   *
   * @return a stage with the member's reply; it fails with a short reason that does not include the
   *     address
   */
  public CompletionStage<Reply> meet(HostPort address, Greeting greeting) {
    if (address.resolve().isUnresolved()) {
      throw new UnavailableException("its name does not resolve");
    }
    ManagedChannel channel = client.open(address);
    ClientCall<ToMember, FromMember> call =
        channel.newCall(
            NodeProtocol.MEET,
            CallOptions.DEFAULT.withDeadlineAfter(LIMIT.toMillis(), TimeUnit.MILLISECONDS));
    Exchange exchange = new Exchange(call, greeting);
    call.start(exchange, new Metadata());
    call.request(2);
    return exchange.reply.whenComplete((_, _) -> channel.shutdownNow());
  }

  @Override
  public void close() {
    client.close();
  }

  private final class Exchange extends ClientCall.Listener<FromMember> {
    final CompletableFuture<Reply> reply = new CompletableFuture<>();
    private final ClientCall<ToMember, FromMember> call;
    private final Greeting greeting;
    private @Nullable Session session;
    private @Nullable Reply proven;

    Exchange(ClientCall<ToMember, FromMember> call, Greeting greeting) {
      this.call = call;
      this.greeting = greeting;
    }

    @Override
    public void onMessage(FromMember message) {
      Session begun = session;
      Payload proof = message.proof();
      if (begun == null) {
        prove(message.nonce());
      } else if (proof != null && secret.verify(Side.SERVER, begun, List.of(proof)) != null) {
        proven = message.reply();
      }
    }

    private void prove(Payload serverNonce) {
      SSLSession tls =
          Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
      try {
        Session begun =
            new Session(
                own.chain().getFirst(),
                tls.getPeerCertificates()[0],
                ClusterSecret.nonce(),
                serverNonce);
        session = begun;
        call.sendMessage(
            new ToMember(begun.clientNonce(), greeting, secret.prove(Side.CLIENT, begun)));
        call.halfClose();
      } catch (SSLPeerUnverifiedException anonymous) {
        call.cancel("it has no certificate", anonymous);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (proven != null) {
        reply.complete(proven);
      } else {
        reply.completeExceptionally(reason(status));
      }
    }
  }

  private static SwarmException reason(Status status) {
    return switch (status.getCode()) {
      case OK, UNAUTHENTICATED ->
          new PermissionDeniedException(
              "it has a different cluster secret from this member; configure the same secret on all"
                  + " members");
      case UNIMPLEMENTED ->
          new UnavailableException("it is a node that was started without a list of members");
      case DEADLINE_EXCEEDED ->
          new UnavailableException("no answer within " + LIMIT.toSeconds() + " s");
      default -> new UnavailableException(describe(status));
    };
  }

  private static String describe(Status status) {
    Throwable cause = status.getCause();
    if (cause == null) {
      return Objects.requireNonNullElse(status.getDescription(), status.getCode().name());
    }
    if (GrpcErrors.isUntrustedOrPlaintext(cause)) {
      return "it does not speak TLS; check the port";
    }
    SSLException handshake = GrpcErrors.handshakeFailure(cause);
    if (handshake != null) {
      return GrpcErrors.describe(handshake);
    }
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause.getMessage() == null ? "the connection was closed" : NodeServer.reason(cause);
  }
}
