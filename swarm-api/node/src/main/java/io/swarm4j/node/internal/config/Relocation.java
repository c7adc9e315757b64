package io.swarm4j.node.internal.config;

import io.swarm4j.node.internal.config.NodeDirectory.Memory;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the saved addresses of a restarting node from its current settings and the current
 * addresses of its host.
 */
public final class Relocation {
  private static final Logger LOG = LoggerFactory.getLogger(Relocation.class);

  private Relocation() {}

  /**
   * Chooses, saves and returns the addresses with which a member of a swarm restarts.
   *
   * @param configured the addresses that are set on the node's builder
   * @param managers the manager addresses that are set on the node's builder
   */
  public static NodeAddresses atStart(
      NodeDirectory directory, NodeAddresses configured, List<String> managers) {
    Memory memory = Objects.requireNonNull(directory.savedMembership());
    AddressSelection stored = directory.addressSelection();
    AddressSelection before = stored == null ? AddressSelection.of(configured) : stored;
    if (!memory.raft().isEmpty()) {
      before = before.foundAt(HostPort.parse(memory.raft()).host());
    }
    List<String> peers = new ArrayList<>(managers);
    peers.addAll(memory.managers());
    AddressSelection now = before.reconfigured(configured).settle(peers);
    int port = before.named().listener().port();
    if (port != 0 && port != now.inUse().listener().port()) {
      // The listen port has changed, so discard the saved Raft address. Raft then uses its default
      // port, which is the new listen port plus one.
      directory.update(known -> known.withRaft("", known.peers()));
    }
    String advertised = before.inUse().advertisedHost();
    if (advertised != null && !advertised.equals(now.inUse().advertisedHost())) {
      LOG.info(
          "the advertised address of this node changes from {} to {}",
          advertised,
          now.inUse().advertisedHost());
    }
    if (!now.equals(stored)) {
      directory.save(now);
    }
    return now.inUse();
  }
}
