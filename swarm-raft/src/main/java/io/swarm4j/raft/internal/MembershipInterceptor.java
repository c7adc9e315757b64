package io.swarm4j.raft.internal;

import java.security.cert.X509Certificate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * A gRPC interceptor that closes a call at its next message if the caller is no longer a manager.
 * Checking at connection time is not enough, because connections between managers stay open for as
 * long as both are running.
 */
record MembershipInterceptor(Function<X509Certificate, BooleanSupplier> standing)
    implements ServerInterceptor {

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    BooleanSupplier isMember = standing.apply(certificate(call));
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      private boolean ended;

      @Override
      public void onMessage(Q message) {
        if (isMember.getAsBoolean()) {
          super.onMessage(message);
        } else if (!ended) {
          ended = true;
          call.close(
              Status.PERMISSION_DENIED.withDescription("the caller is not a manager of this swarm"),
              new Metadata());
        }
      }

      @Override
      public void onHalfClose() {
        if (!ended) {
          super.onHalfClose();
        }
      }
    };
  }

  private static X509Certificate certificate(ServerCall<?, ?> call) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    try {
      if (session != null
          && session.getPeerCertificates()[0] instanceof X509Certificate certificate) {
        return certificate;
      }
    } catch (SSLPeerUnverifiedException none) {
      throw new IllegalStateException("a Raft connection has no client certificate", none);
    }
    throw new IllegalStateException("a Raft connection does not use TLS");
  }
}
