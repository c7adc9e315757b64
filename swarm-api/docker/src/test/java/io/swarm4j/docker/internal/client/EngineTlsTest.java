package io.swarm4j.docker.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.model.Ip;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLException;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that calls and raw streams to an engine either use verified TLS or fail. */
class EngineTlsTest {
  @TempDir Path folder;

  private final AtomicInteger requests = new AtomicInteger();
  private HttpsServer server;

  /** Writes a self-signed certificate, which serves as the authority and for both sides. */
  private void issue(String address) throws Exception {
    KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
    X500Name name = new X500Name("CN=engine");
    Instant now = Instant.now();
    Object certificate =
        new JcaX509v3CertificateBuilder(
                name,
                BigInteger.ONE,
                Date.from(now.minusSeconds(3600)),
                Date.from(now.plusSeconds(3600)),
                name,
                keys.getPublic())
            .addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(new GeneralName(GeneralName.iPAddress, address)))
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()));
    write("ca.pem", certificate);
    write("cert.pem", certificate);
    write("key.pem", new JcaPKCS8Generator(keys.getPrivate(), null).generate());
  }

  private void write(String file, Object content) throws IOException {
    try (JcaPEMWriter out = new JcaPEMWriter(Files.newBufferedWriter(folder.resolve(file)))) {
      out.writeObject(content);
    }
  }

  private EngineAddress serve(String certifiedAddress) throws Exception {
    issue(certifiedAddress);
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
    HijackedStream.open(address, "/attach", "").close();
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
      issue("127.0.0.1");
    }

    assertThatThrownBy(() -> call(address)).hasMessageContaining("a certificate for this host");
    assertThatThrownBy(() -> attach(address)).isInstanceOf(SSLException.class);
    assertThat(requests).hasValue(0);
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
