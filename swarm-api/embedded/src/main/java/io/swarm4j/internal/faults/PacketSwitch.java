package io.swarm4j.internal.faults;

import io.swarm4j.internal.faults.LocalTasks.LocalTask;
import io.swarm4j.internal.faults.PacketLine.End;
import io.swarm4j.internal.runtime.PacketFaults;
import io.swarm4j.internal.runtime.PacketFaults.Connection;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.TaskId;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Diverts the packets between those containers that a network fault concerns, and passes each
 * packet to the {@link PacketLine} of its sender and receiver. The packets between a container and
 * the application are diverted in both directions inside the container. The application is
 * recognized by the addresses of this machine, of the engine's host and of {@code
 * host.docker.internal}.
 *
 * <p>This class is thread-safe. A lock orders the changes of the diversions, which block the
 * caller. The lines are accessed only on the relay loop.
 */
final class PacketSwitch implements PacketFaults {
  private static final Logger LOG = LoggerFactory.getLogger(PacketSwitch.class);

  /** How often the open connections are challenged before a reset counts as failed. */
  private static final int MAX_RESET_ROUNDS = 5000;

  private final RelayLoop loop;
  private final Rules rules;
  private final LocalTasks tasks;
  private final Map<Namespace, End> ends = new ConcurrentHashMap<>();
  private final Map<Ip, End> byAddress = new ConcurrentHashMap<>();
  private final Map<Namespace, Map<Ip, Ip>> diverted = new HashMap<>();
  private final Map<Namespace, Set<Ip>> divertedOutside = new HashMap<>();

  /** The reason why the application's packets cannot be diverted in a namespace. */
  private final Map<Namespace, String> refusals = new HashMap<>();

  private final Map<List<End>, PacketLine> lines = new HashMap<>();

  PacketSwitch(RelayLoop loop, Rules rules, LocalTasks tasks) {
    this.loop = loop;
    this.rules = rules;
    this.tasks = tasks;
  }

  @Override
  public synchronized void attach(TaskId id, Namespace namespace) {
    LocalTask task = tasks.get(id);
    if (task != null) {
      End end = new End(task.peer(), namespace);
      closeLines(ends.put(namespace, end));
      namespace.addresses().values().forEach(address -> byAddress.put(address, end));
      tasks.hasAddressesOnEngine(task, namespace.addresses().values());
      enforce();
    }
  }

  @Override
  public synchronized void share(TaskId id, Namespace namespace) {
    End owner = ends.get(namespace);
    LocalTask task = tasks.get(id);
    if (owner != null && task != null) {
      tasks.sharesNetwork(task, owner.peer());
      enforce();
    }
  }

  @Override
  public synchronized void detach(Namespace namespace) {
    End former = ends.remove(namespace);
    byAddress.values().removeIf(end -> end.equals(former));
    diverted.remove(namespace);
    divertedOutside.remove(namespace);
    refusals.remove(namespace);
    tasks.releaseAddressesOnEngine(
        namespace.addresses().values().stream()
            .filter(address -> !byAddress.containsKey(address))
            .toList());
    closeLines(former);
    ends.values().forEach(this::divert);
  }

  /** Drops the packets that are still on their way from or to a task that has ended. */
  private void closeLines(@Nullable End ended) {
    if (ended != null) {
      loop.execute(() -> {
        for (List<End> pair : List.copyOf(lines.keySet())) {
          if (pair.contains(ended)) {
            Objects.requireNonNull(lines.remove(pair)).close();
          }
        }
      });
    }
  }

  /**
   * Applies the current rules to all containers, and blocks until they are in force.
   *
   * @throws ConflictException if a rule cannot be applied
   */
  synchronized void enforce() {
    ends.values().forEach(this::divert);
    Set<Ip> ofMachine =
        ends.values().stream().anyMatch(this::isCutFromApplication)
            ? addressesOfMachine()
            : Set.of();
    ends.values().forEach(end -> divertOutside(end, ofMachine));
    ends.values().forEach(this::resetConnections);
  }

  private boolean isCutFromApplication(End end) {
    return rules.concern(end.peer(), end.application().peer());
  }

