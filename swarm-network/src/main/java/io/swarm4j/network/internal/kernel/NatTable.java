package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.Underlay;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.internal.kernel.KernelConfig.Target;
import io.swarm4j.network.internal.kernel.KernelConfig.VirtualService;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The desired content of the swarm's nftables table for one address family in one network
 * namespace. The host's table translates published ports, and a task's table translates virtual
 * addresses.
 *
 * <p>Each published port or virtual address is an <em>entry</em> of the table. An entry has a
 * number of <em>slots</em>, and each slot leads to one endpoint, which is a task's address. A new
 * connection is assigned to one slot. With many endpoints, the slots only approximate equal shares;
 * see {@link Slots}.
 *
 * <p>An instance holds the elements of each nftables set and map. It is immutable, so any thread
 * may use it. The endpoints are kept in maps instead of rules, so that an update replaces only the
 * affected elements.
 *
 * <p>There are three kinds of entries. For each kind, a verdict map sends a connection to the chain
 * that handles the entry's number of slots. For each number of slots, another map assigns an
 * endpoint to each slot:
 *
 * <pre>
 * kind       key of the entry           key and value of a slot
 * vip        address                    address . slot : endpoint
 * published  protocol . port            protocol . port . slot : endpoint . port
 * bound      address . protocol . port  address . protocol . port . slot : endpoint . port
 * </pre>
 *
 * <p>Ports have separate slot maps for each protocol, such as {@code published2_udp}, because nft
 * restricts the rule that uses a map to the protocol of the ports in that map. Published ports
 * support only IPv4.
 *
 * <p>The table uses only features of nftables 1.0.2. That version reserves {@code port} as a
 * keyword, and does not allow {@code numgen} in a concatenation. The slot number is therefore
 * stored in the priority of a connection's first packet, where it is harmless. In the packet mark,
 * it could match the policy routing rules of other programs.
 *
 * <p>New connections get their slots by round robin, or at random if the endpoints have weights. A
 * counter belongs to a rule, so each round-robin entry has its own chain. Connection tracking keeps
 * existing connections on their endpoint, except for the UDP flows that {@link StaleFlows} moves.
 *
 * @param turns the rule with the round-robin counter of each entry, keyed by the name of the
 *     entry's chain
 */
