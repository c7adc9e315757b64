package io.swarm4j.internal.host;

import io.swarm4j.model.Id;
import io.swarm4j.model.RecordId;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.write.internal.Premise;
import io.swarm4j.write.internal.RequestContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Commits consecutive transactions that have read nothing with one request. To the leader, the
 * batch is a single transaction that has several receipts, so it stays within the limits of one.
 *
 * <p>One thread fills the batch, which does not change after {@link #submit}.
 */
public final class CommitBatch {
  /** The most writes in one transaction, and therefore in one batch. */
  public static final int MAX_WRITES = 1_000;

  /** The most bytes that one transaction or batch may write. */
  public static final int MAX_BYTES = 1 << 20;

  private final List<PendingCommit> commits = new ArrayList<>();
  private final Set<Premise.Key> specs = new HashSet<>();
  private final AtomicInteger runs = new AtomicInteger();
  private int writes;
  private int bytes;

  /**
   * The result of one run of the request.
   *
   * @param revision the revision that the run has assumed for its own writes
   */
  private record Outcome(
      long revision, List<Long> revisions, List<Premise> premises, List<RecordId> overwrites)
      implements Premise.Stated {
    @Override
    public Outcome committedAt(long committed) {
      List<Long> actual =
          revisions.stream().map(each -> each == revision ? committed : each).toList();
      return new Outcome(committed, actual, premises, overwrites);
    }
  }

  /**
   * Adds a transaction of the same scope if it fits. A batch changes each spec at most once,
   * because the admission checks see only the last change of a request.
   */
  boolean add(PendingCommit commit) {
    PendingCommit.Writes own = commit.writes();
    if (!commits.isEmpty()
        && (!commit.context().actor().equals(commits.getFirst().context().actor())
            || writes + own.count() > MAX_WRITES
            || bytes + own.bytes() > MAX_BYTES
            || own.dependencies().stream().anyMatch(specs::contains))) {
      return false;
    }
    commits.add(commit);
    writes += own.count();
    bytes += own.bytes();
    own.dependencies().stream()
        .filter(key -> key.type() != Premise.Type.RECORD)
        .forEach(specs::add);
    return true;
  }

  /**
   * Submits the batch, which is given up as soon as one of its callers stops waiting.
   *
   * @return the revisions of the first transactions, of which there is at least one. The remaining
   *     transactions have to be submitted again
   */
  CompletionStage<List<Long>> submit() {
    CompletableFuture<@Nullable Void> abandoned = new CompletableFuture<>();
    for (PendingCommit commit : commits) {
      var _ = commit.context().abandoned().thenAccept(abandoned::complete);
    }
    RequestContext first = commits.getFirst().context();
    RequestContext context =
        new RequestContext(first.actor(), first.time(), first.deadline(), abandoned);
    try {
      return commits.getFirst().submit(context, this::write).thenApply(Outcome::revisions);
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  /**
   * Runs the request. The first run depends on the version of every target, so that a delayed copy
   * of it cannot replace a newer value. After a conflict, the leader may overwrite records. Each
   * further conflict halves the batch, because a smaller one is less likely to conflict.
   */
  private Outcome write(Transaction tx) {
    int conflicts = runs.getAndIncrement();
    int halvings = Math.min(Math.max(0, conflicts - 1), Integer.SIZE - 1);
    List<PendingCommit> taken = commits.subList(0, Math.max(1, commits.size() >> halvings));
    Map<Premise.Key, Premise> before = new HashMap<>();
    for (PendingCommit commit : taken) {
      commit.writes().targets().forEach(key -> before.computeIfAbsent(key, _ -> key.asIn(tx)));
    }
    List<Long> revisions = writeUntilHiddenRemoval(tx, taken);
    List<PendingCommit> written = taken.subList(0, revisions.size());
    Set<Premise.Key> targets = new LinkedHashSet<>();
    written.forEach(commit -> targets.addAll(commit.writes().targets()));
    List<Premise> premises =
        targets.stream().map(before::get).filter(each -> !each.isOfJobWrittenIn(tx)).toList();
    written.forEach(commit -> commit.writes().dependencies().forEach(targets::remove));
    return new Outcome(
        tx.revision(), revisions, premises, conflicts == 0 ? List.of() : records(targets));
  }

  /**
   * Applies transactions in their order, and returns their revisions. Stops before a transaction
   * that creates an object which an earlier one has deleted, or the reverse. A commit has one
   * change for each object, so no watch would see that deletion.
   */
  private static List<Long> writeUntilHiddenRemoval(Transaction tx, List<PendingCommit> commits) {
    StoreTransaction whole = (StoreTransaction) Confinement.whole(tx);
    Set<Id> earlier = new HashSet<>();
    List<Long> revisions = new ArrayList<>();
    for (PendingCommit commit : commits) {
      StoreTransaction.Savepoint start = whole.savepoint();
      long revision = commit.writeTo(tx);
      Set<Id> own = createdOrDeleted(whole.journal().subList(start.journalSize(), whole.size()));
      if (own.stream().anyMatch(earlier::contains)) {
        whole.rollback(start);
        break;
      }
      earlier.addAll(own);
      revisions.add(revision);
    }
    return revisions;
  }

  /** Returns the objects that exist either before or after a sequence of changes, but not both. */
  private static Set<Id> createdOrDeleted(List<Change> changes) {
    Set<Id> ids = new HashSet<>();
    for (Change change : changes) {
      if ((change.before() == null || change.after() == null) && !ids.add(change.id())) {
        ids.remove(change.id());
      }
    }
    return ids;
  }

  private static List<RecordId> records(Set<Premise.Key> keys) {
    return keys.stream()
        .filter(key -> key.type() == Premise.Type.RECORD)
        .map(key -> RecordId.of(key.scope(), key.kind(), key.name()))
        .toList();
  }
}
