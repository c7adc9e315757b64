package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.swarm4j.engine.internal.http.TlsContexts;
import io.swarm4j.model.SwarmException;
import io.swarm4j.node.internal.pki.TestRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

@Tag("slow")
class TlsOptionsTest {
  @TempDir private Path folder;

  private TlsOptions options(String certificate, String key, String clients) throws IOException {
    return new TlsOptions(
        Files.writeString(folder.resolve("server.pem"), certificate),
        Files.writeString(folder.resolve("server.key"), key),
        Files.writeString(folder.resolve("ca.pem"), clients));
  }

  @ParameterizedTest
  @CsvSource({"RSA,2048", "EC,256", "Ed25519,255"})
  void onlyTheKeyOfTheCertificateIsTaken(String algorithm, int bits) throws IOException {
    TestRoot own = TestRoot.of(algorithm, bits);
    String pem = own.certificate();

    assertThat(TlsContexts.of(options(pem, own.pkcs8(), pem)).isServer()).isTrue();
    for (TestRoot other : new TestRoot[] {TestRoot.of(algorithm, bits), TestRoot.of("EC", 384)}) {
      TlsOptions mixed = options(pem, other.pkcs8(), pem);
      assertThatThrownBy(() -> TlsContexts.of(mixed))
          .isInstanceOf(SwarmException.class)
          .hasMessageContainingAll("server.key is not the private key", "server.pem");
    }
  }

  @Test
  void aRefusalNamesTheFileThatIsUnfit() throws IOException {
    TestRoot own = TestRoot.of("EC", 256);
    String pem = own.certificate();
    String key = own.traditional();

    assertThatThrownBy(() -> TlsContexts.of(options(key, pem, pem)))
        .hasMessageContainingAll("server.pem", "contains no PEM certificate");
    assertThatThrownBy(() -> TlsContexts.of(options(pem, pem, pem)))
        .hasMessageContainingAll("server.key", "contains no private key");
    assertThatThrownBy(() -> TlsContexts.of(options(pem, key, key)))
        .hasMessageContainingAll("ca.pem", "contains no PEM certificate");
  }

  @Test
  void anExpiredCertificateIsAWarning() throws IOException {
    TestRoot old = TestRoot.of("EC", 256, Instant.parse("2001-01-01T00:00:00Z"));
    Logger log = (Logger) LoggerFactory.getLogger(TlsOptions.class);
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    log.addAppender(logged);
    try {
      assertThat(TlsContexts.of(options(old.certificate(), old.pkcs8(), old.certificate())))
          .isNotNull();
    } finally {
      log.detachAppender(logged);
    }

    assertThat(logged.list.get(0).getFormattedMessage())
        .contains("server.pem", "expired", "2001-01-01");
  }
}