  private static Set<Ip> addressesOfMachine() {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
          .map(Ip::of)
          .collect(Collectors.toSet());
    } catch (SocketException unknown) {
      throw new ConflictException(
          "a network fault cannot be applied, because the addresses of this machine cannot be read: "
              + unknown.getMessage());
    }
  }

  private Set<Ip> addressesOfApplication(End end, Set<Ip> ofMachine) throws IOException {
    Set<Ip> addresses = new HashSet<>(ofMachine);
    addresses.addAll(end.namespace().hostAddresses());
    addresses.removeAll(byAddress.keySet());
    return addresses;
  }

  private void divertOutside(End end, Set<Ip> ofMachine) {
    Namespace namespace = end.namespace();
    try {
      Set<Ip> wanted =
          isCutFromApplication(end) ? addressesOfApplication(end, ofMachine) : Set.of();
      if (!wanted.equals(divertedOutside.getOrDefault(namespace, Set.of()))) {
        namespace.divertOutside(wanted, packet -> loop.execute(() -> forward(namespace, packet)));
        divertedOutside.put(namespace, wanted);
        refusals.remove(namespace);
      }
    } catch (IOException failure) {
      // The fault still covers the published ports, which are all that most tests use.
      refusals.put(namespace, String.valueOf(failure.getMessage()));
    }
  }

  /** Returns the containers whose addresses the application could connect to. */
  List<Peer> containers() {
    return ends.values().stream().map(End::peer).toList();
  }

  /** Returns why the application's packets are not diverted, for each container that has failed. */
  synchronized Map<Peer, String> refusals() {
    Map<Peer, String> found = new HashMap<>();
    refusals.forEach(
        (namespace, why) -> found.put(Objects.requireNonNull(ends.get(namespace)).peer(), why));
    return found;
  }

  /** Checks whether the application has an open connection to an address of a container. */
  synchronized boolean hasDirectConnection(Peer container) {
    for (End end : ends.values()) {
      if (end.peer().equals(container)) {
        try {
          Set<Ip> application = addressesOfApplication(end, addressesOfMachine());
          if (end.namespace().connections().stream()
              .anyMatch(open -> application.contains(Ip.of(open.remote().getAddress())))) {
            return true;
          }
        } catch (IOException failure) {
          LOG.debug("the connections of task {} could not be read", container.slot(), failure);
        }
      }
    }
    return false;
  }

  private void divert(End end) {
    Map<Ip, Ip> wanted = new HashMap<>();
    for (End other : ends.values()) {
      if (!other.equals(end) && rules.concern(end.peer(), other.peer())) {
        Map<String, Ip> common = new HashMap<>(end.namespace().addresses());
        common.keySet().retainAll(other.namespace().addresses().keySet());
        common.forEach(
            (network, own) -> wanted.put(other.namespace().addresses().get(network), own));
      }
    }
    Namespace namespace = end.namespace();
    Map<Ip, Ip> present = diverted.getOrDefault(namespace, Map.of());
    if (wanted.equals(present)) {
      return;
    }
    try {
      namespace.divert(wanted, packet -> loop.execute(() -> forward(namespace, packet)));
      diverted.put(namespace, wanted);
    } catch (IOException failure) {
      if (!present.keySet().containsAll(wanted.keySet())) {
        throw cannotApply(end, String.valueOf(failure.getMessage()));
      }
      // A diversion that remains does no harm, because its packets pass unchanged.
      LOG.debug("the diversions of task {} could not be removed", end.peer().slot(), failure);
    }
  }

  private void forward(Namespace sender, byte[] bytes) {
    Packet packet = new Packet(bytes);
    End own = ends.get(sender);
    if (own == null || !packet.isIpv4()) {
      return;
    }
    End to = byAddress.getOrDefault(packet.destination(), own.application());
    // A packet for the namespace that has diverted it comes from outside the engine.
    End from = to.equals(own) ? own.application() : own;
    lines.computeIfAbsent(List.of(from, to), _ -> newLine(from, to)).offer(packet);
  }

  private PacketLine newLine(End from, End to) {
    PacketLine line = new PacketLine(loop, rules, from, to);
    loop.add(line);
    return line;
  }

  /**
   * Resets the open connections that a rule resets. An idle connection would not notice the rule.
   */
  private void resetConnections(End end) {
    if (!rules.mayReset()
        || (diverted.getOrDefault(end.namespace(), Map.of()).isEmpty()
            && divertedOutside.getOrDefault(end.namespace(), Set.of()).isEmpty())) {
      return;
    }
    try {
      for (int round = 0; round < MAX_RESET_ROUNDS; round++) {
        List<Connection> open =
            end.namespace().connections().stream()
                .filter(connection -> isReset(end, connection.remote()))
                .toList();
        if (open.isEmpty()) {
          return;
        }
        open.forEach(connection -> end.namespace().deliver(Packet.challenge(connection)));
      }
    } catch (IOException failure) {
      throw cannotApply(end, String.valueOf(failure.getMessage()));
    }
    throw cannotApply(end, "its open connections cannot be reset");
  }

  private boolean isReset(End end, InetSocketAddress remote) {
    Ip address = Ip.of(remote.getAddress());
    End other =
        divertedOutside.getOrDefault(end.namespace(), Set.of()).contains(address)
            ? end.application()
            : byAddress.get(address);
    return other != null && !other.equals(end) && rules.resets(end.peer(), other.peer());
  }

  private static ConflictException cannotApply(End end, String reason) {
    return new ConflictException(
        "a network fault cannot be applied to task " + end.peer().slot() + ": " + reason);
  }
}
