package io.swarm4j.internal.nodes;

import io.swarm4j.Diagnosis;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.StateDigest;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.time.internal.OpenOperations;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares one manager's state with the states of the other managers, and reports a difference. It
 * takes no further action, because two digests do not show which state is right.
 *
 * <p>Each manager computes the {@link StateDigest} of its newest revision. This manager then
 * bridges the gap between the two revisions with the commits in its {@link ChangeFeed}, so nothing
 * is written and no write waits. A comparison that cannot be completed changes no finding.
 *
 * <p>This class is thread-safe. It computes on the given executor, and uses the loop for timers.
 */
public final class StateComparison implements AutoCloseable {
  /** The time after which a comparison is given up. */
  public static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(StateComparison.class);
  private static final Duration FIRST_DELAY = Duration.ofMinutes(1);
  private static final Duration PERIOD = Duration.ofMinutes(5);

  /** The least pause between comparisons, as a multiple of the time that a digest takes. */
  private static final int PAUSE_FACTOR = 10_000;

  private static final Duration MAX_PERIOD = Duration.ofHours(1);

  private final String name;
  private final Store store;
  private final Loop loop;
  private final Executor work;
  private final Predicate<Node> isSelf;
  private final Function<Node, CompletionStage<StateDigest>> peers;
  private final Map<NodeId, Difference> findings = new ConcurrentSkipListMap<>();
  private final OpenOperations<CompletableFuture<?>> open = new OpenOperations<>();
  private volatile @Nullable Computed last;

  private record Computed(WeakReference<View> state, StateDigest digest, Duration took) {}

  /**
   * Creates the comparison for the manager with the given host name and store.
   *
   * @param peers asks another manager for its {@link #digest}
   */
  public StateComparison(
      String name,
      Store store,
      Loop loop,
      Executor work,
      Predicate<Node> isSelf,
      Function<Node, CompletionStage<StateDigest>> peers) {
    this.name = name;
    this.store = store;
    this.loop = loop;
    this.work = work;
    this.isSelf = isSelf;
    this.peers = peers;
  }

  /** Begins the periodic comparisons, which end when the loop is closed. */
  public void start() {
    loop.schedule(FIRST_DELAY, this::compareAndRepeat);
  }

  private void compareAndRepeat() {
    var _ = compare().thenRun(() -> loop.schedule(period(), this::compareAndRepeat));
  }

  private Duration period() {
    Computed known = last;
    Duration pause = known == null ? PERIOD : known.took().multipliedBy(PAUSE_FACTOR);
    return pause.compareTo(PERIOD) < 0
        ? PERIOD
        : pause.compareTo(MAX_PERIOD) < 0 ? pause : MAX_PERIOD;
  }

  /** Returns the digest of this manager's newest state. */
  public CompletionStage<StateDigest> digest() {
    try {
      return CompletableFuture.supplyAsync(this::compute, work);
    } catch (RejectedExecutionException closed) {
      return CompletableFuture.failedFuture(closed);
    }
  }

  private synchronized StateDigest compute() {
    View state = store.view();
    Computed known = last;
    if (known != null && known.state().refersTo(state)) {
      return known.digest();
    }
    MonotonicTime began = MonotonicTime.now(loop);
    StateDigest digest = StateDigest.of(state);
    last = new Computed(new WeakReference<>(state), digest, began.until(MonotonicTime.now(loop)));
    return digest;
  }

  /** Compares the states now, and returns a diagnosis if any differs. The stage never fails. */
  public CompletionStage<List<Diagnosis>> compare() {
    List<Node> others =
        store.view().nodes().stream()
            .filter(
                node -> node.manager() != null && node.manager().reachable() && !isSelf.test(node))
            .toList();
    if (others.isEmpty()) {
      return CompletableFuture.completedFuture(diagnoses());
    }
    CompletionStage<StateDigest> own = digest();
    return CompletableFuture.allOf(
            others.stream().map(peer -> compare(own, peer)).toArray(CompletableFuture[]::new))
        .handle((_, _) -> diagnoses());
  }

  private CompletableFuture<?> compare(CompletionStage<StateDigest> own, Node peer) {
    CompletableFuture<Boolean> same = new CompletableFuture<>();
    open.add(same);
    loop.schedule(TIMEOUT, () -> same.cancel(false));
    var _ =
        CompletableFuture.completedFuture(peer)
            .thenCompose(peers)
            .thenAcceptBoth(own, (theirs, ours) -> new Bridge(theirs, ours, same).begin())
            .whenComplete((_, failure) -> {
              if (failure != null) {
                same.completeExceptionally(failure);
              }
            });
    return same.whenComplete((equal, failure) -> {
      open.remove(same);
      if (failure == null) {
        note(peer, equal);
      } else {
        LOG.debug("the state was not compared with that of manager {}", peer.hostname(), failure);
      }
    });
  }

  private void note(Node peer, boolean same) {
    if (!same) {
      Difference found =
          new Difference(
              "state of manager " + name,
              "",
              "it differs from the state of manager "
                  + peer.hostname()
                  + " at the same revision, so confirmed writes may be missing on one of them",
              "back up both, and replace the data of the manager that differs from the others; see docs/recovery.md#the-states-of-managers-differ");
      if (findings.put(peer.id(), found) == null) {
        LOG.error("{}", found);
      }
    } else if (findings.remove(peer.id()) != null) {
      LOG.info("managers {} and {} have the same state again", name, peer.hostname());
    }
  }

  /** Returns a finding for each current manager whose state differed when it was last compared. */
  public List<Difference> differences() {
    View state = store.view();
    findings
        .keySet()
        .removeIf(id -> {
          Node node = state.node(id);
          return node == null || node.manager() == null;
        });
    return List.copyOf(findings.values());
  }

  private List<Diagnosis> diagnoses() {
    List<Difference> found = differences();
    long revision = store.view().revision();
    return found.isEmpty()
        ? List.of()
        : List.of(new Diagnosis(name, revision, revision, found, ""));
  }

  /** Gives up the comparisons in progress, whose timers end with the loop. */
  @Override
  public void close() {
    open.forEach(each -> each.cancel(false));
  }

  /** Adds this manager's commits to the older of two digests, until both have the same revision. */
  private final class Bridge implements ChangeFeed.Listener {
    private final StateDigest older;
    private final StateDigest newer;
    private final CompletableFuture<Boolean> same;
    private long growth;

    Bridge(StateDigest one, StateDigest other, CompletableFuture<Boolean> same) {
      this.older = one.revision() < other.revision() ? one : other;
      this.newer = one.revision() < other.revision() ? other : one;
      this.same = same;
    }

    void begin() {
      if (older.revision() == newer.revision()) {
        decide();
      } else {
        AutoCloseable watch = store.feed().follow(older.revision(), work, this);
        var _ = same.whenComplete((_, _) -> Closeables.quietly(watch));
      }
    }

    @Override
    public void changed(Commit commit, List<Change> changes) {
      if (commit.revision() <= newer.revision()) {
        growth += StateDigest.growth(changes);
      }
      if (commit.revision() >= newer.revision()) {
        decide();
      }
    }

    @Override
    public void lost(long revision) {
      same.cancel(false);
    }

    private void decide() {
      same.complete(older.sum() + growth == newer.sum());
    }
  }
}
