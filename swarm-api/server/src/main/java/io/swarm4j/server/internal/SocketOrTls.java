package io.swarm4j.server.internal;

import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.security.internal.Certificates;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Sends the request of a command that tenants may run, either to a node's Unix socket or to a
 * manager's TLS port. As a picocli mixin, this class provides the options that select between them.
 *
 * <p>The docker CLI's variables apply only if no socket is named and the default socket cannot be
 * opened. An operator whose {@code DOCKER_HOST} points elsewhere thus still reaches the local node.
 */
final class SocketOrTls {
  private static final int DEFAULT_PORT = 2376;
  private static final int CONNECT_MILLIS = 10_000;
  private static final int ANSWER_MILLIS = 120_000;

  @Mixin private NodeSocket node = new NodeSocket();

  @Option(
      names = {"-H", "--host"},
      paramLabel = "tcp://HOST:PORT",
      description =
          "The API port of a manager, to use in place of a socket (default: DOCKER_HOST, if this"
              + " machine has no node).")
  private @Nullable String host;

  @Option(
      names = "--cert-path",
      paramLabel = "DIR",
      defaultValue = "${env:DOCKER_CERT_PATH}",
      description = "The directory with ca.pem, cert.pem and key.pem (default: DOCKER_CERT_PATH).")
  private @Nullable Path certificates;

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // Picocli injects this field.
  private CommandSpec command;

  /**
   * Sends a request, and returns the body of the response.
   *
   * @param path the request path, relative to {@code /swarm4j/}
   */
  String ask(String method, String path) {
    boolean namesSocket = command.commandLine().getParseResult().hasMatchedOption("--engine");
    if (host != null && namesSocket) {
      throw new SwarmException("--host and --engine both name a node; remove one of them");
    }
    String remote = host;
    String ofDocker = Objects.toString(System.getenv("DOCKER_HOST"), "");
    if (remote == null
        && ofDocker.startsWith("tcp://")
        && certificates != null
        && !namesSocket
        && System.getenv("SWARM_ENGINE") == null
        && !node.isAccessible()) {
      remote = ofDocker;
    }
    return remote == null ? node.ask(method, path) : ask(address(remote), method, path);
  }

  private String ask(URI manager, String method, String path) {
    if (certificates == null) {
      throw new SwarmException(
          "--host needs a client certificate; name its directory with --cert-path or"
              + " DOCKER_CERT_PATH");
    }
    int port = manager.getPort() < 0 ? DEFAULT_PORT : manager.getPort();
    try (SSLSocket socket = (SSLSocket) tls(certificates).getSocketFactory().createSocket()) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      socket.connect(new InetSocketAddress(manager.getHost(), port), CONNECT_MILLIS);
      socket.setSoTimeout(ANSWER_MILLIS);
      socket
          .getOutputStream()
          .write(NodeSocket.request(manager.getAuthority(), method, "/swarm4j/" + path, ""));
      return NodeSocket.body(socket.getInputStream().readAllBytes());
    } catch (IOException unreached) {
      throw new UnavailableException(
          "no manager answers at "
              + manager
              + " ("
              + unreached.getMessage()
              + "); check the address, and that this swarm has issued the certificate in "
              + certificates,
          unreached);
    }
  }

  private static URI address(String text) {
    String invalid = "the host '" + text + "' is invalid; write tcp://HOST:PORT";
    try {
      URI uri = new URI(text.contains("://") ? text : "tcp://" + text);
      if (!"tcp".equals(uri.getScheme()) || uri.getHost() == null || uri.getPort() > 0xffff) {
        throw new SwarmException(invalid + ", or name a Unix socket with --engine");
      }
      return uri;
    } catch (URISyntaxException malformed) {
      throw new SwarmException(invalid, malformed);
    }
  }

  private static SSLContext tls(Path folder) {
    try {
      KeyStore own = emptyStore();
      own.setKeyEntry(
          "client",
          Certificates.parseKey(Files.readString(folder.resolve("key.pem"))),
          new char[0],
          Certificates.parse(Files.readString(folder.resolve("cert.pem")))
              .toArray(Certificate[]::new));
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(own, new char[0]);
      KeyStore roots = emptyStore();
      for (X509Certificate root : Certificates.parse(Files.readString(folder.resolve("ca.pem")))) {
        roots.setCertificateEntry(Certificates.fingerprint(root), root);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(roots);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException | SwarmException unusable) {
      throw new SwarmException(
          "the certificate in "
              + folder
              + " cannot be used ("
              + unusable
              + "); name the directory with ca.pem, cert.pem and key.pem that `swarm4j certificate"
              + " issue` has written",
          unusable);
    }
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }
}
