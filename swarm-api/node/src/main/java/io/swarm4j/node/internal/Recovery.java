package io.swarm4j.node.internal;

import io.swarm4j.internal.host.Host;
import io.swarm4j.model.Authority;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.node.internal.config.NodeDirectory.Memory;
import io.swarm4j.node.internal.config.NodeSettings;
import io.swarm4j.node.internal.formation.FormationFile;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.SwarmAuthority;
import io.swarm4j.raft.RecoveryPlan;
import io.swarm4j.raft.internal.RaftLog;
import io.swarm4j.raft.internal.RaftRecovery;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.store.internal.seal.UnlockKey;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Performs offline operations on a node's data directory: writing and restoring a backup, and
 * forcing a new cluster after the quorum is lost. All methods block.
 */
public record Recovery(NodeSettings settings, @Nullable UnlockKey unlockKey) {

  private interface Work<T> {
    T on(NodeDirectory directory);
  }

  private <T> T open(Work<T> work) {
    try (NodeDirectory directory = NodeDirectory.open(settings.directory(), unlockKey)) {
      return work.on(directory);
    }
  }

  private KeyVault vault(NodeDirectory directory) {
    if (!Files.exists(directory.log())) {
      throw new NotFoundException(
          settings.directory()
              + " contains no manager state; specify the data directory of a manager");
    }
    return KeyVault.open(directory.log(), directory.unlockKey());
  }

  public RecoveryPlan plan() {
    return open(directory -> RaftRecovery.plan(directory.log(), vault(directory)));
  }

  public void forceNewCluster(RecoveryPlan plan) {
    open(directory -> {
      KeyVault keys = vault(directory);
      directory.beginRecovery(RaftLog.groupIn(directory.log()).orElse(plan.group()).toString());
      var _ = RaftRecovery.forceNewGroup(plan, keys, settings.time());
      directory.update(memory -> memory.withRaft(memory.raft(), java.util.Map.of()));
      return directory;
    });
  }

  public String backup(Path file) {
    RecoveryPlan plan = plan();
    return Backups.write(plan.state(), plan.givenUp().isEmpty(), settings.time().now(), file);
  }

  /**
   * Restores a backup into the empty data directory, which then belongs to a new manager with a new
   * node id.
   *
   * @param check receives the id of the backup's swarm before anything is written, and may throw
   */
  public void restore(Path file, String key, Consumer<ClusterId> check) {
    View state = RaftRecovery.readBackup(file, UnlockKey.parse(key));
    Cluster cluster = state.cluster();
    Authority authority = cluster.authority();
    if (state.revision() == 0) {
      throw new ConflictException(
          file
              + " is an empty backup, which a manager before version 0.7.0 could write when it had"
              + " restarted without a majority; use another backup, or back up the data directory of"
              + " a stopped manager");
    }
    if (authority == null) {
      throw new ConflictException(
          file
              + " is a backup of an embedded swarm, which cannot be restored on a node process;"
              + " specify a backup that a node process has written");
    }
    NodeIdentity identity =
        new NodeIdentity(new Ids(Chance.secure()).node(), NodeRole.MANAGER, cluster.id());
    KeyPair pair = CertificateAuthority.newKey();
    byte[] request = CertificateAuthority.request(pair);
    var chain =
        SwarmAuthority.isExternal(authority)
            ? SwarmAuthority.ask(
                settings.externalAuthority(), request, identity, cluster.spec().certificateExpiry())
            : SwarmAuthority.signer(authority, settings.time())
                .issue(request, identity, cluster.spec().certificateExpiry());
    open(directory -> {
      if (directory.hasPartialRestore()) {
        directory.retire();
      }
      if (directory.savedMembership() != null) {
        throw new ConflictException(
            settings.directory()
                + " already contains the state of a node; restore into an empty directory, or"
                + " start the node without a restore to continue with its state");
      }
      check.accept(cluster.id());
      directory.saveRehearsal(Rehearsal.isOf(settings));
      directory.beginRecovery("");
      RaftRecovery.restore(state, directory.log(), identity.node().toString(), settings.time());
      directory.save(
          new NodeCredentials(pair.getPrivate(), chain, SwarmAuthority.trust(authority)));
      directory.save(new Memory(settings.hostname(), "", List.of()));
      return directory;
    });
  }

  /**
   * Deletes what {@link #restore} has written, after the restored node has refused to start. Does
   * nothing if the node has taken over the swarm, because it may then have stored further writes.
   */
  public void undoRestore() {
    open(directory -> {
      if (awaitsTakeOver(directory)) {
        new FormationFile(settings.directory()).delete();
        directory.clear();
      }
      return directory;
    });
  }

  /**
   * Checks whether a recovery has created its new Raft group, but has not finished {@link
   * #takeOver}.
   */
  public static boolean awaitsTakeOver(NodeDirectory directory) {
    String former = directory.unfinishedRecovery();
    if (former == null || directory.savedMembership() == null) {
      return false;
    }
    if (RaftLog.groupIn(directory.log())
        .filter(group -> !group.toString().equals(former))
        .isPresent()) {
      return true;
    }
    directory.endRecovery(); // The recovery has stopped before it changed anything.
    return false;
  }

  /**
   * Waits until the recovered manager is the leader, and then makes it the only manager in the
   * state. The other managers are deleted, so that they cannot return with their old certificates.
   */
  public static void takeOver(ManagerPart part, Host host, NodeSettings settings) {
    host.join(part.leads());
    NodeId self = part.id();
    host.join(
        host.state()
            .submit(
                host.context(),
                tx -> {
                  others(tx, node -> node.role() == NodeRole.MANAGER && !node.id().equals(self))
                      .forEach(node -> tx.delete(node.id()));
                  if (tx.node(self) == null) {
                    tx.put(Bootstrap.firstNode(self, settings, "", part.ownAddresses()));
                  }
                  return self;
                }));
  }

  private static List<Node> others(State state, Predicate<Node> which) {
    return state.nodes().stream().filter(which).toList();
  }
}
