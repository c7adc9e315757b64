package io.swarm4j.store.internal;

import io.swarm4j.model.ClientAuthority;
import io.swarm4j.model.ClientCertificate;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The revisions that restores and recoveries have skipped. The swarm may have lost changes in them.
 *
 * @param gaps the skipped ranges, oldest first
 * @param unconfirmed whether an operator has yet to confirm the latest restore
 * @param unreported the nodes that may still run a task of which the restored state knows nothing.
 *     The list outlasts the confirmation, and may contain removed nodes
 * @param suspended the fingerprints of a backup's client certificates, which may have been revoked
 *     since. They are refused until the confirmation
 * @param trusted the nodes of a backup, which may have been removed since. The confirmation empties
 *     the list
 */
public record LostRevisions(
    List<Gap> gaps,
    boolean unconfirmed,
    List<NodeId> unreported,
    List<String> suspended,
    List<NodeId> trusted) {

  private static final RecordKind<LostRevisions> RECORDS =
      RecordKind.of(
          StoredRecord.RESERVED + "lost-revisions", RecordFormat.encoded(LostRevisions.class));
  private static final String KEY = "all";
  static final RecordId ID = RECORDS.id(KEY);
  private static final LostRevisions NONE =
      new LostRevisions(List.of(), false, List.of(), List.of(), List.of());

  public LostRevisions {
    unreported = unreported == null ? List.of() : List.copyOf(unreported);
    suspended = suspended == null ? List.of() : List.copyOf(suspended);
    trusted = trusted == null ? List.of() : List.copyOf(trusted);
  }

  /**
   * The revisions between the last one that was restored and the one at which the swarm continued.
   */
  public record Gap(long restored, long continued) {}

  /** Checks whether a change concerns the lost revisions. */
  public static boolean concern(Change change) {
    return ID.equals(change.id());
  }

  /** Reads the lost revisions from the state of the whole swarm. */
  public static LostRevisions of(State state) {
    StoredRecord record = state.record(ID);
    return record == null ? NONE : RECORDS.read(record);
  }

  /** Returns the record for a restored state that continues at the given revision. */
  static StoredRecord after(View restored, long revision, Instant now, boolean fromBackup) {
    List<Gap> gaps = new ArrayList<>(of(restored).gaps());
    gaps.add(new Gap(restored.revision(), revision));
    List<NodeId> nodes = restored.nodes().stream().map(Node::id).toList();
    LostRevisions before = of(restored);
    List<String> suspended =
        fromBackup
            ? certificates(restored).values().stream()
                .flatMap(List::stream)
                .map(ClientCertificate::fingerprint)
                .toList()
            : before.suspended;
    return new LostRevisions(gaps, true, nodes, suspended, fromBackup ? nodes : before.trusted)
        .record(new Meta(revision, now, now));
  }

  /** Records that an operator has confirmed the latest restore. */
  public static void confirm(Transaction tx) {
    LostRevisions lost = of(tx);
    new LostRevisions(lost.gaps, false, lost.unreported, List.of(), List.of()).storeIn(tx);
  }

  /** Records that the leader knows all tasks that may write to storage on a node. */
  public static void reported(Transaction tx, NodeId node) {
    LostRevisions lost = of(tx);
    if (lost.unreported.contains(node)) {
      List<NodeId> rest =
          lost.unreported.stream().filter(id -> !id.equals(node) && tx.node(id) != null).toList();
      new LostRevisions(lost.gaps, lost.unconfirmed, rest, lost.suspended, lost.trusted)
          .storeIn(tx);
    }
  }

  /** Returns the client certificates by the name of their scope. */
  private static Map<String, List<ClientCertificate>> certificates(State state) {
    Map<String, List<ClientCertificate>> all = new TreeMap<>();
    ClientAuthority authority = state.cluster().clientAuthority();
    if (authority != null) {
      all.put(Scope.DEFAULT, authority.certificates());
      state.scopes().forEach(scope -> all.put(scope.name(), scope.certificates()));
    }
    return all;
  }

  /** Describes the certificates and the nodes that the confirmation of a restore trusts again. */
  public List<String> regainedTrust(State state) {
    List<String> found = new ArrayList<>();
    Set<String> fingerprints = Set.copyOf(suspended);
    certificates(state)
        .forEach((scope, all) ->
            all.stream()
                .filter(each -> fingerprints.contains(each.fingerprint()))
                .map(each ->
                    "the client certificate "
                        + each.name()
                        + (scope.isEmpty() ? "" : " of scope " + scope)
                        + " ("
                        + each.fingerprint()
                        + ") becomes valid again; revoke it first if it was revoked after the backup")
                .forEach(found::add));
    trusted.stream()
        .flatMap(id -> Stream.ofNullable(state.node(id)))
        .filter(node -> node.role() == NodeRole.WORKER)
        .map(node ->
            "node "
                + node.hostname()
                + " is trusted again; remove it if it was removed after the backup")
        .forEach(found::add);
    return found;
  }

  private void storeIn(Transaction tx) {
    tx.put(record(Objects.requireNonNull(tx.record(ID)).meta()));
  }

  private StoredRecord record(Meta meta) {
    return RECORDS.record(KEY, this).withMeta(meta);
  }
}
