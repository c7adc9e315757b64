package io.swarm4j.volume.internal;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.agent.internal.CopyFacts.Doubt;
import io.swarm4j.agent.internal.VolumeManifest;
import io.swarm4j.agent.internal.VolumeManifest.Entry;
import io.swarm4j.agent.internal.VolumeReport;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.model.Volume.Claim;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.Encoded;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.store.internal.LostRevisions.Gap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the records of volumes that a restore has lost, from the manifests that nodes remember.
 *
 * <p>A manifest counts only if its revision is among the {@link LostRevisions}. A slot claims one
 * copy at a time, so the latest manifest with the claim has the current copy. If a task has written
 * to another copy without that knowledge, the copies have diverged. A former home that has lost a
 * claim shows that its copy is outdated, even if the new home never returns.
 *
 * <p>This class is confined to the leader's loop. It changes only records, and stops no task.
 */
public final class VolumeRecovery {
  private final Set<NodeId> awaited = new LinkedHashSet<>();

  /** The nodes that are down according to the restored state, although they may have returned. */
  private final Set<NodeId> formerlyDown = new LinkedHashSet<>();

  private boolean recovering;

  /**
   * Begins a term of leadership, and returns the awaited nodes that are already down. The leader
   * has no timeout for such a node, so the caller must {@linkplain #giveUp end} the wait.
   */
  public List<NodeId> begin(State state) {
    awaited.clear();
    formerlyDown.clear();
    recovering = LostRevisions.of(state).awaitsNodes();
    if (recovering) {
      for (Node node : state.nodes()) {
        (node.status().state() == Node.NodeState.DOWN ? formerlyDown : awaited).add(node.id());
      }
    }
    return List.copyOf(formerlyDown);
  }

  /** Stops waiting for a node that was down at the start of the term, and has not registered. */
  public void giveUp(Transaction tx, NodeId node) {
    formerlyDown.remove(node);
    finishIfComplete(tx);
  }

  /** Lets tasks that require their data start, once each node has registered or timed out. */
  public void finishIfComplete(Transaction tx) {
    if (recovering
        && formerlyDown.stream().allMatch(node -> tx.node(node) == null)
        && awaited.stream()
            .map(tx::node)
            .allMatch(node -> node == null || node.status().state() == Node.NodeState.DOWN)) {
      recovering = false;
      LostRevisions.stopAwaitingNodes(tx);
    }
  }

  /**
   * Takes over what a registering node remembers.
   *
   * @param ledger the node's encoded {@link VolumeReport}, or null
   * @param live the tasks that the node still has
   */
  public void registered(Transaction tx, Node node, @Nullable Payload ledger, List<TaskId> live) {
    awaited.remove(node.id());
    formerlyDown.remove(node.id());
    List<Gap> gaps = LostRevisions.of(tx).gaps();
    VolumeManifest manifest =
        ledger == null || gaps.isEmpty()
            ? null
            : Encoded.read(VolumeReport.class, ledger).remembered();
    if (manifest == null || !manifest.node().equals(node.id())) {
      return;
    }
    for (Gap gap : gaps) {
      if (gap.contains(manifest.revision())) {
        doubtAbandoned(tx, manifest);
        manifest.entries().forEach(entry -> recover(tx, node, entry, manifest.revision(), gap));
      }
    }
    if (manifest.revision() < gaps.get(gaps.size() - 1).continued()) {
      live.stream()
          .flatMap(id -> Stream.ofNullable(tx.task(id)))
          .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
          .filter(task -> node.id().equals(task.nodeId()))
          .forEach(task -> keptRunning(tx, task));
    }
  }

  /**
   * Checks whether a task should not be placed until the nodes have reported their volumes after a
   * restore. That applies if its copy is known to be outdated, or if it requires its data.
   */
  public static boolean awaitsNewerCopy(State state, Task task) {
    return LostRevisions.of(state).awaitsNodes()
        && VolumeName.checked(state, task).stream()
            .anyMatch(name -> DataPolicies.isRequired(state, task) || isOutdated(state, name));
  }

