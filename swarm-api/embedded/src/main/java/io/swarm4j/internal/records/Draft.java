package io.swarm4j.internal.records;

import io.swarm4j.ImageResolver;
import io.swarm4j.assembly.internal.Premise;
import io.swarm4j.assembly.internal.RequestContext;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.admission.ImagePins;
import io.swarm4j.model.Check;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.Actor;
import io.swarm4j.store.Confinement;
import io.swarm4j.store.State;
import io.swarm4j.store.StoreTransaction;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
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
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a transaction: what the user's function has read from a snapshot, and the writes
 * that it asks for. One thread fills it; after {@link #end} it does not change, and can be applied
 * any number of times.
 */
final class Draft {
  private static final int MAX_WRITES = 1_000;
  private static final int MAX_BYTES = 1 << 20;

  /** One write, on the whole state. */
  interface Step {
    void run(Transaction tx, Ids ids, ImagePins pins);
  }

  private final Host host;
  private final View snapshot;
  private final Instant now;
  private final Fingerprint content = new Fingerprint();
  private final Map<Premise.Key, Premise> reads = new LinkedHashMap<>();
  private final Set<Premise.Key> targets = new LinkedHashSet<>();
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
   * Begins on the newest state that is known here.
   *
   * @param seed of the ids of new objects, so that a read shows the ids that the commit gives
   */
  Draft(Host host, RequestContext context, long seed) {
    this.host = host;
    this.snapshot = host.known();
    this.now = host.now();
    this.context = context;
    this.seed = seed;
    writesIn(host.scope()); // the receipt
  }

  /** The host through which a user's transactions go: a tenant's own, or else the whole one. */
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

  /** Notes a read, and returns the state to read from: the snapshot with the writes so far. */
  State read(Premise.Key key) {
    requireOpen();
    content.seal(key.toString());
    reads.computeIfAbsent(key, unread -> key.asIn(snapshot));
    if (steps.isEmpty()) {
      return snapshot;
    }
    if (preview == null) {
      preview = new Preview();
    }
    return preview.state();
  }

  /**
   * Notes a write.
   *
   * @param size bytes of the value that it carries
   */
  void write(Premise.Key target, int size, Step step) {
    Check.of("transaction")
        .that(writes < MAX_WRITES, "writes", writes + 1, "at most " + MAX_WRITES + "; split it")
        .that(
            bytes + size <= MAX_BYTES,
            "values",
            (bytes + size) + " bytes",
            "at most " + MAX_BYTES + " bytes; split it")
        .orThrow();
    amend(target, step);
    writes++;
    bytes += size;
  }

  /** Notes a step that belongs to an earlier write. */
  void amend(Premise.Key target, Step step) {
    requireOpen();
    content.add(target.toString());
    targets.add(target);
    writesIn(target.scope());
    steps.add(step);
    String named = Actor.current(); // the function may act for somebody
    context = named.isEmpty() ? context : context.as(named);
  }

  private void writesIn(String scope) {
    if (!scope.isEmpty()) {
      targets.add(new Premise.Key(Premise.Type.SCOPE, "", "", scope));
    }
  }

  /** Has the registry asked for the digest of an image before the commit. */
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

  /** Resolves images, and hands the request that their digests lead to to the leader. */
  <T> CompletionStage<T> submit(Function<ImagePins, Function<Transaction, T>> request) {
    ImageResolver registry = unresolved.isEmpty() ? ImageResolver.NONE : host.registry();
    return ImagePins.ask(registry, unresolved, pins -> host.submit(context, request.apply(pins)));
  }

  /**
   * Carries out the writes, unless something that was read has changed.
   *
   * @return what that rests on, also where a write has changed nothing; null if it is not done
   */
  @Nullable List<Premise> applyTo(Transaction tx, ImagePins pins) {
    if (!Premise.hold(reads.values(), tx)) {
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
    return premises;
  }

  /** Whether a step runs for a read, and not for the commit. */
  @SuppressWarnings("ReferenceEquality") // this very transaction
  boolean isPreview(Transaction tx) {
    return preview != null && Confinement.whole(tx) == preview.copy;
  }

  /** The writes on a private copy of the snapshot, made only when a read needs them. */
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
