package io.swarm4j.docker.internal.kernel;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.Underlay;
import io.swarm4j.network.internal.kernel.KernelPlane;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that overlay traffic can pass between this node and the other nodes. The probes are UDP
 * datagrams that use the same addresses and port as overlay packets, so they pass the same
 * firewalls. This class is thread-safe.
 *
 * <p>A {@linkplain #check check} requests an answer from each node. In addition, the nodes send
 * each other periodic greetings, so that a check can determine which direction is blocked.
 */
final class DataPathProbes {
  private static final Logger LOG = LoggerFactory.getLogger(DataPathProbes.class);

  static final Duration GREETING_PERIOD = Duration.ofSeconds(2);

  /**
   * How long a connectivity check waits for answers from the other nodes. The check also uses the
   * probes that nodes send every {@link #GREETING_PERIOD}. The wait covers more than two such
   * periods, so that one lost probe does not cause a wrong diagnosis.
   */
  static final Duration CHECK_LIMIT = Duration.ofSeconds(5);

  /**
   * How long the node waits for proof that NAT forwards its advertised address. This applies only
   * if that address is not one of the host's own. If no packet for the address arrives in this
   * time, the node reports that it is not forwarded.
   */
  static final Duration SILENCE_LIMIT = Duration.ofSeconds(10);

  /**
   * The size of a probe in bytes. A probe consists of a header, a message type, and the node ids of
   * the sender and the receiver.
   */
  static final int BYTES = KernelPlane.probeHeader().length + 1 + 4 * Long.BYTES;

  private static final Duration REPEAT = Duration.ofMillis(250);

  /**
   * How long probes of the full packet size may remain unanswered before the MTU of the path to a
   * node is considered too small.
   */
  private static final Duration FULL_SIZE_LIMIT = Duration.ofSeconds(2);

  /**
   * The packet sizes to try, in bytes, if full-size probes do not reach a node. The first size that
   * works is included in the diagnosis.
   */
  private static final List<Integer> SMALLER_SIZES = List.of(1500, 1450, 1400, 1280);

  private static final int IP_AND_UDP_HEADERS = 28;
  private static final String MTU_OPTION = "com.docker.network.driver.mtu";

  private static final int GREETED_AT_ONCE = 16;
  private static final byte GREETING = 0;
  private static final byte REQUEST = 1;
  private static final byte ANSWER = 2;

  /**
   * This node's endpoint for the UDP probes that test connectivity to other nodes. It provides the
   * node's addresses and sends the datagrams.
   */
  interface End {
    /** Returns the address to which other nodes send overlay traffic for this node. */
    Ip advertised();

    /**
     * Returns the IP address that is configured on this host. If the host is behind NAT, this
     * differs from the address to which other nodes send their traffic.
     */
    Ip local();

    /** Sends a datagram without blocking. The datagram may be lost. */
    void send(InetSocketAddress to, byte[] datagram);
  }

  private record Peer(NodeId id, String name, Ip address) {}

  private final NodeId self;
  private final Supplier<View> states;
  private final End end;
  private final Loop loop;
  private final Map<NodeId, Instant> lastReceived = new HashMap<>();
  private final Map<NodeId, Instant> answered = new HashMap<>();
  private View listed = View.EMPTY;
  private List<Peer> ready = List.of();
  private int greeted;
  private @Nullable Ip confirmed;
  private @Nullable Instant silentSince;
  private volatile String trouble = "";

  DataPathProbes(NodeId self, Supplier<View> states, End end, Loop loop) {
    this.self = self;
    this.states = states;
    this.end = end;
    this.loop = loop;
    loop.schedule(GREETING_PERIOD, this::greet);
  }

  /**
   * Returns a message for the node's status if packets to its advertised address do not seem to
   * arrive, or an empty string otherwise.
   */
  String trouble() {
    return trouble;
  }

  /**
   * Returns the other nodes that are ready and have an address for overlay traffic. The list is
   * sorted by id, but starts after this node's id and wraps around. Each node thus sends its
   * periodic probes in a different order, which spreads them evenly.
   */
  private List<Peer> peers() {
    View view = states.get();
    if (view != listed) {
      listed = view;
      ready = peers(view);
    }
    return ready;
  }

  private List<Peer> peers(View view) {
    List<Peer> peers = new ArrayList<>();
    for (Node node : view.nodes()) {
      Peer peer = peer(node);
      if (peer != null
          && !node.id().equals(self)
          && node.status().state() == Node.NodeState.READY) {
        peers.add(peer);
      }
    }
    peers.sort(
        Comparator.comparing((Peer each) -> each.id().compareTo(self) < 0).thenComparing(Peer::id));
    return peers;
  }

  private static @Nullable Peer peer(@Nullable Node node) {
    if (node == null || node.description().dataPathAddress().isEmpty()) {
      return null;
    }
    try {
      return new Peer(node.id(), node.hostname(), Ip.parse(node.description().dataPathAddress()));
    } catch (InvalidSpecException malformed) {
      return null;
    }
  }

  private synchronized void greet() {
    loop.schedule(GREETING_PERIOD, this::greet);
    List<Peer> peers = peers();
    for (int i = 0; i < Math.min(GREETED_AT_ONCE, peers.size()); i++) {
      greeted = (greeted + 1) % peers.size();
      send(peers.get(greeted), GREETING);
    }
    lastReceived.keySet().removeIf(id -> states.get().node(id) == null);
    answered.keySet().retainAll(lastReceived.keySet());
    if (peers.isEmpty() || !isInDoubt()) {
      silentSince = null;
      trouble = "";
    } else if (silentSince == null) {
      silentSince = loop.now();
    } else if (trouble.isEmpty() && !loop.now().isBefore(silentSince.plus(SILENCE_LIMIT))) {
      trouble = untranslated().toString();
      LOG.warn(trouble);
    }
  }

  private boolean isInDoubt() {
    return !end.advertised().equals(end.local()) && !end.advertised().equals(confirmed);
  }

  private void send(Peer peer, byte kind) {
    send(peer, kind, BYTES);
  }

  private void send(Peer peer, byte kind, int bytes) {
    ByteBuffer datagram =
        ByteBuffer.allocate(Math.max(BYTES, bytes)).put(KernelPlane.probeHeader()).put(kind);
    datagram.putLong(self.hi()).putLong(self.lo()).putLong(peer.id().hi()).putLong(peer.id().lo());
    end.send(new InetSocketAddress(peer.address().toInetAddress(), port()), datagram.array());
  }

  private int port() {
    return states.get().cluster().spec().effectiveDataPathPort();
  }

  /**
   * Handles a received probe. An answer is always sent to the address that the swarm's state
   * records for the sender, and never to the datagram's source address.
   */
  synchronized void receive(ByteBuffer datagram) {
    if (datagram.remaining() < BYTES) {
      return;
    }
    byte kind = datagram.position(datagram.position() + KernelPlane.probeHeader().length).get();
    NodeId from = new NodeId(datagram.getLong(), datagram.getLong());
    NodeId to = new NodeId(datagram.getLong(), datagram.getLong());
    Peer sender = to.equals(self) ? peer(states.get().node(from)) : null;
    if (sender == null) {
      return;
    }
    lastReceived.put(from, loop.now());
    confirmed = end.advertised();
    if (kind == REQUEST) {
      send(sender, ANSWER);
    } else if (kind == ANSWER) {
      answered.put(from, loop.now());
    }
  }

  /**
   * Probes all other ready nodes, and completes with a finding for each node that does not answer.
   * If this node's own advertised address seems unreachable, the result is a single finding about
   * that address.
   */
  synchronized CompletionStage<List<Difference>> check() {
    List<Peer> peers = peers();
    Peer own = peer(states.get().node(self));
    boolean alone = states.get().nodes().size() == 1;
    CompletableFuture<List<Difference>> found = new CompletableFuture<>();
    ask(alone && own != null && isInDoubt() ? List.of(own) : peers, loop.now(), found);
    return found;
  }

  private synchronized void ask(
      List<Peer> peers, Instant began, CompletableFuture<List<Difference>> found) {
    List<Peer> silent = peers.stream().filter(peer -> !since(answered, peer, began)).toList();
    if (silent.isEmpty()) {
      found.complete(List.of());
    } else if (loop.now().isBefore(began.plus(CHECK_LIMIT))) {
      silent.forEach(peer -> send(peer, REQUEST));
      loop.schedule(REPEAT, () -> ask(silent, began, found));
    } else if (isInDoubt()) {
      found.complete(List.of(untranslated()));
    } else {
      // When deciding whether a peer's packets reach this node, ignores those received at the very
      // start of the check. They may have been sent before the check began.
      Instant settled = began.plus(REPEAT);
      found.complete(
          silent.stream().map(peer -> blocked(peer, since(lastReceived, peer, settled))).toList());
    }
  }

  /**
   * Checks that the network path to each other node can carry the largest packets that the overlay
   * networks send.
   *
   * <p>The check sends probe requests that are padded to that size, which nodes of all versions
   * answer. No unpadded requests are sent during the check, so each answer proves that a padded
   * request has arrived.
   *
   * @param interfaceMtu the MTU of the host's network interface that leads to the other nodes
   */
  synchronized CompletionStage<List<Difference>> checkPacketSize(int interfaceMtu) {
    int needed =
        states.get().networks().stream()
            .filter(network -> network.spec().driver().equals("overlay"))
            .mapToInt(network -> largestPacket(network, interfaceMtu))
            .max()
            .orElse(0);
    SizeCheck check = new SizeCheck(needed);
    check.ask(needed == 0 ? List.of() : peers(), needed, loop.now());
    return check.result;
  }

  private static int largestPacket(Network network, int interfaceMtu) {
    String option = network.spec().options().getOrDefault(MTU_OPTION, "");
    return option.matches("[1-9]\\d{2,4}")
        ? Math.min(Integer.parseInt(option), interfaceMtu)
        : interfaceMtu;
  }

  /**
   * One run of the packet size check. It sends probes of decreasing size to the nodes that have not
   * answered yet.
   */
  private final class SizeCheck {
    private final int needed;
    private final List<Difference> found = new ArrayList<>();
    private final CompletableFuture<List<Difference>> result = new CompletableFuture<>();

    SizeCheck(int needed) {
      this.needed = needed;
    }

    void ask(List<Peer> peers, int size, Instant began) {
      synchronized (DataPathProbes.this) {
        List<Peer> silent = new ArrayList<>();
        for (Peer peer : peers) {
          if (!since(answered, peer, began)) {
            silent.add(peer);
          } else if (size < needed) {
            found.add(narrow(peer, "packets of " + size + " bytes arrive", Integer.toString(size)));
          }
        }
        Duration limit = size == needed ? FULL_SIZE_LIMIT : REPEAT.multipliedBy(2);
        Optional<Integer> smaller = SMALLER_SIZES.stream().filter(each -> each < size).findFirst();
        if (!silent.isEmpty() && loop.now().isBefore(began.plus(limit))) {
          silent.forEach(peer ->
              send(
                  peer, REQUEST, size - IP_AND_UDP_HEADERS - Underlay.extraHeader(peer.address())));
          loop.schedule(REPEAT, () -> ask(silent, size, began));
        } else if (!silent.isEmpty() && smaller.isPresent()) {
          ask(silent, smaller.get(), loop.now());
        } else {
          silent.forEach(
              peer -> found.add(narrow(peer, "small packets arrive", "the MTU of the path")));
          result.complete(found);
        }
      }
    }

    private Difference narrow(Peer peer, String arriving, String mtu) {
      return new Difference(
          "data path to node " + peer.name() + " at " + peer.address(),
          "an MTU of " + needed,
          arriving + ", but those of " + needed + " bytes are lost, so large answers hang",
          "set the MTU of the nodes' interfaces to "
              + mtu
              + " and restart the nodes, or create all overlay networks with the option "
              + MTU_OPTION
              + " set to "
              + mtu);
    }
  }

  private static boolean since(Map<NodeId, Instant> last, Peer peer, Instant began) {
    return !last.getOrDefault(peer.id(), Instant.MIN).isBefore(began);
  }

  private Difference blocked(Peer peer, boolean arrives) {
    String here = name() + " at " + end.advertised();
    String there = peer.name() + " at " + peer.address();
    String open = "open UDP port " + port() + " from ";
    return arrives
        ? new Difference(
            "data path to node " + there,
            "open",
            "this node receives packets from that node, but its own packets do not arrive there",
            open + here + " to " + there + ", and check that this address leads to " + peer.name())
        : new Difference(
            "data path to node " + there,
            "open",
            "this node receives no packets from that node",
            open + there + " to " + here + ", and in the opposite direction");
  }

  private Difference untranslated() {
    return new Difference(
        "address " + end.advertised() + " of node " + name(),
        "an address of the node's host, or one that NAT forwards to the host",
        "the node's host does not have this address, and no packet sent to it has arrived",
        "set advertise or data-path-addr to an address of the host, such as "
            + end.local()
            + ", and restart the node; or set up NAT from the advertised address to the host and"
            + " open UDP port "
            + port());
  }

  private String name() {
    Node own = states.get().node(self);
    return own == null ? self.toString() : own.hostname();
  }
}