  private static boolean isOutdated(State state, VolumeName name) {
    return SlotData.of(state, name, false).copies().stream()
        .anyMatch(copy -> VolumeCopies.of(state, copy).doubts().containsValue(Doubt.OUTDATED));
  }

  private static void keptRunning(Transaction tx, Task task) {
    for (VolumeName name : VolumeName.checked(tx, task)) {
      Volume own = name.isWritten() ? ClaimLookup.own(tx, name) : null;
      if (own != null && own.home().equals(task.nodeId())) {
        VolumeCopies.written(tx, own);
      } else if (own != null) {
        DivergedCopies.mark(tx, own, task);
      }
    }
  }

  private static boolean isOlder(CopyFacts facts, long revision) {
    return facts.since() <= revision && facts.recovered() < revision;
  }

  /**
   * Marks the data as outdated that the restored state expects on a node, but its manifest does
   * not.
   */
  private static void doubtAbandoned(Transaction tx, VolumeManifest manifest) {
    Map<Held, Set<Integer>> kept = new HashMap<>();
    for (Entry entry : manifest.entries()) {
      kept.put(entry.volume(), VolumeCopies.writers(entry.claims(), entry.facts()));
    }
    for (Volume volume : VolumeClaims.on(tx, manifest.node())) {
      if (isOlder(VolumeCopies.of(tx, volume), manifest.revision())) {
        Set<Integer> slots = kept.getOrDefault(HeldVolumes.key(tx, volume), Set.of());
        VolumeCopies.writers(tx, volume).stream()
            .filter(slot -> !slots.contains(slot))
            .forEach(slot -> VolumeCopies.doubt(tx, volume, slot, Doubt.OUTDATED));
      }
    }
  }

  private static void recover(Transaction tx, Node node, Entry entry, long revision, Gap gap) {
    String scope = HeldVolumes.scopeName(tx, entry.volume());
    if (scope == null) {
      return;
    }
    Volume here = ClaimLookup.on(tx, scope, entry.volume().name(), node);
    boolean recorded = tx.volume(here.id()) != null;
    CopyFacts stored = VolumeCopies.of(tx, here);
    long since = entry.facts().since();
    boolean inBackup =
        since <= gap.restored()
            && LostRevisions.of(tx).gaps().stream().noneMatch(lost -> lost.contains(since));
    boolean releasedSince =
        !recorded && (inBackup || PendingDeletions.isPending(tx, node.id(), scope, here.name()));
    if (releasedSince
        || (recorded && Math.max(stored.accepted(), stored.recovered()) >= revision)) {
      return;
    }
    Map<String, CopyFacts.Use> users = new TreeMap<>(stored.users());
    users.putAll(entry.facts().users());
    Map<Integer, Doubt> doubts = new TreeMap<>(stored.doubts());
    doubts.keySet().removeAll(VolumeCopies.writers(entry.claims(), entry.facts()));
    if (!VolumeCopies.areAsOf(tx, here, gap.restored())) {
      doubts.putAll(stored.divergences()); // The manifest is older than these doubts.
    }
    doubts.putAll(entry.facts().doubts());
    // A service has left the copy, or the copy was created again without it. A removed service or
    // a job may still have the slot number there.
    ClaimLookup.ofServices(tx, here).stream()
        .filter(claim -> isOlder(stored, revision))
        .filter(claim -> since > stored.since() || entry.facts().useBy(claim) != null)
        .filter(claim -> !includes(entry.claims(), claim) && !isShared(tx.in(scope), entry, claim))
        .forEach(claim -> doubts.putIfAbsent(VolumeCopies.number(claim.slot()), Doubt.OUTDATED));
    CopyFacts facts = entry.facts().withRecovered(revision).withUsers(users).withDoubts(doubts);
    List<Claim> claims = new ArrayList<>(here.claims());
    Set<Integer> diverged = new TreeSet<>();
    List<Claim> lost = new ArrayList<>();
    for (Claim claim : entry.claims()) {
      if (!includes(claims, claim)) {
        (wins(tx, scope, claim, facts, gap, diverged) ? claims : lost).add(claim);
      }
    }
    Volume recovered =
        recorded && claims.equals(here.claims()) ? here : tx.put(here.withClaims(claims));
    VolumeCopies.update(tx, recovered, former -> facts);
    lost.stream().filter(facts::isWriter).forEach(its -> VolumeClaims.outdate(tx, recovered, its));
    diverged.forEach(slot -> VolumeCopies.doubt(tx, recovered, slot, Doubt.DIVERGED));
    VolumeCopies.followPolicies(tx, List.of(recovered));
  }

