package io.swarm4j.engine.internal;

import io.swarm4j.Swarm;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.internal.services.Guests;
import io.swarm4j.model.Check;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.EntryOptions;
import io.swarm4j.node.NewSecrets;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.internal.NodeInternals;
import io.swarm4j.time.Time;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adapts a {@link SwarmNode}, which runs as its own process, to the Engine API. */
public record NodeBackend(SwarmNode node) implements NodeSeat {

  @Override
  public String hostname() {
    return node.hostname();
  }

  @Override
  public Time time() {
    return node.time();
  }

  @Override
  public Standing standing() {
    return node.isMember()
        ? Standing.ACTIVE
        : node.isLocked() ? Standing.LOCKED : Standing.INACTIVE;
  }

  /**
   * Returns the swarm, or null if the node is not a member or is a worker, which has no copy of the
   * swarm's state.
   */
  @Override
  public @Nullable Swarm swarm() {
    try {
      return node.isMember() ? node.swarm() : null;
    } catch (UnavailableException worker) {
      return null;
    }
  }

  @Override
  public @Nullable Swarm local() {
    return node.isMember() ? node.local() : null;
  }

  @Override
  public boolean isLeaderless() {
    Swarm whole = swarm();
    return whole != null && !whole.equals(local());
  }

  @Override
  public List<String> managers() {
    return node.managers();
  }

  @Override
  public @Nullable Node self() {
    Swarm present = local();
    return present == null ? null : present.view().node(node.id());
  }

  @Override
  public String nodeId() {
    return node.identity().map(identity -> identity.node().toString()).orElse("");
  }

  @Override
  public boolean isManager() {
    return node.identity().map(identity -> identity.role() == NodeRole.MANAGER).orElse(false);
  }

  @Override
  public List<String> troubles() {
    return node.troubles();
  }

  @Override
  public Guests.Place attach(Guests.Guest guest) {
    return NodeInternals.attach(node, guest);
  }

  @Override
  public void identify(Guests.Identity identity) {
    NodeInternals.identify(node, identity);
  }

  @Override
  public void detach(ServiceId guest) {
    NodeInternals.detach(node, guest);
  }

  @Override
  public String backup(Path file) {
    return node.backup(file);
  }

  @Override
  public String failure() {
    return node.failure().orElse("");
  }

  @Override
  public List<Network> networks() {
    Swarm whole = swarm();
    if (whole == null) {
      return node.networks();
    }
    return isLeaderless() ? whole.knownView().networks() : NodeSeat.super.networks();
  }

  @Override
  public ClusterSpec initialSettings() {
    return node.initialSettings();
  }

  @Override
  public String init(EntryOptions options, ClusterSpec settings) {
    return standing() == Standing.INACTIVE
        ? node.init(options, settings).node().toString()
        : NodeSeat.super.init(options, settings);
  }

  @Override
  public void join(String token, List<String> managers, EntryOptions options) {
    if (standing() != Standing.INACTIVE) {
      NodeSeat.super.join(token, managers, options);
    }
    Check.of("JoinRequest")
        .that(!managers.isEmpty(), "RemoteAddrs", managers, "the address of at least one manager")
        .orThrow();
    node.join(token, managers, null, options);
  }

  @Override
  public void update(long version, ClusterSpec settings, NewSecrets secrets) {
    node.update(version, settings, secrets);
  }

  @Override
  public void leave(boolean force) {
    node.leave(force);
  }

  @Override
  public String joinToken(NodeRole role) {
    return isManager() ? node.joinToken(role) : "";
  }

  @Override
  public String unlockKey() {
    return node.unlockKey().orElse("");
  }

  @Override
  public void unlock(String key) {
    node.unlock(key);
  }
}
