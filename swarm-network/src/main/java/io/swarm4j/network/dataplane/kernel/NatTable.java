package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.dataplane.kernel.KernelConfig.Overlay;
import io.swarm4j.network.dataplane.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.dataplane.kernel.KernelConfig.Target;
import io.swarm4j.network.dataplane.kernel.KernelConfig.VirtualService;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The content of our nftables table for one address family in one namespace: elements by set or
 * map.
 *
 * <p>There are three kinds of entries, each with a map of its own that tells how many slots the
 * entry has, and one map per number of slots that tells who has which slot:
 *
 * <pre>
 * kind       entry                      slots
 * vip        address                    address . slot                   : endpoint
 * published  protocol . port            protocol . port . slot           : endpoint . port
 * bound      address . protocol . port  address . protocol . port . slot : endpoint . port
 * </pre>
 *
 * <p>Ports have such maps for each protocol, too, as in {@code published2_udp}: nft ties the rule
 * that uses a map to the protocol of the ports in it.
 *
 * <p>The table keeps to what nftables 1.0.2 takes. That has {@code port} as a keyword, and no
 * {@code numgen} in a concatenation. So the slot is put into the priority of a connection's first
 * packet, where it is harmless. In the mark, it would match other programs' rules for policy
 * routing.
 *
 * <p>Which slot a new connection gets is a matter of turns; those that exist are known to
 * connection tracking and stay where they are, but see {@link StaleFlows}. A counter belongs to a
 * rule, so each entry that takes turns has a chain of its own. Published ports are of IPv4 alone.
 * Immutable.
 *
 * @param turns the rule that counts the turns of an entry, by the name of its chain
 */
