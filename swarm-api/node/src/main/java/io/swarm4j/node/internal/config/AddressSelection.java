package io.swarm4j.node.internal.config;

import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.AddressTexts;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the listen, advertise and data path addresses of a node. The node saves this record, so
 * that the choice survives a restart.
 *
 * <p>An address can be set on the node's builder, or as an option of {@code init} or {@code join}.
 * The most recent setting wins. An option overrides the builder's setting, but a later change of
 * the builder's setting overrides the option. An address that the node has chosen automatically is
 * kept for as long as the host has it. Only {@link #settleNew} chooses IPv6, and a node never
 * changes the family of an address by itself.
 *
 * @param inUse the concrete addresses that the node uses, as derived from {@code named}
 * @param named the addresses or interface names that the user has specified
 * @param configured the builder's most recent settings, which are kept to detect changes
 * @param link the network interface that had the advertised address, or an empty string if no
 *     interface had it
 */
public record AddressSelection(
    NodeAddresses inUse, NodeAddresses named, NodeAddresses configured, String link) {
  private static final String LOOPBACK = "127.0.0.1";

  /** How long a new node waits for IPv4, which a booting host often gets later than IPv6. */
  private static final Duration IPV4_WAIT = Duration.ofSeconds(5);

  private static final Duration IPV4_POLL = Duration.ofMillis(250);

  /**
   * Returns the initial selection of a node that has no saved addresses. Call {@link #settle} on
   * the result to choose concrete addresses.
   */
  public static AddressSelection of(NodeAddresses configured) {
    return new AddressSelection(NodeAddresses.NONE, configured, configured, "");
  }

  /**
   * Returns a copy in which the addresses given to {@code init} or {@code join} override those that
   * the user specified earlier. Call {@link #settle} on the copy to choose the concrete addresses
   * that the node will use.
   */
  public AddressSelection with(
      @Nullable String listen, @Nullable String advertise, @Nullable String dataAddress) {
    return new AddressSelection(
        inUse, named.with(listen, advertise, dataAddress).canonical(), configured, link);
  }

  /**
   * Returns a copy in which this node advertises {@code entry}, its own address in the configured
   * list of cluster members. An advertise address that the user has set takes precedence over the
   * entry. Call {@link #settle} on the result to choose concrete addresses.
   *
   * <p>If the entry is an address of this host, it is treated as if the node had chosen it
   * automatically. The node then switches to a new address when the host's address changes. Any
   * other entry is treated as if the user had set it as the advertise address.
   */
  public AddressSelection listedAt(HostPort entry) {
    if (named.advertise() != null || entry.equals(named.listen())) {
      return this;
    }
    boolean own =
        named.listensAnywhere()
            && entry.port() == named.listener().port()
            && HostAddresses.read().ipv4().usable().contains(entry.host());
    return own
        ? foundAt(entry.host())
        : new AddressSelection(
            inUse, new NodeAddresses(named.listen(), entry, named.dataAddress()), configured, link);
  }

  /**
   * Returns a copy that adopts each address setting of the node's builder that has changed since
   * the node last started. {@code now} holds the builder's current settings. Call {@link #settle}
   * on the result to choose concrete addresses.
   */
  AddressSelection reconfigured(NodeAddresses now) {
    HostPort listen = latest(now, NodeAddresses::listen);
    HostPort advertise = latest(now, NodeAddresses::advertise);
    boolean listensElsewhere =
        listen != null
            && !listen.host().equals(named.listener().host())
            && !new NodeAddresses(listen, null, null).listensAnywhere();
    if (listensElsewhere && now.advertise() == null && !link.isEmpty()) {
      // Drops the saved advertise address, because the node has been configured to listen on a
      // different address. Other nodes would otherwise keep connecting to the old address.
      advertise = null;
    }
    String data = latest(now, NodeAddresses::dataAddress);
    boolean moves = !Objects.equals(advertise, named.advertise());
    if (moves && now.dataAddress() == null && Objects.equals(data, named.advertisedHost())) {
      // Drops the saved address for task traffic. It was the same as the advertised address, which
      // is changing, so it must change too.
      data = null;
    }
    return new AddressSelection(
        inUse,
        new NodeAddresses(listen, advertise, data),
        new NodeAddresses(
            now.listen() == null ? configured.listen() : now.listen(),
            now.advertise() == null ? configured.advertise() : now.advertise(),
            now.dataAddress() == null ? configured.dataAddress() : now.dataAddress()),
        link);
  }

  private <T> @Nullable T latest(NodeAddresses now, Function<NodeAddresses, @Nullable T> which) {
    T told = which.apply(now);
    return isNew(told, which.apply(configured)) ? told : which.apply(named);
  }

  private static boolean isNew(@Nullable Object setting, @Nullable Object before) {
    return setting != null && !setting.equals(before);
  }

  /**
   * Returns a copy in which {@code host} is the automatically chosen advertise address. Returns
   * this object if it already has an advertise address.
   *
   * <p>Earlier Swarm4J versions did not save the advertise address that they chose. This method
   * restores that address for a manager that was upgraded from such a version.
   */
  AddressSelection foundAt(String host) {
    return inUse.advertise() != null
        ? this
        : new AddressSelection(
            new NodeAddresses(inUse.listen(), new HostPort(host, 0), inUse.dataAddress()),
            named,
            configured,
            link);
  }

  /**
   * Returns a copy with the concrete addresses that the node starts with, chosen from the host's
   * current addresses.
   *
   * @param managers the addresses of managers; if the host has several addresses, the address with
   *     a route to a manager is chosen
   * @throws InvalidSpecException if the host has several addresses and neither a setting nor a
   *     manager decides between them
   */
  public AddressSelection settle(List<String> managers) {
    return settle(HostAddresses.read(), managers);
  }

  AddressSelection settle(HostAddresses host, List<String> managers) {
    HostPort listen = named.listener();
    String at =
        resolve(
            host, listen.host(), inUse.listensAnywhere() ? null : inUse.listener().host(), false);
    return choose(host, new HostPort(at, listen.port()), managers, false);
  }

  /**
   * Works like {@link #settle}, but for a node that is about to create or join a swarm. If the host
   * or a named interface has only IPv6, this method waits a few seconds for IPv4, and then uses
   * IPv6.
   */
  public AddressSelection settleNew(List<String> managers, Time time) {
    return settleNew(HostAddresses::read, () -> pause(time), managers);
  }

  AddressSelection settleNew(
      Supplier<HostAddresses> reader, Runnable pause, List<String> managers) {
    HostAddresses host = reader.get();
    for (long polls = IPV4_WAIT.dividedBy(IPV4_POLL);
        polls > 0 && !withIpv6(host, managers).equals(this);
        polls--) {
      pause.run();
      host = reader.get();
    }
    return withIpv6(host, managers).settle(host, managers);
  }

  private static void pause(Time time) {
    try (Loop loop = time.newLoop("swarm-addresses")) {
      CompletableFuture<Boolean> over = new CompletableFuture<>();
      loop.schedule(IPV4_POLL, () -> over.complete(true));
      new Waiting(time).join(over);
    }
  }

  /** Returns a copy that uses an IPv6 address wherever the node must choose and has no IPv4. */
  private AddressSelection withIpv6(HostAddresses host, List<String> managers) {
    String listen = onlyIpv6(host, named.listener().host());
    String advertised =
        named.advertise() == null && named.listensAnywhere()
            ? ownIpv6(host, managers)
            : onlyIpv6(host, named.advertisedHost());
    return new AddressSelection(
        inUse.with(listen, advertised, onlyIpv6(host, named.dataAddress())),
        named,
        configured,
        link);
  }

  /** Returns an IPv6 address of an interface that has no IPv4 address, and otherwise null. */
  private static @Nullable String onlyIpv6(HostAddresses host, @Nullable String name) {
    return name == null || !host.ipv4().on(name).isEmpty()
        ? null
        : host.ipv6().on(name).stream().findFirst().orElse(null);
  }

  /** Returns the IPv6 address to advertise, or null if the host or its managers use IPv4. */
  private static @Nullable String ownIpv6(HostAddresses host, List<String> managers) {
    if (!host.ipv4().usable().isEmpty()
        || managers.stream().anyMatch(each -> isLoopback(HostPort.parse(each).host()))) {
      return null;
    }
    String source = host.ipv6().sourceAddressToward(managers);
    return source != null ? source : host.ipv6().usable().stream().findFirst().orElse(null);
  }

  /**
   * Returns a copy that is adapted to the host's current IP addresses, for a node that is already
   * running. Each of the node's addresses that the host no longer has is replaced with a current
   * address where possible. The listen address does not change.
   */
  AddressSelection follow(HostAddresses host) {
    AddressSelection now = choose(host, inUse.listener(), List.of(), true);
    return now.link.isEmpty() ? new AddressSelection(now.inUse, named, configured, link) : now;
  }

  private AddressSelection choose(
      HostAddresses host, HostPort listen, List<String> peers, boolean running) {
    HostPort told = named.advertise();
    String last = inUse.advertisedHost();
    String advertised;
    if (told != null) {
      advertised = resolve(host, told.host(), last, running);
    } else {
      advertised = named.listensAnywhere() ? derive(host, last, peers, running) : listen.host();
    }
    String data = named.dataAddress();
    return new AddressSelection(
        new NodeAddresses(
            listen,
            new HostPort(advertised, told == null ? 0 : told.port()),
            data == null
                ? null
                : resolve(host, AddressTexts.canonical(data), inUse.dataAddress(), running)),
        named,
        configured,
        host.linkOf(advertised));
  }

  /**
   * Resolves a configured interface name to an IP address. If {@code name} is not a network
   * interface, it is treated as an address or host name.
   *
   * @param last the address that the node has used so far, which is preferred if the interface
   *     still has it
   */
  private String resolve(HostAddresses host, String name, @Nullable String last, boolean running) {
    boolean ipv6 =
        last != null
            ? AddressTexts.isIpv6(last)
            : host.ipv4().on(name).isEmpty()
                && AddressTexts.isIpv6(Objects.toString(inUse.advertisedHost(), ""));
    List<String> ofLink = (ipv6 ? host.ipv6() : host.ipv4()).on(name);
    if (!ofLink.isEmpty()) {
      return last != null && ofLink.contains(last) ? last : ofLink.getFirst();
    } else if (running && last != null) {
      // Keeps the previous address. The interface has no address at the moment, but may be about to
      // get a new one.
      return last;
    } else if (host.links().contains(name)) {
      throw new UnavailableException(
          "interface " + name + " has no " + (ipv6 ? "IPv6" : "IPv4") + " address");
    }
    return name;
  }

  private String derive(
      HostAddresses whole, @Nullable String before, List<String> managers, boolean running) {
    String last = before == null || (isLoopback(before) && !running) ? null : before;
    if (last != null && whole.has(last)) {
      return last;
    }
    HostAddresses host = whole.familyOf(last);
    List<String> ofLink = last == null ? List.of() : host.on(link);
    List<String> usable = host.usable();
    if (!ofLink.isEmpty()) {
      return ofLink.getFirst();
    } else if (last != null && (running || usable.isEmpty())) {
      // Keeps the previous address although the host no longer has it. Its interface may come back,
      // so the node does not switch to another interface.
      return last;
    } else if (usable.size() <= 1) {
      return usable.isEmpty() ? LOOPBACK : usable.getFirst();
    } else if (!managers.isEmpty()) {
      return Objects.requireNonNullElse(host.sourceAddressToward(managers), usable.getFirst());
    }
    throw new InvalidSpecException(
        List.of(
            new Fault(
                Fault.Code.MISSING,
                "SwarmNode.advertise",
                "",
                "the address at which other nodes can reach this node, one of "
                    + usable
                    + ": could not choose an IP address to advertise since this system has"
                    + " multiple addresses")));
  }

  public static boolean isLoopback(String host) {
    return host.startsWith("127.")
        || AddressTexts.canonical(host).equals("::1")
        || host.equals("localhost");
  }

  /**
   * Parses a node's saved addresses from properties that {@link #text} has written. The format of
   * earlier Swarm4J versions, which contains only the addresses that the user specified, is
   * accepted too.
   */
  static AddressSelection read(Properties file) {
    NodeAddresses inUse = read(file, "");
    return new AddressSelection(
        inUse,
        file.containsKey("named.listen") ? read(file, "named.") : inUse,
        read(file, "configured."),
        file.getProperty("interface", ""));
  }

  private static NodeAddresses read(Properties file, String prefix) {
    String listen = file.getProperty(prefix + "listen", "");
    String advertise = file.getProperty(prefix + "advertise", "");
    String data = file.getProperty(prefix + "data", "");
    return new NodeAddresses(
        listen.isEmpty() ? null : HostPort.parse(listen),
        advertise.isEmpty() ? null : HostPort.parse(advertise),
        data.isEmpty() ? null : data);
  }

  /** Returns this selection in the format of a properties file. */
  String text() {
    return text(inUse, "")
        + text(named, "named.")
        + text(configured, "configured.")
        + line("interface", link);
  }

  private static String text(NodeAddresses addresses, String prefix) {
    return line(prefix + "listen", addresses.listen())
        + line(prefix + "advertise", addresses.advertise())
        + line(prefix + "data", addresses.dataAddress());
  }

  private static String line(String key, @Nullable Object value) {
    return key + "=" + Objects.toString(value, "") + "\n";
  }
}