  private static boolean isShared(State scope, Entry entry, Claim claim) {
    return entry.claims().stream()
        .filter(other -> other.slot().equals(claim.slot()) && entry.facts().isWriter(other))
        .anyMatch(other -> scope.serviceNamed(other.service()) != null);
  }

  private static boolean includes(List<Claim> claims, Claim claim) {
    return claims.stream().anyMatch(other -> isSame(claim, other));
  }

  private static boolean isSame(Claim one, Claim other) {
    return one.slot().equals(other.slot())
        && one.service().equalsIgnoreCase(other.service())
        && one.source().equals(other.source());
  }

  /**
   * Decides whether a recovered copy gets a claim. If so, takes the claim from the recorded copy.
   * If the two copies have diverged, adds the slot to {@code diverged}.
   */
  private static boolean wins(
      Transaction tx, String scope, Claim claim, CopyFacts mine, Gap gap, Set<Integer> diverged) {
    int slot = VolumeCopies.number(claim.slot());
    for (Volume rival : tx.in(scope).volumesClaimed(claim.source(), claim.slot())) {
      if (!includes(rival.claims(), claim)) {
        continue;
      }
      if (VolumeCopies.areAsOf(tx, rival, gap.restored())) {
        // The lost revisions knew of any recovery that the backup has.
        VolumeCopies.update(tx, rival, facts -> facts.withRecovered(0));
      }
      CopyFacts theirs = VolumeCopies.of(tx, rival);
      Doubt doubt = theirs.doubts().get(slot);
      boolean outdated = doubt == Doubt.OUTDATED;
      boolean later = theirs.recovered() > mine.recovered();
      if (mine.doubts().get(slot) == Doubt.OUTDATED
          || (!outdated && theirs.accepted() > mine.recovered())) {
        return false;
      } else if (mine.isWriter(claim)
          && !outdated
          && (wasWrittenUnaware(theirs, mine)
              || wasWrittenUnaware(mine, theirs)
              || (later && doubt == Doubt.DIVERGED))) {
        VolumeCopies.doubt(tx, rival, slot, Doubt.DIVERGED);
        diverged.add(slot);
        return false;
      } else if (!outdated && later) {
        return false;
      }
      VolumeClaims.replaceClaims(
          tx, rival, rival.claims().stream().filter(other -> !isSame(claim, other)).toList());
      Volume left = tx.volume(rival.id());
      if (left != null && mine.isWriter(claim)) {
        VolumeClaims.outdate(tx, left, claim);
      }
    }
    return true;
  }

  /**
   * Checks whether a copy was written after a restore that had lost the claim of the other copy.
   */
  private static boolean wasWrittenUnaware(CopyFacts copy, CopyFacts other) {
    return copy.accepted() < other.recovered()
        && copy.writtenAfter().stream()
            .anyMatch(gap ->
                gap.contains(other.recovered())
                    && !(gap.contains(copy.recovered()) && copy.recovered() > other.recovered()));
  }
}
