package io.swarm4j.docker.internal.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.model.ContainerNetwork;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.NamedNetworks;
import io.swarm4j.docker.internal.helper.BareNamespace;
import io.swarm4j.docker.internal.helper.BareNamespace.Place;
import io.swarm4j.docker.internal.helper.HelperContainer;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Subnet;
import java.io.IOException;
import java.net.ConnectException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A network of the engine that the containers of an {@link EngineSession} use.
 *
 * <p>A container without a helper would lose its address whenever it exits. The network therefore
 * leaves only the lower half of its subnet to the engine, and reserves the addresses of the upper
 * half for such containers. This class is thread-safe.
 */
final class SessionNetwork implements BareNamespace.SharedNetwork {
  private static final Logger LOG = LoggerFactory.getLogger(SessionNetwork.class);
  private static final String BETWEEN_CONTAINERS = "com.docker.network.bridge.enable_icc";
  private static final int ATTEMPTS = 5;

  /** The longest prefix of a subnet whose halves are large enough. */
  private static final int MAX_PREFIX = 24;

  private final EngineSession session;
  private final String name;
  private final String id;
  private final @Nullable Subnet reservable;
  private final Set<Ip> reserved = ConcurrentHashMap.newKeySet();
  private @Nullable HelperContainer helper;
  private boolean closed;

  private SessionNetwork(
      EngineSession session, String name, String id, @Nullable Subnet reservable) {
    this.session = session;
    this.name = name;
    this.id = id;
    this.reservable = reservable;
  }

  /** Describes a network that the session does not own. */
  static SessionNetwork external(EngineSession session, String name) {
    return new SessionNetwork(session, name, name, null);
  }

  /**
   * Creates a network. This method blocks.
   *
   * @param reserves whether addresses are to be reserved, which needs the engine's default settings
   */
  static SessionNetwork create(
      EngineSession session,
      EngineConnection engine,
      String name,
      NetworkSpec spec,
      boolean reserves) {
    // A parallel swarm can take the free subnet first.
    for (int attempt = 0; reserves && spec.engine() == null && attempt < ATTEMPTS; attempt++) {
      Subnet subnet = freeSubnet(session, engine, spec);
      if (subnet == null || subnet.prefix() > MAX_PREFIX) {
        break;
      }
      Subnet lower = new Subnet(subnet.first(), subnet.prefix() + 1);
      ObjectNode request = NamedNetworks.request(name, spec, session.labels());
      request
          .withObjectProperty("IPAM")
          .withArrayProperty("Config")
          .addObject()
          .put("Subnet", subnet.toString())
          .put("Gateway", subnet.first().plus(1).toString())
          .put("IPRange", lower.toString());
      EngineConnection.Answer answer = engine.post("/networks/create", request);
      if (answer.status() < 300) {
        Subnet upper = new Subnet(lower.first().plus(lower.size()), lower.prefix());
        return new SessionNetwork(session, name, answer.json().path("Id").asText(), upper);
      }
    }
    return new SessionNetwork(
        session,
        name,
        post(engine, NamedNetworks.request(name, spec, session.labels()), spec),
        null);
  }

  /**
   * Returns the IPv4 subnet that the engine would give to a new network. Docker accepts the address
   * of a container only in a subnet that the client has named, and reveals a free subnet only by
   * using it. The temporary network is internal, because that needs the fewest firewall rules.
   *
   * @return null if the subnet is unknown, or if the engine's defaults would keep the helper of the
   *     network from reaching the containers
   */
  private static @Nullable Subnet freeSubnet(
      EngineSession session, EngineConnection engine, NetworkSpec spec) {
    ObjectNode request = NamedNetworks.request(session.uniqueName("trial"), spec, session.labels());
    String trial = post(engine, request.put("Internal", true), spec);
    try {
      JsonNode found = engine.get("/networks/" + trial, Map.of()).json();
      engine.calls().removeNetworkCmd(trial).exec();
      String subnet = found.at("/IPAM/Config/0/Subnet").asText();
      boolean connects =
          found.path("Options").path(BETWEEN_CONTAINERS).asText("true").equals("true");
      return connects && subnet.contains(".") ? Subnet.parse(subnet) : null;
    } catch (RuntimeException failure) {
      LOG.debug("the temporary network {} stays until the session ends", trial, failure);
      return null;
    }
  }

  /** Creates a network, and returns its id. */
  private static String post(EngineConnection engine, ObjectNode request, NetworkSpec spec) {
    EngineConnection.Answer answer = engine.post("/networks/create", request);
    if (answer.status() >= 300) {
      throw EngineFailures.startFailed(
          "network "
              + spec.name()
              + " cannot be created ("
              + answer.json().path("message").asText()
              + "); remove unused networks from the engine, or change the network's subnet");
    }
    return answer.json().path("Id").asText();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String id() {
    return id;
  }

  /** Reserves the lowest free address, or returns null if the network has none to reserve. */
  @Nullable Place reserve() {
    // The last address is that of broadcasts, and the first one looks like that of a network.
    for (long offset = 1; reservable != null && offset < reservable.size() - 1; offset++) {
      Ip address = reservable.first().plus(offset);
      if (reserved.add(address)) {
        return new Place(this, address);
      }
    }
    return null;
  }

  @Override
  public void release(Ip address) {
    reserved.remove(address);
  }

  @Override
  public synchronized HelperContainer helper() throws IOException {
    if (closed) {
      throw new ConnectException("the swarm has closed");
    }
    if (helper == null || helper.ended().isDone()) {
      try {
        helper = session.start(session.helper("network"), Map.of(name, new ContainerNetwork()));
      } catch (RuntimeException refused) {
        throw new IOException(
            "the helper container of the network "
                + name
                + " cannot start: "
                + EngineFailures.text(refused),
            refused);
      }
      session.losses().watch(helper, "the network " + name, Set::of);
    }
    return helper;
  }

  /** Waits for a helper that is starting, and prevents further ones. The session removes them. */
  synchronized void close() {
    closed = true;
  }
}
