package io.swarm4j.raft.internal;

import io.swarm4j.raft.internal.ratis.TlsProvider;
import io.swarm4j.time.Chance;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumSet;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.DelegatingSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSslSessionContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSslSessionTicketKey;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/**
 * Authenticates other managers on the Raft port with mutual TLS. It verifies the certificate of
 * each new connection, and checks for each message that the sender is still a manager.
 */
record PeerAuthenticator(RaftTls tls) implements GrpcServices.Customizer {

  /**
   * A TLS session timeout that disables session resumption. TLS 1.3 allows a session ticket to live
   * for at most one week. If the timeout is longer than that, the JDK issues no tickets at all.
   */
  private static final Duration WITHOUT_TICKETS = Duration.ofDays(8);

  @Override
  public NettyServerBuilder customize(
      NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
    return builder.sslContext(context()).intercept(new MembershipInterceptor(tls.standing()));
  }

  private SslContext context() {
    SslProvider provider = TlsProvider.available();
    SslContextBuilder builder =
        TlsProvider.configure(SslContextBuilder.forServer(tls.keys()))
            .trustManager(tls.trust())
            .clientAuth(ClientAuth.REQUIRE);
    try {
      return provider == SslProvider.JDK
          ? builder.sessionTimeout(WITHOUT_TICKETS.toSeconds()).build()
          : new FullHandshakes(builder.build());
    } catch (SSLException unfit) {
      throw new IllegalStateException("TLS cannot be set up for the managers' log", unfit);
    }
  }

  /**
   * An SSL context that forces a full handshake for every connection, because a resumed session
   * would skip the certificate check. BoringSSL always issues session tickets with TLS 1.3, so this
   * context invalidates them by replacing the ticket keys for each new connection.
   */
  private static final class FullHandshakes extends DelegatingSslContext {
    private final OpenSslSessionContext sessions;
    private final Chance chance = Chance.secure();

    FullHandshakes(SslContext context) {
      super(context);
      sessions = (OpenSslSessionContext) context.sessionContext();
    }

    @Override
    protected void initEngine(SSLEngine engine) {
      sessions.setTicketKeys(
          new OpenSslSessionTicketKey(
              random(OpenSslSessionTicketKey.NAME_SIZE),
              random(OpenSslSessionTicketKey.HMAC_KEY_SIZE),
              random(OpenSslSessionTicketKey.AES_KEY_SIZE)));
    }

    private byte[] random(int size) {
      ByteBuffer bytes = ByteBuffer.allocate(size);
      while (bytes.hasRemaining()) {
        bytes.putLong(chance.nextLong());
      }
      return bytes.array();
    }
  }
}
