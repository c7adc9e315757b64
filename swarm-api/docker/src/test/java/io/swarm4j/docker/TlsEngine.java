package io.swarm4j.docker;

import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.testing.DockerHosts;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.Date;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that provides an engine which serves mutual TLS beside its socket. All test
 * classes of a JVM share it.
 */
public final class TlsEngine implements BeforeAllCallback {
  /** The port is fixed, because the host has a network namespace of its own. */
  private static final int PORT = 2376;

  private Running running;

  private record Running(DockerHosts hosts, Path folder, String helperImage)
      implements AutoCloseable {
    @Override
    public void close() throws IOException {
      hosts.afterAll(null);
      LocalFiles.deleteTree(folder);
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    DockerHosts.require();
    ExtensionContext.Store store = context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL);
    running = store.get(Running.class, Running.class);
    if (running == null) {
      Path folder = Files.createTempDirectory("swarm4j-tls-");
      // The engine needs its certificate before the test bed has chosen one of these addresses.
      issue(
          folder,
          IntStream.rangeClosed(100, 164)
              .mapToObj(bed -> "10." + bed + ".0.1")
              .toArray(String[]::new));
      DockerHosts hosts =
          DockerHosts.own(
              1,
              "--host=tcp://0.0.0.0:" + PORT,
              "--tlsverify",
              "--tlscacert=" + folder.resolve("ca.pem"),
              "--tlscert=" + folder.resolve("cert.pem"),
              "--tlskey=" + folder.resolve("key.pem"));
      hosts.beforeAll(context);
      running = new Running(hosts, folder, hosts.helperImage(hosts.host(0)));
      store.put(Running.class, running);
    }
  }

  public DockerHosts.Host host() {
    return running.hosts().host(0);
  }

  public String helperImage() {
    return running.helperImage();
  }

  public EngineAddress overTls() {
    return new EngineAddress(
        URI.create("tcp://" + host().address() + ":" + PORT), running.folder());
  }

  public EngineAddress overSocket() {
    return EngineAddress.of(host().uri());
  }

  /** Writes a self-signed certificate, which serves as the authority and for both sides. */
  public static void issue(Path folder, String... addresses) throws Exception {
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
                new GeneralNames(
                    Stream.of(addresses)
                        .map(each -> new GeneralName(GeneralName.iPAddress, each))
                        .toArray(GeneralName[]::new)))
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()));
    write(folder, "ca.pem", certificate);
    write(folder, "cert.pem", certificate);
    write(folder, "key.pem", new JcaPKCS8Generator(keys.getPrivate(), null).generate());
  }

  private static void write(Path folder, String file, Object content) throws IOException {
    try (JcaPEMWriter out = new JcaPEMWriter(Files.newBufferedWriter(folder.resolve(file)))) {
      out.writeObject(content);
    }
  }
}
