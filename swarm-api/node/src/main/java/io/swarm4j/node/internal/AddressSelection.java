package io.swarm4j.node.internal;

import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.EntryOptions;
import io.swarm4j.node.internal.rpc.HostPort;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides the addresses of a member, and is what it remembers of them.
 *
 * <p>What was named last counts: an option of {@code init} or {@code join} over the builder's
 * setting, and a setting that has changed since over that option. An address that the node has
 * chosen stays for as long as its host has it.
 *
 * @param inUse the addresses that follow from those named
 * @param named addresses or interfaces, as the user gave them
 * @param configured what the builder was told last
 * @param link the interface that had the advertised address; empty if none did
 */
public record AddressSelection(
    NodeAddresses inUse, NodeAddresses named, NodeAddresses configured, String link) {
  private static final String LOOPBACK = "127.0.0.1";

  /** Of a node that remembers nothing; yet to be settled. */
  public static AddressSelection of(NodeAddresses configured) {
    return new AddressSelection(NodeAddresses.NONE, configured, configured, "");
  }

  /** With the options of {@code init} or {@code join}; yet to be settled. */
  public AddressSelection with(EntryOptions options) {
    return new AddressSelection(inUse, named.with(options), configured, link);
  }

  /**
   * Of a member that has found itself at an entry of its list; yet to be settled. An address of its
   * host counts as chosen, so that it follows the host's changes; any other as named.
   */
  public AddressSelection listedAt(HostPort entry) {
    if (named.advertise() != null || entry.equals(named.listen())) {
      return this;
    }
    boolean own =
        named.listensAnywhere()
            && entry.port() == named.listener().port()
            && HostAddresses.read().usable().contains(entry.host());
    return own
        ? foundAt(entry.host())
        : new AddressSelection(
            inUse, new NodeAddresses(named.listen(), entry, named.dataAddress()), configured, link);
  }

  /** At a start with the builder's current settings; yet to be settled. */
  AddressSelection reconfigured(NodeAddresses now) {
    HostPort listen = latest(now, NodeAddresses::listen);
    HostPort advertise = latest(now, NodeAddresses::advertise);
    boolean listensElsewhere =
        listen != null
            && !listen.host().equals(named.listener().host())
            && !new NodeAddresses(listen, null, null).listensAnywhere();
    if (listensElsewhere && now.advertise() == null && !link.isEmpty()) {
      advertise = null; // it would be called at an address of its host where it does not listen
    }
    String data = latest(now, NodeAddresses::dataAddress);
    boolean moves = !Objects.equals(advertise, named.advertise());
    if (moves && now.dataAddress() == null && Objects.equals(data, named.advertisedHost())) {
      data = null; // it moves with the advertised one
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

  /** With the address that a manager of an earlier version has chosen, which did not note it. */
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
   * Chooses the addresses to start with.
   *
   * @param managers of several addresses, the one that leads to them is chosen
   * @throws InvalidSpecException if the host has several and nothing tells which one is meant
   */
  public AddressSelection settle(List<String> managers) {
    return settle(HostAddresses.read(), managers);
  }

  AddressSelection settle(HostAddresses host, List<String> managers) {
    HostPort listen = named.listener();
    String at = resolve(host, listen.host(), inUse.listener().host(), false);
    return choose(host, new HostPort(at, listen.port()), managers, false);
  }

  /** Replaces what the host of a running node has lost, where it can. The listener stays. */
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
            data == null ? null : resolve(host, data, inUse.dataAddress(), running)),
        named,
        configured,
        host.linkOf(advertised));
  }

  /** An address of the interface of that name, else the name itself. */
  private static String resolve(
      HostAddresses host, String name, @Nullable String last, boolean running) {
    List<String> ofLink = host.on(name);
    if (!ofLink.isEmpty()) {
      return last != null && ofLink.contains(last) ? last : ofLink.get(0);
    } else if (running && last != null) {
      return last; // an interface may be between two addresses
    } else if (host.links().contains(name)) {
      throw new UnavailableException("interface " + name + " has no IPv4 address");
    }
    return name;
  }

  private String derive(
      HostAddresses host, @Nullable String before, List<String> managers, boolean running) {
    String last = before == null || (isLoopback(before) && !running) ? null : before;
    if (last != null && host.has(last)) {
      return last;
    }
    List<String> ofLink = last == null ? List.of() : host.on(link);
    List<String> usable = host.usable();
    if (!ofLink.isEmpty()) {
      return ofLink.get(0);
    } else if (last != null && (running || usable.isEmpty())) {
      return last; // another interface is no replacement for one that may come back
    } else if (usable.size() <= 1) {
      return usable.isEmpty() ? LOOPBACK : usable.get(0);
    } else if (!managers.isEmpty()) {
      return Objects.requireNonNullElse(host.toward(managers), usable.get(0));
    }
    throw new InvalidSpecException(
        List.of(
            new Fault(
                Fault.Code.MISSING,
                "SwarmNode.advertise",
                "",
                "the address that other nodes reach, one of "
                    + usable
                    + ": could not choose an IP address to advertise since this system has"
                    + " multiple addresses")));
  }

  static boolean isLoopback(String host) {
    return host.startsWith("127.") || host.equals("::1") || host.equals("localhost");
  }

  /** Reads {@link #text}, or what earlier versions wrote: the named addresses alone. */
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

  /** As a file of properties. */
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
