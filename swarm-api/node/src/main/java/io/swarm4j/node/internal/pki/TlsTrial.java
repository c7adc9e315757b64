package io.swarm4j.node.internal.pki;

import io.swarm4j.model.SwarmException;
import io.swarm4j.raft.internal.ratis.TlsProvider;
import io.swarm4j.security.internal.NodeCredentials;
import java.nio.ByteBuffer;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.netty.buffer.UnpooledByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/**
 * Checks with a handshake in memory that this JVM allows the TLS that nodes need. Some settings,
 * such as the disabled algorithms and the providers of cryptography, apply to every connection in
 * the JVM. Without this check, they would only show as connections that are closed.
 */
public final class TlsTrial {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int MAX_STEPS = 32;

  private TlsTrial() {}

  /**
   * Makes the handshake.
   *
   * @throws SwarmException if it fails, with the cause and the JVM's settings for TLS
   */
  public static void require(NodeCredentials credentials) {
    if (TlsProvider.available() != SslProvider.JDK) {
      return; // The JVM's settings do not apply to BoringSSL.
    }
    NodeTls.Source own = NodeTls.Source.of(credentials);
    try {
      handshake(
          NodeTls.meeting(own).newEngine(UnpooledByteBufAllocator.DEFAULT),
          NodeTls.server(own).newEngine(UnpooledByteBufAllocator.DEFAULT));
    } catch (SSLException | RuntimeException | LinkageError failed) {
      throw new SwarmException(
          "this JVM does not allow the TLS that nodes need ("
              + rootOf(failed)
              + "). Allow TLSv1.3 with ChaCha20 or AES-GCM and the signature scheme"
              + " ecdsa_secp256r1_sha256, add other security providers after the JDK's, or set -Dswarm4j.tls.provider=boringssl. The JVM has "
              + String.join("; ", settings()),
          failed);
    }
  }

  private static void handshake(SSLEngine client, SSLEngine server) throws SSLException {
    ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
    ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
    client.beginHandshake();
    server.beginHandshake();
    for (int step = 0; step < MAX_STEPS; step++) {
      boolean clientIsDone = advance(client, toClient, toServer);
      if (advance(server, toServer, toClient) && clientIsDone) {
        return;
      }
    }
    throw new SSLException("the handshake does not end");
  }

  /** Performs the step that an engine asks for, and returns whether its handshake has ended. */
  private static boolean advance(SSLEngine engine, ByteBuffer received, ByteBuffer sent)
      throws SSLException {
    switch (engine.getHandshakeStatus()) {
      case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), sent);
      case NEED_UNWRAP -> {
        engine.unwrap(received.flip(), ByteBuffer.allocate(BUFFER_BYTES));
        received.compact();
      }
      case NEED_TASK -> engine.getDelegatedTask().run();
      default -> {}
    }
    return engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING;
  }

  private static Throwable rootOf(Throwable failure) {
    return failure.getCause() == null ? failure : rootOf(failure.getCause());
  }

  private static List<String> settings() {
    List<String> found = new ArrayList<>();
    System.getProperties().stringPropertyNames().stream()
        .filter(name -> name.startsWith("jdk.tls."))
        .sorted()
        .forEach(name -> found.add(name + "=" + System.getProperty(name)));
    found.add("jdk.tls.disabledAlgorithms=" + Security.getProperty("jdk.tls.disabledAlgorithms"));
    found.add("the first security provider " + Security.getProviders()[0].getName());
    return found;
  }
}
