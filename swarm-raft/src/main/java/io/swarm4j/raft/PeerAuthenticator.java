package io.swarm4j.raft;

import io.swarm4j.time.Chance;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.DelegatingSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSslSessionContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSslSessionTicketKey;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/**
 * Authenticates other managers on the Raft port by mutual TLS: verifies the certificate of each new
 * connection, and its owner's membership for each message.
 */
record PeerAuthenticator(RaftTls tls) implements GrpcServices.Customizer {

  @Override
  public NettyServerBuilder customize(
      NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
    return builder.sslContext(context()).intercept(new MemberCalls(tls.standing()));
  }

  private SslContext context() {
    try {
      return new FullHandshakes(
          GrpcSslContexts.configure(SslContextBuilder.forServer(tls.keys()), SslProvider.OPENSSL)
              .trustManager(tls.trust())
              .clientAuth(ClientAuth.REQUIRE)
              .build());
    } catch (SSLException unfit) {
      throw new IllegalStateException("TLS cannot be set up for the managers' log", unfit);
    }
  }

  /**
   * Takes no earlier session up again, because its certificate would not be checked: the tickets
   * for that, which the library gives out with TLS 1.3 whatever it is told, are void with the next
   * connection.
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
