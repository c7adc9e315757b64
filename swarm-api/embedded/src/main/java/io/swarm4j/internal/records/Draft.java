package io.swarm4j.internal.records;

import io.swarm4j.ImageResolver;
import io.swarm4j.internal.admission.ImagePins;
import io.swarm4j.internal.host.CommitBatch;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.host.PendingCommit;
import io.swarm4j.model.Check;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Actor;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.store.internal.ReadSet;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import io.swarm4j.write.internal.Premise;
import io.swarm4j.write.internal.RequestContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a user's transaction, consisting of the reads that the user's function made on a
 * snapshot and the writes that it requested.
 *
 * <p>Each read is recorded as a {@link Premise}, and each write as a {@link Step}. {@link #applyTo}
 * later runs the steps only if nothing that was read has changed. The function thus needs no locks,
 * but must run again after a conflict.
 *
 * <p>A single thread fills the draft. After {@link #end}, the draft no longer changes and can be
 * applied any number of times.
 */
final class Draft {

  /**
   * A deferred write. The user's transaction function only collects its writes as steps, and the
   * steps run later in the store transaction that commits them.
   *
   * <p>That store transaction can access the objects of all tenants. Each step must restrict it to
   * the scope in which the step writes.
   */
  interface Step {
    void run(Transaction tx, Ids ids, ImagePins pins);
  }

  private final Host host;
  private final View snapshot;
  private final Instant now;
  private final Fingerprint content = new Fingerprint();
  private final Map<Premise.Key, Premise> reads = new LinkedHashMap<>();
  private final Set<Premise.Key> targets = new LinkedHashSet<>();

  /**
   * The targets on whose former state a write depends, which is all but the records that are only
   * set.
   */
  private final Set<Premise.Key> dependencies = new LinkedHashSet<>();

  private final List<Predicate<State>> assumptions = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private final List<ServiceSpec> unresolved = new ArrayList<>();
  private final long seed;
  private int writes;
  private int bytes;
  private RequestContext context;
  private @Nullable Duration again;
  private @Nullable Preview preview;
  private volatile boolean ended;

  /**
   * Creates an empty draft, which collects the reads and writes of an application's transaction.
   * The reads see a snapshot of the newest state that this process has.
   *
   * @param seed the seed for the ids of new objects. The commit uses the same seed, so the objects
   *     keep the ids that they had in the draft
   */
  Draft(Host host, RequestContext context, long seed) {
    this.host = host;
    this.snapshot = host.known();
    this.now = host.now();
    this.context = context;
    this.seed = seed;
    // Marks the caller's scope as modified, because the commit always writes a receipt into that
    // scope. A receipt is the stored record that the request was applied.
    writesIn(host.scope());
  }

  /**
   * Returns the API backend on which a user's transactions run. For a tenant, this is {@code user}
   * itself, which is confined to the tenant's scope. For a user with full access, it is the backend
   * that sees all scopes.
   */
  static Host hostFor(Host user) {
    return user.isTenant() ? user : user.whole();
  }

  View snapshot() {
    return snapshot;
  }

  Fingerprint content() {
    return content;
  }

  Instant now() {
    content.seal("now");
    return now;
  }

  /**
   * Records that the transaction reads {@code key}, so that the commit can check the read for
   * conflicts. Returns the state to read from, which is the transaction's snapshot plus its own
   * earlier writes.
   */
  State read(Premise.Key key) {
    requireOpen();
    content.seal(key.toString());
    reads.computeIfAbsent(key, _ -> key.asIn(snapshot));
    if (steps.isEmpty()) {
      return snapshot;
    }
    if (preview == null) {
      preview = new Preview();
    }
    return preview.state();
  }

  /**
   * Makes the user's function run again if a question has another answer at the commit than in the
   * snapshot. Unlike a read, the question is not repeated by the leader of a follower, so it can
   * concern an object that changes all the time.
   */
  void assume(Predicate<State> question) {
    boolean answer = question.test(snapshot);
    assumptions.add(state -> question.test(state) == answer);
  }

  /**
   * Adds a write to this transaction, or throws an exception if the transaction would exceed its
   * limit on the number or total size of writes.
   *
   * @param size the size of the written value in bytes
   */
  void write(Premise.Key target, int size, Step step) {
    overwrite(target, size, step);
    dependencies.add(target);
  }

  /** Adds a write like {@link #write}, which sets a record regardless of its former value. */
  void overwrite(Premise.Key target, int size, Step step) {
    Check.of("transaction")
        .that(
            writes < CommitBatch.MAX_WRITES,
            "writes",
            writes + 1,
            "at most " + CommitBatch.MAX_WRITES + "; split it")
        .that(
            bytes + size <= CommitBatch.MAX_BYTES,
            "values",
            (bytes + size) + " bytes",
            "at most " + CommitBatch.MAX_BYTES + " bytes; split it")
        .orThrow();
    addStep(target, step);
    writes++;
    bytes += size;
  }

  /**
   * Records a write to run at commit time, without counting it against the transaction's limits on
   * the number and size of writes. Use this method to supplement an earlier write, for example to
   * set the owner of the written object.
   */
  void amend(Premise.Key target, Step step) {
    addStep(target, step);
    dependencies.add(target);
  }

  private void addStep(Premise.Key target, Step step) {
    requireOpen();
    content.add(target.toString());
    targets.add(target);
    writesIn(target.scope());
    steps.add(step);
    // Attributes the transaction's writes to the user on whose behalf this thread is acting now.
    // The transaction function may have switched to another user since the transaction began.
    String named = Actor.current();
    context = named.isEmpty() ? context : context.as(named);
  }

  /**
   * Makes the commit depend on the version of an object. If a follower has run the transaction, the
   * leader commits it only if that version is unchanged.
   */
  void restsOn(Premise.Key object) {
    targets.add(object);
    dependencies.add(object);
  }

  private void writesIn(String scope) {
    if (!scope.isEmpty()) {
      targets.add(new Premise.Key(Premise.Type.SCOPE, "", "", scope));
    }
  }

  /**
   * Records that the image tag in a service spec must be resolved to a digest before this
   * transaction commits.
   */
  void resolve(ServiceSpec spec) {
    unresolved.add(spec);
  }

  void callAgainAfter(Duration delay) {
    requireOpen();
    again = again == null || delay.compareTo(again) < 0 ? delay : again;
  }

  @Nullable Duration again() {
    return again;
  }

  PendingCommit.Writes writes() {
    return new PendingCommit.Writes(writes, bytes, targets, dependencies, keepsOrder());
  }

  RequestContext context() {
    return context;
  }

  /**
   * Returns whether the leader would commit this draft in the order of the calls. A draft that has
   * read something may have to be made again, and a registry or a hook may take any time to answer.
   */
  @SuppressWarnings("ReferenceEquality")
  private boolean keepsOrder() {
    return reads.isEmpty()
        && (unresolved.isEmpty() || host.registry() == ImageResolver.NONE)
        && !host.chain().reorders();
  }

  boolean hasWrites() {
    return !steps.isEmpty();
  }

  void end() {
    ended = true;
  }

  private void requireOpen() {
    if (ended) {
      throw new IllegalStateException(
          "this transaction has ended; use it only within the function that got it");
    }
  }

  /**
   * Submits this transaction to the leader. The image tags in its specs are first resolved to
   * digests, and {@code request} then builds the request from these digests.
   */
  <T> CompletionStage<T> submit(Function<ImagePins, Function<Transaction, T>> request) {
    ImageResolver registry = unresolved.isEmpty() ? ImageResolver.NONE : host.registry();
    return ImagePins.resolve(
        registry, unresolved, pins -> host.submit(context, request.apply(pins)));
  }

  /**
   * Applies the recorded writes to {@code tx}. Nothing is applied if an object that the user's
   * transaction function read has changed since.
   *
   * @return the versions of all objects that the function read or wrote, including those that a
   *     write left unchanged. The result is null if nothing was applied because an object had
   *     changed
   */
  @Nullable List<Premise> applyTo(Transaction tx, ImagePins pins) {
    if (firstChangedRead(tx) != null
        || !ReadSet.unrecorded(tx, () -> assumptions.stream().allMatch(each -> each.test(tx)))) {
      return null;
    }
    List<Premise> premises = new ArrayList<>(reads.values());
    for (Premise.Key target : targets) {
      if (!reads.containsKey(target)) {
        premises.add(target.asIn(tx));
      }
    }
    Ids ids = new Ids(Chance.seeded(seed));
    steps.forEach(step -> step.run(tx, ids, pins));
    premises.removeIf(each -> !reads.containsKey(each.key()) && each.isOfJobWrittenIn(tx));
    return premises;
  }

  /** Returns the first read of the user's function that has changed, or null if there is none. */
  @Nullable Premise firstChangedRead(Transaction tx) {
    return Premise.firstChanged(reads.values(), tx);
  }

  /**
   * Returns the first matching object that the user's function has both read and written, or null.
   */
  Premise.@Nullable Key firstModified(Predicate<Premise.Key> matches) {
    return reads.keySet().stream()
        .filter(targets::contains)
        .filter(matches)
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns whether {@code tx} is this draft's private copy of the state, rather than the
   * transaction that commits. The requested writes are also applied to that copy, so that the
   * user's function can read its own writes.
   */
  @SuppressWarnings("ReferenceEquality") // Identity is intended.
  boolean isPreview(Transaction tx) {
    return preview != null && Confinement.whole(tx) == preview.copy;
  }

  /**
   * Lets the user's transaction function read its own uncommitted writes. This class applies those
   * writes to a private copy of the snapshot. It is created only when a read follows a write.
   */
  private final class Preview {
    private final StoreTransaction copy =
        new StoreTransaction(Confinement.whole(snapshot), now, Integer.MAX_VALUE);
    private final Ids ids = new Ids(Chance.seeded(seed));
    private int done;

    State state() {
      for (; done < steps.size(); done++) {
        steps.get(done).run(copy, ids, ImagePins.NONE);
      }
      return copy;
    }
  }
}
