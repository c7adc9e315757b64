package io.swarm4j.network.internal.lb;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.Check;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * A set of listening addresses, and the backends across which their connections are distributed.
 *
 * @param id identifies the frontend. The round-robin position and the statistics carry over to the
 *     frontend with the same id in the next configuration
 * @param binds the resolved addresses to listen on. Port 0 selects a free port, which {@link
 *     Applied#listening()} reports. {@code 0.0.0.0} accepts only IPv4, and {@code [::]} accepts
 *     both families. Binding either wildcard fails if anything listens on the same port of a
 *     specific address, including a task on its own 127.x address. In that case, list the node's
 *     addresses individually
 * @param protocol the transport protocol
 * @param algorithm the rule for choosing a backend
 * @param proxyProtocol whether backends receive the client's address in a PROXY protocol header
 * @param backends the backends; if the list is empty, connections are reset immediately
 * @param options further options; {@link FrontendOptions#NONE} for the defaults
 */
@RecordBuilder
public record Frontend(
    String id,
    List<InetSocketAddress> binds,
    Protocol protocol,
    Algorithm algorithm,
    ProxyProtocol proxyProtocol,
    List<Backend> backends,
    FrontendOptions options) {

  /** Creates a frontend with {@link FrontendOptions#NONE}. */
  public Frontend(
      String id,
      List<InetSocketAddress> binds,
      Protocol protocol,
      Algorithm algorithm,
      ProxyProtocol proxyProtocol,
      List<Backend> backends) {
    this(id, binds, protocol, algorithm, proxyProtocol, backends, FrontendOptions.NONE);
  }

  /**
   * Copies the lists and validates the components.
   *
   * @throws io.swarm4j.model.InvalidSpecException if the id is blank, there is no bind address, a
   *     bind address is unresolved, a backend id occurs twice, or the PROXY protocol is combined
   *     with UDP
   */
  public Frontend {
    binds = List.copyOf(binds);
    backends = List.copyOf(backends);
    Check check =
        Check.of("Frontend '" + id + "'")
            .that(
                !id.isBlank(), "id", id, "a non-blank id that stays the same across configurations")
            .present(protocol, "protocol")
            .present(algorithm, "algorithm")
            .present(proxyProtocol, "proxyProtocol")
            .present(options, "options")
            .that(
                protocol != Protocol.UDP
                    || (proxyProtocol == ProxyProtocol.NONE && !options.proxyProtocolIn()),
                "proxyProtocol",
                proxyProtocol,
                "none, with proxyProtocolIn disabled, because the PROXY protocol is supported only"
                    + " for TCP")
            .that(!binds.isEmpty(), "binds", binds, "at least one address to listen on")
            .unique(backends, Backend::id, "backends");
    for (InetSocketAddress bind : binds) {
      check.that(!bind.isUnresolved(), "binds", bind, "an address whose host name is resolved");
    }
    check.orThrow();
  }

  /** Returns a copy with the given options. */
  public Frontend with(FrontendOptions newOptions) {
    return new Frontend(id, binds, protocol, algorithm, proxyProtocol, backends, newOptions);
  }

  /** Returns a TCP frontend on one address that uses round robin and no PROXY protocol. */
  public static Frontend tcp(String id, InetSocketAddress bind, List<Backend> backends) {
    return new Frontend(
        id, List.of(bind), Protocol.TCP, Algorithm.ROUND_ROBIN, ProxyProtocol.NONE, backends);
  }
}