record NatTable(
    Family family, Map<String, Map<String, String>> elements, Map<String, String> turns) {
  static final String NAME = "swarm4j";

  /** Creates a table without round-robin chains. */
  NatTable(Family family, Map<String, Map<String, String>> elements) {
    this(family, elements, Map.of());
  }

  /** An address family, with the keyword and the address type that nft uses for it. */
  enum Family {
    V4("ip", "ipv4_addr"),
    V6("ip6", "ipv6_addr");

    final String word;
    final String type;

    Family(String word, String type) {
      this.word = word;
      this.type = type;
    }

    static Family of(Ip address) {
      return address.isV4() ? V4 : V6;
    }

    /**
     * Returns the family and the name of the swarm's table as nft commands spell them, such as
     * {@code ip swarm4j}.
     */
    String table() {
      return word + " " + NAME;
    }

    /** Returns the nft command that adds a set, map, chain or rule to the swarm's table. */
    String add(String what, String name, String content) {
      return ("add " + what + " " + table() + " " + name + " " + content).strip();
    }

    /** Returns the nft commands that add a filter chain with the given rules at a hook. */
    List<String> addFilter(String name, String hook, int priority, List<String> rules) {
      return addChain("filter", name, hook, priority, rules);
    }

    /** Returns the nft commands that add a NAT chain with the given rules at a hook. */
    List<String> addNat(String name, String hook, int priority, List<String> rules) {
      return addChain("nat", name, hook, priority, rules);
    }

    /**
     * Returns the nft commands that add a chain of the given type with the given rules at a hook.
     */
    List<String> addChain(String kind, String name, String hook, int priority, List<String> rules) {
      String chain =
          "{ type " + kind + " hook " + hook + " priority " + priority + "; policy accept; }";
      List<String> commands = new ArrayList<>(List.of(add("chain", name, chain)));
      rules.forEach(rule -> commands.add(add("rule", name, rule)));
      return commands;
    }

    /**
     * Returns the nft command that adds or deletes elements of a set or map, or an empty list if
     * there are no elements.
     */
    List<String> elements(String verb, String map, Collection<String> elements) {
      String list = "{ " + String.join(", ", elements) + " }";
      return elements.isEmpty()
          ? List.of()
          : List.of(verb + " element " + table() + " " + map + " " + list);
    }

    /**
     * Returns the nft commands that delete the swarm's table. They also succeed if the table does
     * not exist.
     */
    List<String> removal() {
      return List.of("add table " + table(), "delete table " + table());
    }
  }

  /**
   * The name of the set of overlay addresses that are located on this node. Only the IPv4 table has
   * this set.
   */
  static final String HERE = "here";

  static final String SUBNETS = "subnets";

  /** The name of the set of the node's own addresses on overlay networks. */
  static final String GATEWAYS = "gateways";

  /**
   * The name of the nftables set that holds the container ports to which programs of the host
   * connect. Its elements come from {@link KernelConfig#called}.
   */
  static final String CALLED = "called";

  /**
   * The offset that is added to the standard NAT priorities -100 and 100, so that the NAT rules of
   * the operator and the Docker Engine run first.
   */
  private static final int LATER = 10;

  /**
   * The name of the set that pairs each overlay bridge with itself. It detects packets that stay on
   * one bridge, because nft cannot compare a packet's input and output interfaces directly.
   */
  private static final String WITHIN = "within";

  /** The name of the set of the bridges of tenants' networks. */
  private static final String TENANTS = "tenants";

  /** The rule that drops a tenant's packet if {@link IsolationTable} has not checked it. */
  private static final String UNCHECKED =
      "meta mark & " + Gate.TENANT_BIT + " != 0 iifname @" + TENANTS + " drop";

  /**
   * The forwarding rules that isolate overlay networks from each other, and from machines that have
   * a route to their subnets. Replies and traffic to published ports are let in.
   */
  private static final List<String> ISOLATION =
      List.of(
          UNCHECKED,
          "oifname != \"s4jb*\" accept",
          "iifname . oifname @" + WITHIN + " accept",
          "ct state established,related accept",
          "ct status dnat accept",
          "drop");

  /**
   * The rule that exempts DNS queries to the node's overlay addresses from translation, so that
   * they reach the swarm's DNS server even if a service publishes port 53.
   */
  private static final String NAMES =
      "ip daddr @" + GATEWAYS + " meta l4proto { tcp, udp } th dport 53 accept";

  private static final String LOOPBACK = "127.0.0.0/8";

  /**
   * The rules that drop packets that arrive from an overlay bridge and have a loopback source or
   * destination address. Routing of loopback addresses is enabled on the bridges, so that the host
   * can connect to its own published ports. Without these rules, tasks could use that routing to
   * reach programs of the host.
   */
  private static final List<String> NO_LOOPBACK =
      List.of(
          "iifname \"s4jb*\" ip daddr " + LOOPBACK + " drop",
          "iifname \"s4jb*\" ip saddr " + LOOPBACK + " drop");

  /**
   * Matches packets that a published port has forwarded to a task. If the task runs on another
   * node, such packets must be masqueraded, so that the replies return through this node.
   */
  static final String FROM_MESH = "ct status dnat oifname \"s4jb*\"";

  /**
   * The rule that masquerades packets from a task to an external host, which has no route back to
   * the overlay network.
   */
  private static final String LEAVES =
      " saddr @"
          + SUBNETS
          + " oifname != \"lo\" oifname != \"s4jb*\" "
          + Steering.NOT_FOREIGN
          + " fib saddr type != local masquerade";

  /**
   * The name suffix of the nftables maps that balance connections by weight, as in {@code
   * vip100random}. In such a map, each backend fills a number of consecutive entries in proportion
   * to its weight. An entry is chosen at random, because round robin would send a backend its whole
   * share of connections in a row.
   */
  private static final String RANDOM = "random";

  /** The name of the set of virtual addresses that have no backend. */
  private static final String UNSERVED = "unserved";

  /**
   * A kind of entry in the table, which determines the lookup key and how a matching packet is
   * translated.
   */
  enum Kind {
    VIP("vip"),
    PORT("published"),
    BOUND("bound");

    final String map;

    Kind(String map) {
      this.map = map;
    }

    /** Returns the nft expression for the packet fields that form the lookup key. */
    String key(Family family) {
      return switch (this) {
        case VIP -> family.word + " daddr";
        case PORT -> "meta l4proto . th dport";
        case BOUND -> family.word + " daddr . meta l4proto . th dport";
      };
    }

    String keyType(Family family) {
      return switch (this) {
        case VIP -> family.type;
        case PORT -> "inet_proto . inet_service";
        case BOUND -> family.type + " . inet_proto . inet_service";
      };
    }

    String endpointType(Family family) {
      return this == VIP ? family.type : family.type + " . inet_service";
    }

    String translation(Family family) {
      return this == VIP ? "dnat to" : "dnat " + family.word + " addr . port to";
    }

    boolean hasSlotsIn(String name) {
      return name.startsWith(map) && name.length() > map.length();
    }
  }

  /**
   * Returns the IPv4 NAT table for the host's network namespace. The table contains the published
   * ports, the overlay networks, and the addresses that decide which packets are masqueraded.
   */
  static NatTable ofHost(KernelConfig config) {
    Elements found = new Elements(Family.V4);
    for (PublishedPort port : config.published()) {
      List<String> targets = new ArrayList<>();
      for (Target target : port.targets()) {
        targets.add(target.address() + " . " + target.port());
      }
      String key = key(port);
      if (port.bind() == null) {
        found.add(Kind.PORT, port.protocol(), key, targets, port.weights());
      } else {
        found.add(Kind.BOUND, port.protocol(), port.bind() + " . " + key, targets, port.weights());
      }
    }
    config.tasksHere().forEach(ip -> found.put(HERE, ip.toString(), ""));
    for (Overlay overlay : config.overlays()) {
      found.addOverlay(overlay, overlay.subnet(), overlay.address());
    }
    config.isolation().overlays().forEach(found::addTenant);
    config.called().forEach(found::addCalled);
    return found.table();
  }

  /**
   * Returns the host's IPv6 table, which contains the overlay networks that have IPv6 addresses.
   * The table is empty if there are none.
   */
  static NatTable ofHostIpv6(KernelConfig config) {
    Elements found = new Elements(Family.V6);
    for (Overlay overlay : config.overlays()) {
      if (overlay.ipv6() != null) {
        found.addOverlay(overlay, overlay.ipv6(), overlay.ipv6().address());
        if (config.isolation().overlays().contains(overlay.vni())) {
          found.addTenant(overlay.vni());
        }
      }
    }
    config.called().forEach(found::addCalled);
    return found.table();
  }

  /**
   * Returns the nftables table for the network namespace of a task. The table translates the
   * services' virtual addresses of the given address family to the addresses of their tasks.
   */
  static NatTable ofTask(Family family, List<VirtualService> services) {
    Elements found = new Elements(family);
    for (VirtualService service : services) {
      if (Family.of(service.address()) != family) {
        continue;
      }
      List<String> endpoints = service.endpoints().stream().map(Object::toString).toList();
      if (endpoints.isEmpty()) {
        found.put(UNSERVED, service.address().toString(), "");
      }
      found.add(Kind.VIP, null, service.address().toString(), endpoints, service.weights());
    }
    return found.table();
  }

  boolean isEmpty() {
    return elements.isEmpty();
  }

  /** Returns whether the table contains the virtual address, with or without backends. */
  boolean hasVirtual(String address) {
    return elements.getOrDefault(Kind.VIP.map, Map.of()).containsKey(address)
        || elements.getOrDefault(UNSERVED, Map.of()).containsKey(address);
  }

  /**
   * Iterates over the nft maps that select a backend for one kind of destination, such as virtual
   * addresses. Passes the key and the backend's address of each map element to {@code action}.
   */
  void forEachSlot(Kind kind, BiConsumer<String, String> action) {
    elements.forEach((map, slots) -> {
      if (kind.hasSlotsIn(map)) {
        slots.forEach(action);
      }
    });
  }

  /**
   * Formats a load-balancing slot number as a packet priority, in the notation that nft prints. The
   * rules use the packet's priority field to carry the slot that they have chosen. The number is
   * increased by 1, because nft prints priority 0 as {@code none}.
   */
  private static String priority(int slot) {
    return "0:" + Integer.toHexString(slot + 1);
  }

  private static String nextSlot(String choice) {
    return "meta priority set numgen " + choice + " offset 1 ";
  }

  /** Returns the protocol and number of a port as a map key, formatted as nft lists it. */
  static String key(PublishedPort port) {
    return protocol(port.protocol()) + " . " + port.port();
  }

  /** Returns the IP protocol number, which is how nft lists a protocol. */
  private static String protocol(Protocol protocol) {
    return switch (protocol) {
      case TCP -> "6";
      case UDP -> "17";
      case SCTP -> "132";
    };
  }

  /** A builder that collects the elements of each set and map of a table. */
  private static final class Elements {
    final Family family;
    final Map<String, Map<String, String>> byMap = new TreeMap<>();
    final Map<String, String> turns = new TreeMap<>();

    Elements(Family family) {
      this.family = family;
    }

    NatTable table() {
      return new NatTable(family, byMap, turns);
    }

    void put(String map, String key, String value) {
      byMap.computeIfAbsent(map, _ -> new TreeMap<>()).put(key, value);
    }

    void addCalled(Target target) {
      if (Family.of(target.address()) == family) {
        put(CALLED, target.address() + " . " + target.port(), "");
      }
    }

    void addTenant(int vni) {
      put(TENANTS, "\"s4jb" + vni + "\"", "");
    }

    void addOverlay(Overlay overlay, Subnet subnet, Ip own) {
      put(GATEWAYS, own.toString(), "");
      put(SUBNETS, subnet.first() + "/" + subnet.prefix(), "");
      put(WITHIN, "\"" + overlay.bridge() + "\" . \"" + overlay.bridge() + "\"", "");
    }

    void add(
        Kind kind,
        @Nullable Protocol protocol,
        String key,
        List<String> endpoints,
        List<Integer> weights) {
      if (endpoints.isEmpty()) {
        return;
      }
      List<Integer> owners = Slots.weighted(weights);
      int slots = owners.isEmpty() ? Slots.of(endpoints.size()) : owners.size();
      String map =
          kind.map
              + slots
              + (owners.isEmpty() ? "" : RANDOM)
              + (protocol == null ? "" : "_" + protocol.name().toLowerCase(Locale.ROOT));
      String chain = map;
      if (owners.isEmpty() && slots > 1) {
        chain = "turns_" + key.replace(" . ", "_").replace('.', '_').replace(':', '_');
        turns.put(chain, nextSlot("inc mod " + slots) + "goto " + map);
      }
      put(kind.map, key, "goto " + chain);
      for (int slot = 0; slot < slots; slot++) {
        int owner = owners.isEmpty() ? slot % endpoints.size() : owners.get(slot);
        put(map, key + " . " + priority(slot), endpoints.get(owner));
      }
    }
  }

  /**
   * Returns the nft commands that create this table, replacing any existing table of the same name.
   *
   * @param host true for the table of the host, false for the table of a task
   */
  List<String> create(boolean host) {
    List<String> commands = new ArrayList<>(family.removal());
    commands.add(
        "table "
            + family.table()
            + " { comment \"made by swarm4j, which replaces it as a whole\"; }");
    if (host) {
      createHost(commands);
    } else {
      createKind(Kind.VIP, commands);
      createHook("output", -110, List.of(family.word + " daddr vmap @vip"), commands);
      createRefusal(commands);
    }
    commands.addAll(new NatTable(family, Map.of()).changesTo(this));
    return commands;
  }

  private void createHost(List<String> commands) {
    add("set", SUBNETS, " { type " + family.type + "; flags interval; }", commands);
    add("set", GATEWAYS, " { type " + family.type + "; }", commands);
    add("set", CALLED, " { type " + family.type + " . inet_service; }", commands);
    List<String> masked = new ArrayList<>();
    if (family == Family.V4) {
      createPublished(commands);
      masked.add(FROM_MESH + " ip daddr != @" + HERE + " masquerade");
      masked.add(FROM_MESH + " ip saddr @" + SUBNETS + " masquerade");
      masked.add(FROM_MESH + " ip saddr " + LOOPBACK + " masquerade");
    }
    masked.add("oifname \"s4jb*\" " + Steering.called(family) + " fib saddr type local masquerade");
    createHook("postrouting", 90, masked, commands);
    commands.addAll(
        family.addNat("leaving", "postrouting", 100 + LATER, List.of(family.word + LEAVES)));
    commands.addAll(Steering.create(family));
    add("set", WITHIN, " { type ifname . ifname; }", commands);
    add("set", TENANTS, " { type ifname; }", commands);
    commands.addAll(family.addFilter("unchecked", "input", 0, List.of(UNCHECKED)));
    commands.addAll(family.addFilter("isolate", "forward", 0, ISOLATION));
  }

  private void createPublished(List<String> commands) {
    createKind(Kind.PORT, commands);
    createKind(Kind.BOUND, commands);
    add("set", HERE, " { type ipv4_addr; }", commands);
    String bound = Kind.BOUND.key(family) + " vmap @" + Kind.BOUND.map;
    String port = Kind.PORT.key(family) + " vmap @" + Kind.PORT.map;
    String open = "ip daddr != " + LOOPBACK + " fib daddr type local " + port;
    // This rule applies DNAT when a tenant's task connects to a published port, even if the
    // destination is another node's address. It recognizes such connections by the packet mark that
    // IsolationTable sets.
    String ofScope = "iifname \"s4jb*\" " + Steering.MARKED + " " + port;
    createHook(
        "prerouting",
        -100 + LATER,
        List.of(NAMES, "ip daddr != " + LOOPBACK + " " + bound, open, ofScope),
        commands);
    String relayed = "ip daddr " + Underlay.RELAY_TARGET + " ";
    createHook(
        "output",
        -100 + LATER,
        List.of(
            NAMES, bound, open, "ip daddr 127.0.0.1 " + port, relayed + port, relayed + "reject"),
        commands);
    commands.addAll(family.addFilter("loopback", "prerouting", -300, NO_LOOPBACK));
  }

  private void createHook(String hook, int priority, List<String> rules, List<String> commands) {
    commands.addAll(family.addNat(hook, hook, priority, rules));
  }

  /**
   * Adds the rule that rejects packets to virtual addresses without a backend, so that a client
   * fails immediately instead of waiting for a reply.
   */
  private void createRefusal(List<String> commands) {
    add("set", UNSERVED, " { type " + family.type + "; }", commands);
    String reject = family.word + " daddr @" + UNSERVED + " reject";
    commands.addAll(family.addFilter("refuse", "output", 0, List.of(reject)));
  }

  private void createKind(Kind kind, List<String> commands) {
    add("map", kind.map, " { type " + kind.keyType(family) + " : verdict; }", commands);
  }

  /**
   * Adds the nft commands that create a load-balancing map and the chain that uses it. The map has
   * numbered entries, called slots, each of which leads to one endpoint. Does nothing if {@code
   * map} is not the name of a load-balancing map.
   */
  private void createSlots(String map, List<String> commands) {
    for (Kind kind : Kind.values()) {
      if (kind.hasSlotsIn(map)) {
        String[] rest = map.substring(kind.map.length()).split("_", -1);
        String protocol = rest.length > 1 ? "meta l4proto " + rest[1] + " " : "";
        // The nft statement that chooses an entry of the map. It is empty for round-robin
        // balancing, because the chain of the virtual address or port has already chosen the entry.
        String slot = "";
        if (rest[0].endsWith(RANDOM)) {
          slot = nextSlot("random mod " + rest[0].replace(RANDOM, ""));
        } else if (rest[0].equals("1")) {
          slot = nextSlot("inc mod 1");
        }
        String steer = kind == Kind.VIP ? "" : Steering.MARK + " ";
        String lookup = " " + kind.key(family) + " . meta priority map @" + map;
        String type = kind.keyType(family) + " . classid : " + kind.endpointType(family);
        add("map", map, " { type " + type + "; }", commands);
        emptyChain(map, commands);
        add("rule", map, protocol + slot + steer + kind.translation(family) + lookup, commands);
      }
    }
  }

  /** Adds the commands that create a chain, or flush it if it already exists. */
  private void emptyChain(String name, List<String> commands) {
    add("chain", name, "", commands);
    commands.add("flush chain " + family.table() + " " + name);
  }

  /**
   * Adds the nft commands that turn this table's round-robin chains into those of {@code next}.
   *
   * <p>A chain that is no longer needed is flushed but not deleted, because older kernels refuse to
   * delete a chain together with the map element that refers to it. The chain is reused if an
   * element with the same key is added later.
   */
  private void changeTurns(NatTable next, List<String> commands) {
    next.turns.forEach((chain, rule) -> {
      if (!rule.equals(turns.get(chain))) {
        emptyChain(chain, commands);
        add("rule", chain, rule, commands);
      }
    });
    for (String chain : turns.keySet()) {
      if (!next.turns.containsKey(chain)) {
        emptyChain(chain, commands);
      }
    }
  }

  private void add(String what, String name, String content, List<String> commands) {
    commands.add(family.add(what, name, content.strip()));
  }

  /**
   * Returns the nft commands that turn this table into {@code next}, ordered so that each command
   * refers only to objects that exist.
   */
  List<String> changesTo(NatTable next) {
    List<String> made = new ArrayList<>();
    List<String> removed = new ArrayList<>();
    List<String> added = new ArrayList<>();
    for (Map.Entry<String, Map<String, String>> entry : next.elements.entrySet()) {
      String map = entry.getKey();
      if (!elements.containsKey(map)) {
        createSlots(map, made);
      }
      Map<String, String> before = elements.getOrDefault(map, Map.of());
      List<String> fresh = new ArrayList<>();
      entry
          .getValue()
          .forEach((key, value) -> {
            if (!value.equals(before.get(key))) {
              fresh.add(value.isEmpty() ? key : key + " : " + value);
            }
          });
      added.addAll(family.elements("add", map, fresh));
    }
    elements.forEach((map, before) -> {
      Map<String, String> after = next.elements.getOrDefault(map, Map.of());
      List<String> stale = new ArrayList<>();
      before.forEach((key, value) -> {
        if (!value.equals(after.get(key))) {
          stale.add(key);
        }
      });
      removed.addAll(family.elements("delete", map, stale));
    });
    List<String> commands = new ArrayList<>(made);
    changeTurns(next, commands);
    commands.addAll(removed);
    commands.addAll(added);
    return commands;
  }
}
