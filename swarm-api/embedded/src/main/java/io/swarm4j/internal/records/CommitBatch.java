package io.swarm4j.internal.records;

import io.swarm4j.model.RecordId;
import io.swarm4j.store.Transaction;
import io.swarm4j.write.internal.Premise;
import io.swarm4j.write.internal.RequestContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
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
final class CommitBatch {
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
        && (!commit.context().actor().equals(commits.get(0).context().actor())
            || writes + own.count() > Draft.MAX_WRITES
            || bytes + own.bytes() > Draft.MAX_BYTES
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
      var unused = commit.context().abandoned().thenAccept(abandoned::complete);
    }
    RequestContext first = commits.get(0).context();
    RequestContext context =
        new RequestContext(first.actor(), first.time(), first.deadline(), abandoned);
    try {
      return commits.get(0).submit(context, this::write).thenApply(Outcome::revisions);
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
    Set<Premise.Key> targets = new LinkedHashSet<>();
    taken.forEach(commit -> targets.addAll(commit.writes().targets()));
    List<Premise> premises = targets.stream().map(key -> key.asIn(tx)).toList();
    List<Long> revisions = new ArrayList<>();
    for (PendingCommit commit : taken) {
      revisions.add(commit.writeTo(tx));
      commit.writes().dependencies().forEach(targets::remove);
    }
    return new Outcome(
        tx.revision(),
        revisions,
        premises.stream().filter(each -> !each.isOfJobWrittenIn(tx)).toList(),
        conflicts == 0 ? List.of() : records(targets));
  }

  private static List<RecordId> records(Set<Premise.Key> keys) {
    return keys.stream()
        .filter(key -> key.type() == Premise.Type.RECORD)
        .map(key -> RecordId.of(key.scope(), key.kind(), key.name()))
        .toList();
  }
}
