package io.swarm4j.docker.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.TlsEngine;
import io.swarm4j.model.Ip;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that calls and raw streams to an engine either use verified TLS or fail. */
class EngineTlsTest {
  @TempDir Path folder;

  private final AtomicInteger requests = new AtomicInteger();

  private HttpsServer server;

  private EngineAddress serve(String certifiedAddress) throws Exception {
    TlsEngine.issue(folder, certifiedAddress);
    server = HttpsServer.create(new InetSocketAddress(Ip.v4(127, 0, 0, 1).toInetAddress(), 0), 0);
    EngineAddress address =
        new EngineAddress(URI.create("tcp://127.0.0.1:" + server.getAddress().getPort()), folder);
    server.setHttpsConfigurator(new HttpsConfigurator(address.tls()));
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.incrementAndGet();

            exchange.getResponseHeaders().add("Api-Version", "1.44");
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write(new byte[] {'{', '}'});
          }
        });
    server.start();
    return address;
  }

  @AfterEach
  void stop() {

    server.stop(0);
  }

  private static void call(EngineAddress address) {
    EngineConnection.open(address, Duration.ofMinutes(1)).close();
  }

  private static void attach(EngineAddress address) throws IOException {
    try (Loop timers = new RealTime().newLoop("timers");
        EngineHttp http = new EngineHttp(address, Duration.ofMinutes(1), timers);
        EngineExchange exchange = http.connect("POST", "/attach")) {
      exchange.send(Map.of(), new byte[0]);
      exchange.awaitResponse();
    }
  }

  @Test
  void aMatchingCertificateIsAccepted() throws Exception {
    EngineAddress address = serve("127.0.0.1");

    call(address);
    attach(address);

    assertThat(requests).hasValueGreaterThanOrEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCertificateForAnotherHostOrOfAnotherAuthorityGetsNoRequest(boolean otherAuthority)
      throws Exception {
    EngineAddress address = serve(otherAuthority ? "127.0.0.1" : "127.0.0.2");
    if (otherAuthority) {
      TlsEngine.issue(folder, "127.0.0.1");
    }

    assertThatThrownBy(() -> call(address)).hasMessageContaining("a certificate for this host");
    assertThatThrownBy(() -> attach(address)).isInstanceOf(SSLException.class);
    assertThat(requests).hasValue(0);
  }

  @Test
  @Timeout(60)
  void anAlertAfterTheClientsCertificateIsReportedAsItsRejection(@TempDir Path ofClient)
      throws Exception {
    SSLSocketFactory ofEngine = serve("127.0.0.1").tls().getSocketFactory();
    TlsEngine.issue(ofClient, "127.0.0.1");
    Files.write(ofClient.resolve("ca.pem"), Files.readAllBytes(folder.resolve("ca.pem")));
    try (ServerSocket engine = new ServerSocket(0, 0, server.getAddress().getAddress())) {
      Thread.ofPlatform().daemon().start(() -> rejectClients(engine, ofEngine));
      URI uri = URI.create("tcp://127.0.0.1:" + engine.getLocalPort());

      assertThatThrownBy(() -> call(new EngineAddress(uri, ofClient)))
          .hasMessageContaining("has rejected the client certificate in " + ofClient);
    }
  }

  /** Keeps each connection open after its handshake, so that the client always reads the alert. */
  private static void rejectClients(ServerSocket engine, SSLSocketFactory tls) {
    while (!engine.isClosed()) {
      try (Socket plain = engine.accept()) {
        SSLSocket secure = (SSLSocket) tls.createSocket(plain, null, false);
        secure.setNeedClientAuth(true);
        assertThatThrownBy(secure::startHandshake).isInstanceOf(SSLException.class);
        plain.getInputStream().readAllBytes();
      } catch (IOException closed) {
        // The client has reset the connection, or the test has ended.
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ca.pem", "cert.pem", "key.pem"})
  void aMissingFileIsNamed(String file) throws Exception {
    EngineAddress address = serve("127.0.0.1");
    Files.delete(folder.resolve(file));

    assertThatThrownBy(() -> call(address)).hasMessageContaining(file + " is missing");
    assertThatThrownBy(() -> attach(address)).hasMessageContaining(file + " is missing");
  }
}
