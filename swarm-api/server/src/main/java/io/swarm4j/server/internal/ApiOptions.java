package io.swarm4j.server.internal;

import io.swarm4j.docker.EngineAddress;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.model.Check;
import io.swarm4j.node.SwarmNodeBuilder;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options for serving the Engine API over TLS to clients with certificates. */
final class ApiOptions {
  @Option(
      names = "--api",
      paramLabel = "ADDR",
      converter = MonitorOptions.Reader.class,
      description =
          "Serves the Docker Engine API over TLS on this address, such as 0.0.0.0:2376, while the"
              + " node is a manager. Clients need a certificate from `swarm4j certificate issue`.")
  private @Nullable InetSocketAddress address;

  @Option(
      names = "--api-names",
      paramLabel = "NAME,...",
      description =
          "Additional host names and addresses at which clients reach --api, such as the name of a"
              + " load balancer. The node's own name and addresses are always included.")
  private String names = "";

  private List<String> names() {
    return names.isBlank() ? List.of() : List.of(names.strip().split("[,\\s]+"));
  }

  /**
   * Checks that the address and the host names are valid, and that {@code --api-names} is used only
   * with {@code --api}.
   */
  void check() {
    Check check =
        Check.of("options")
            .that(
                address != null || names().isEmpty(),
                "--api-names",
                names,
                "--api together with --api-names; add --api, or remove --api-names")
            .that(
                address == null || !address.isUnresolved(),
                "--api",
                address,
                "an address of this machine");
    for (String name : names()) {
      check.that(
          name.matches("[-\\w.]+|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:]*"),
          "--api-names",
          name,
          "a host name or address, without a port");
    }
    check.orThrow();
  }

  /**
   * Starts the TLS endpoint if {@code --api} is set, and returns a handle that stops it. The
   * endpoint is a separate server, so that remote clients cannot use up the connections of the Unix
   * socket.
   */
  AutoCloseable serve(
      NodeSeat seat,
      Supplier<String> metrics,
      @Nullable EngineAddress containers,
      PrintStream out) {
    if (address == null) {
      return () -> {};
    }
    EngineApi.Builder builder = EngineApi.of(seat).tls(address).metrics(metrics);
    builder.hostName(seat.hostname());
    if (containers != null) {
      builder.registriesThrough(containers);
    }
    names().forEach(builder::hostName);
    EngineApi api = builder.start();
    out.println("API with TLS: " + api.hosts().getFirst());
    return api;
  }

  /** Reserves the port of {@code --api}, so that tenants cannot publish it. */
  void applyTo(SwarmNodeBuilder builder) {
    if (address != null) {
      builder.reservePort(address.getPort());
    }
  }
}
