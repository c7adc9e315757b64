package io.swarm4j.server.internal;

import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.TlsOptions;
import io.swarm4j.engine.internal.monitor.MonitorApi;
import io.swarm4j.model.Check;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.AddressTexts;
import io.swarm4j.node.SwarmNodeBuilder;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The command-line options for the monitoring endpoint, which serves metrics, health checks and the
 * dashboard.
 */
final class MonitorOptions {

  /** Parses an address of the form {@code HOST:PORT}. */
  static final class Reader implements ITypeConverter<InetSocketAddress> {
    @Override
    public InetSocketAddress convert(String text) {
      int colon = text.lastIndexOf(':');
      try {
        String host = text.substring(0, colon).replaceAll("^\\[|]$", "");
        return new InetSocketAddress(host, Integer.parseInt(text.substring(colon + 1)));
      } catch (IllegalArgumentException | IndexOutOfBoundsException none) {
        throw new TypeConversionException(
            "'" + text + "' is not a valid address; write HOST:PORT, such as 127.0.0.1:9323");
      }
    }
  }

  @Option(
      names = "--monitor",
      paramLabel = "ADDR",
      converter = Reader.class,
      description =
          "Serves /metrics, /healthz, /readyz and the web page /dashboard/ on this address, such as"
              + " 127.0.0.1:9323. An address other than loopback requires --monitor-cert,"
              + " --monitor-key and --monitor-ca.")
  private @Nullable InetSocketAddress address;

  @Option(
      names = "--monitor-cert",
      paramLabel = "FILE",
      description = "The PEM file with the TLS server certificate for --monitor.")
  private @Nullable Path certificate;

  @Option(
      names = "--monitor-key",
      paramLabel = "FILE",
      description =
          "The PEM file with the private key of --monitor-cert. The key must not have a"
              + " passphrase.")
  private @Nullable Path key;

  @Option(
      names = "--monitor-ca",
      paramLabel = "FILE",
      description =
          "The PEM file with the CA certificate that must have signed the certificates of --monitor"
              + " clients.")
  private @Nullable Path authority;

  /**
   * Checks that the monitoring options are consistent and that the TLS files can be read.
   *
   * @throws SwarmException if an option is invalid
   */
  void check() {
    List<Path> files =
        Stream.of(certificate, key, authority)
            .filter(Objects::nonNull)
            .map(Path.class::cast)
            .toList();
    Check.of("options")
        .that(
            files.isEmpty() || (files.size() == 3 && address != null),
            "--monitor",
            address == null ? files : address,
            "an address, together with either all or none of --monitor-cert, --monitor-key and"
                + " --monitor-ca")
        .orThrow();
    if (address != null) {
      MonitorApi.check(address, tls());
    }
  }

  private @Nullable TlsOptions tls() {
    return certificate == null || key == null ? null : new TlsOptions(certificate, key, authority);
  }

  /**
   * Starts the monitoring endpoint if {@code --monitor} is set, prints its URLs, and returns a
   * handle that stops it.
   */
  AutoCloseable serve(NodeSeat seat, Supplier<String> metrics, PrintStream out) {
    if (address == null) {
      return () -> {};
    }
    TlsOptions tls = tls();
    MonitorApi api = MonitorApi.start(seat, address, tls, metrics);
    String root =
        String.format(
            Locale.ROOT,
            "%s://%s/",
            tls == null ? "http" : "https",
            AddressTexts.of(address.getHostString(), api.address().getPort()));
    out.println("live page: " + root + "dashboard/");
    out.println("metrics: " + root + "metrics");
    return api;
  }

  /**
   * Reserves the port of the {@code --monitor} option on the node, so that a tenant's service
   * cannot use it as a published port.
   */
  void applyTo(SwarmNodeBuilder builder) {
    if (address != null) {
      builder.reservePort(address.getPort());
    }
  }
}
