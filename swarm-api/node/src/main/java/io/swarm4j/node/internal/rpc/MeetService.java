package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.Payload;
import io.swarm4j.node.internal.pki.ClusterSecret;
import io.swarm4j.node.internal.pki.ClusterSecret.Session;
import io.swarm4j.node.internal.pki.ClusterSecret.Side;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromMember;
import io.swarm4j.node.internal.rpc.NodeProtocol.Greeting;
import io.swarm4j.node.internal.rpc.NodeProtocol.Reply;
import io.swarm4j.node.internal.rpc.NodeProtocol.ToMember;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Callbacks;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server side of {@link NodeProtocol#MEET}. It sends a nonce and verifies the caller's proof of
 * the cluster secret. Only then does it send the reply, together with its own proof.
 */
public final class MeetService implements ServerCallHandler<ToMember, FromMember> {
  private static final Logger LOG = LoggerFactory.getLogger(MeetService.class);
  private static final Duration WARN_PERIOD = Duration.ofMinutes(1);

  private final ClusterSecret secret;
  private final Time time;
  private final Function<Greeting, CompletionStage<Reply>> replies;
  private volatile Instant quietUntil = Instant.MIN;

  /**
   * Creates the service.
   *
   * @param replies computes the reply for a caller that has proved the secret, and must not block
   */
  public MeetService(
      ClusterSecret secret, Time time, Function<Greeting, CompletionStage<Reply>> replies) {
    this.secret = secret;
    this.time = time;
    this.replies = replies;
  }

  ServerServiceDefinition definition() {
    return ServerServiceDefinition.builder(NodeProtocol.MEMBER_SERVICE)
        .addMethod(NodeProtocol.MEET, this)
        .build();
  }

  @Override
  public ServerCall.Listener<ToMember> startCall(
      ServerCall<ToMember, FromMember> call, Metadata headers) {
    Payload nonce = ClusterSecret.nonce();
    call.sendHeaders(new Metadata());
    call.sendMessage(new FromMember(nonce, null, null));
    call.request(1);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(ToMember message) {
        Payload proof = verify(call, message, nonce);
        if (proof == null) {
          refuse(call);
          return;
        }
        Callbacks.whenComplete(
            CompletableFuture.completedFuture(message.greeting()).thenCompose(replies),
            (reply, failure) -> {
              if (failure == null) {
                call.sendMessage(new FromMember(nonce, reply, proof));
              }
              call.close(failure == null ? Status.OK : GrpcErrors.of(failure), new Metadata());
            });
      }
    };
  }

  private @Nullable Payload verify(ServerCall<?, ?> call, ToMember message, Payload nonce) {
    SSLSession tls = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    try {
      return tls == null
          ? null
          : secret.verify(
              Side.CLIENT,
              new Session(
                  tls.getPeerCertificates()[0],
                  tls.getLocalCertificates()[0],
                  message.nonce(),
                  nonce),
              message.proofs());
    } catch (SSLPeerUnverifiedException anonymous) {
      return null;
    }
  }

  private void refuse(ServerCall<?, ?> call) {
    Instant now = time.now();
    if (now.isAfter(quietUntil)) {
      quietUntil = now.plus(WARN_PERIOD);
      LOG.warn(
          "the caller at {} was rejected, because it has a different cluster secret from this"
              + " member",
          call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    }
    call.close(Status.UNAUTHENTICATED.withDescription("the secrets differ"), new Metadata());
  }
}
