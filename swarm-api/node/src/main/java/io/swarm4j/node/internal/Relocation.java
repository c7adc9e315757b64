package io.swarm4j.node.internal;

import io.swarm4j.node.internal.NodeDirectory.Memory;
import io.swarm4j.node.internal.rpc.HostPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings the addresses that a member remembers up to date with its settings and its host. */
public final class Relocation {
  private static final Logger LOG = LoggerFactory.getLogger(Relocation.class);

  private Relocation() {}

  /**
   * The addresses with which a member starts; they are saved.
   *
   * @param configured what its builder was told
   * @param managers where it was told to look for managers
   */
  public static NodeAddresses atStart(
      NodeDirectory directory, NodeAddresses configured, List<String> managers) {
    Memory memory = Objects.requireNonNull(directory.memory());
    AddressSelection stored = directory.places();
    AddressSelection before = stored == null ? AddressSelection.of(configured) : stored;
    if (!memory.raft().isEmpty()) {
      before = before.foundAt(HostPort.parse(memory.raft()).host());
    }
    List<String> peers = new ArrayList<>(managers);
    peers.addAll(memory.managers());
    AddressSelection now = before.reconfigured(configured).settle(peers);
    int port = before.named().listener().port();
    if (port != 0 && port != now.inUse().listener().port()) {
      directory.update(known -> known.withRaft("", known.peers())); // the log takes the next port
    }
    String advertised = before.inUse().advertisedHost();
    if (advertised != null && !advertised.equals(now.inUse().advertisedHost())) {
      LOG.info("this node moves from {} to {}", advertised, now.inUse().advertisedHost());
    }
    if (!now.equals(stored)) {
      directory.save(now);
    }
    return now.inUse();
  }
}