record NatTable(
    Family family, Map<String, Map<String, String>> elements, Map<String, String> turns) {
  static final String NAME = "swarm4j";

  /** One in which no entry takes turns. */
  NatTable(Family family, Map<String, Map<String, String>> elements) {
    this(family, elements, Map.of());
  }

  /** An address family, by the words that nft has for it. */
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

    /** Our table, by its full name. */
    String table() {
      return word + " " + NAME;
    }

    /** The command that adds a set, map, chain or rule to our table. */
    String add(String what, String name, String content) {
      return ("add " + what + " " + table() + " " + name + " " + content).strip();
    }

    /** The commands that add a chain which filters packets at a hook. */
    List<String> addFilter(String name, String hook, int priority, List<String> rules) {
      return addChain("filter", name, hook, priority, rules);
    }

    /** The same for one that translates addresses. */
    List<String> addNat(String name, String hook, int priority, List<String> rules) {
      return addChain("nat", name, hook, priority, rules);
    }

    /** The same for one of any type. */
    List<String> addChain(String kind, String name, String hook, int priority, List<String> rules) {
      String chain =
          "{ type " + kind + " hook " + hook + " priority " + priority + "; policy accept; }";
      List<String> commands = new ArrayList<>(List.of(add("chain", name, chain)));
      rules.forEach(rule -> commands.add(add("rule", name, rule)));
      return commands;
    }

    /** The command that adds or deletes elements; none for none. */
    List<String> elements(String verb, String map, Collection<String> elements) {
      String list = "{ " + String.join(", ", elements) + " }";
      return elements.isEmpty()
          ? List.of()
          : List.of(verb + " element " + table() + " " + map + " " + list);
    }

    /** The commands that remove our table, whether it is there or not. */
    List<String> removal() {
      return List.of("add table " + table(), "delete table " + table());
    }
  }

  /** The addresses on overlays that are at this node; of IPv4 alone. */
  static final String HERE = "here";

  static final String SUBNETS = "subnets";

  /** The node's own addresses on overlays. */
  static final String GATEWAYS = "gateways";

  /** See {@link KernelConfig#called}. */
  static final String CALLED = "called";

  /** Translations of the operator and the engine have the priorities -100 and 100, and go first. */
  private static final int LATER = 10;

  /** Pairs of an overlay's bridge and itself: nft cannot compare the two interfaces of a packet. */
  private static final String WITHIN = "within";

  /**
   * Keeps overlays apart from each other and from machines that route to their subnets. Replies,
   * and what published ports lead to, come in.
   */
  private static final List<String> ISOLATION =
      List.of(
          "oifname != \"s4jb*\" accept",
          "iifname . oifname @" + WITHIN + " accept",
          "ct state established,related accept",
          "ct status dnat accept",
          "drop");

  /** The swarm's name servers keep their port on overlays, though a service publishes it. */
  private static final String NAMES =
      "ip daddr @" + GATEWAYS + " meta l4proto { tcp, udp } th dport 53 accept";

  private static final String LOOPBACK = "127.0.0.0/8";

  /**
   * The bridges route loopback addresses, for the host's own calls of published ports. Tasks must
   * not reach the host's programs by that way.
   */
  private static final List<String> NO_LOOPBACK =
      List.of(
          "iifname \"s4jb*\" ip daddr " + LOOPBACK + " drop",
          "iifname \"s4jb*\" ip saddr " + LOOPBACK + " drop");

  /** A published port led to a task: if elsewhere, its replies have to come back through here. */
  static final String FROM_MESH = "ct status dnat oifname \"s4jb*\"";

  /** A task talks to an external host, which does not know the way to an overlay. */
  private static final String LEAVES =
      " saddr @"
          + SUBNETS
          + " oifname != \"lo\" oifname != \"s4jb*\" "
          + Steering.NOT_FOREIGN
          + " fib saddr type != local masquerade";

  /**
   * Marks the maps of entries with weights, as in {@code vip100random}. Their slot is drawn: by
   * turns, an endpoint would get its whole share in a row.
   */
  private static final String RANDOM = "random";

  /** Virtual addresses without a backend. */
  private static final String UNSERVED = "unserved";

  /** A kind of entries: how it is keyed, and how a packet is translated by it. */
  enum Kind {
    VIP("vip"),
    PORT("published"),
    BOUND("bound");

    final String map;

    Kind(String map) {
      this.map = map;
    }

    /** What a packet is looked up by. */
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

  /** A host's table: published ports, overlays, and whose source address has to be replaced. */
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
    config.called().forEach(found::addCalled);
    return found.table();
  }

  /** A host's table of IPv6: the overlays that have such addresses; empty if none has. */
  static NatTable ofHostIpv6(KernelConfig config) {
    Elements found = new Elements(Family.V6);
    for (Overlay overlay : config.overlays()) {
      if (overlay.ipv6() != null) {
        found.addOverlay(overlay, overlay.ipv6(), overlay.ipv6().address());
      }
    }
    config.called().forEach(found::addCalled);
    return found.table();
  }

  /** A task's table: virtual addresses of the family. */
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

  /** Whether it has a virtual address, be it served or not. */
  boolean hasVirtual(String address) {
    return elements.getOrDefault(Kind.VIP.map, Map.of()).containsKey(address)
        || elements.getOrDefault(UNSERVED, Map.of()).containsKey(address);
  }

  /** Gives key and endpoint of each slot of a kind of entries. */
  void forEachSlot(Kind kind, BiConsumer<String, String> action) {
    elements.forEach(
        (map, slots) -> {
          if (kind.hasSlotsIn(map)) {
            slots.forEach(action);
          }
        });
  }

  /** A slot as nft lists a priority; from 1, because it lists 0 as {@code none}. */
  private static String priority(int slot) {
    return "0:" + Integer.toHexString(slot + 1);
  }

  private static String nextSlot(String choice) {
    return "meta priority set numgen " + choice + " offset 1 ";
  }

  /** Protocol and number of a port, as nft lists them. */
  static String key(PublishedPort port) {
    return protocol(port.protocol()) + " . " + port.port();
  }

  /** By number, as nft lists it. */
  private static String protocol(Protocol protocol) {
    return switch (protocol) {
      case TCP -> "6";
      case UDP -> "17";
      case SCTP -> "132";
    };
  }

  /** Collects elements by map. */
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
      byMap.computeIfAbsent(map, name -> new TreeMap<>()).put(key, value);
    }

    void addCalled(Target target) {
      if (Family.of(target.address()) == family) {
        put(CALLED, target.address() + " . " + target.port(), "");
      }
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

  /** The commands that make this table from nothing, or from whatever is there under its name. */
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
    commands.addAll(family.addFilter("isolate", "forward", 0, ISOLATION));
  }

  private void createPublished(List<String> commands) {
    createKind(Kind.PORT, commands);
    createKind(Kind.BOUND, commands);
    add("set", HERE, " { type ipv4_addr; }", commands);
    String bound = Kind.BOUND.key(family) + " vmap @" + Kind.BOUND.map;
    String port = Kind.PORT.key(family) + " vmap @" + Kind.PORT.map;
    String open = "ip daddr != " + LOOPBACK + " fib daddr type local " + port;
    String ofScope = "iifname \"s4jb*\" " + Steering.MARKED + " " + port; // see IsolationTable
    createHook(
        "prerouting",
        -100 + LATER,
        List.of(NAMES, "ip daddr != " + LOOPBACK + " " + bound, open, ofScope),
        commands);
    createHook(
        "output",
        -100 + LATER,
        List.of(NAMES, bound, open, "ip daddr 127.0.0.1 " + port),
        commands);
    commands.addAll(family.addFilter("loopback", "prerouting", -300, NO_LOOPBACK));
  }

  private void createHook(String hook, int priority, List<String> rules, List<String> commands) {
    commands.addAll(family.addNat(hook, hook, priority, rules));
  }

  /** Else a client would wait for a host to claim the address. */
  private void createRefusal(List<String> commands) {
    add("set", UNSERVED, " { type " + family.type + "; }", commands);
    String reject = family.word + " daddr @" + UNSERVED + " reject";
    commands.addAll(family.addFilter("refuse", "output", 0, List.of(reject)));
  }

  private void createKind(Kind kind, List<String> commands) {
    add("map", kind.map, " { type " + kind.keyType(family) + " : verdict; }", commands);
  }

  /** The map and the chain for one number of slots, if {@code map} is the name of such a one. */
  private void createSlots(String map, List<String> commands) {
    for (Kind kind : Kind.values()) {
      if (kind.hasSlotsIn(map)) {
        String[] rest = map.substring(kind.map.length()).split("_", -1);
        String protocol = rest.length > 1 ? "meta l4proto " + rest[1] + " " : "";
        String slot = ""; // set by the entry's own chain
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

  /** Makes a chain, or empties the one that is there. */
  private void emptyChain(String name, List<String> commands) {
    add("chain", name, "", commands);
    commands.add("flush chain " + family.table() + " " + name);
  }

  /**
   * A chain that is out of use stays, empty, for the next entry with its key: older kernels refuse
   * to delete it together with the element that leads to it.
   */
  private void changeTurns(NatTable next, List<String> commands) {
    next.turns.forEach(
        (chain, rule) -> {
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

  /** The commands that turn this table into another, in an order in which each can be done. */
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
          .forEach(
              (key, value) -> {
                if (!value.equals(before.get(key))) {
                  fresh.add(value.isEmpty() ? key : key + " : " + value);
                }
              });
      added.addAll(family.elements("add", map, fresh));
    }
    elements.forEach(
        (map, before) -> {
          Map<String, String> after = next.elements.getOrDefault(map, Map.of());
          List<String> stale = new ArrayList<>();
          before.forEach(
              (key, value) -> {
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
