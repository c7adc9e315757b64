package io.swarm4j.internal.admission;

import io.swarm4j.Admission;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.internal.calls.Turns;
import io.swarm4j.internal.runtime.NetworkAccess;
import io.swarm4j.internal.runtime.NetworkSurroundings;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.internal.allocator.AddressDemand;
import io.swarm4j.os.internal.Heap;
import io.swarm4j.os.internal.OpenFiles;
import io.swarm4j.scheduler.ClusterVolumes;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Actor;
import io.swarm4j.store.internal.Authored;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.store.internal.ReadKey;
import io.swarm4j.store.internal.ReadSet;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.OpenOperations;
import io.swarm4j.write.internal.LeaderLink.Outcome;
import io.swarm4j.write.internal.LeaderLink.Write;
import io.swarm4j.write.internal.RequestContext;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks every user request before it is committed. The checks are, in this order, the request's
 * own validation ({@link SpecValidator}), the admission hooks, and the quotas and storage limits of
 * scopes.
 *
 * <p>Hooks that users supply may block, so they never run on the control loop. If a request makes a
 * change that the hooks have not reviewed yet, its transaction is discarded. The hooks then review
 * the change on other threads, and the request runs again with their decisions. A slow hook
 * therefore cannot stall the manager. In return, a request may run several times, and later
 * requests may overtake it.
 *
 * <p>A hook's decision is valid only while the state that the hook has read is unchanged. {@link
 * VerdictBasis} tracks that state. If it has changed by the time of the commit, the hooks review
 * the request again.
 *
 * <p>This class keeps the reviews that are in progress, and the recent results of writes that
 * followers have forwarded. It is thread-safe.
 */
public final class AdmissionChain implements AutoCloseable {
  /**
   * The maximum number of times that the admission hooks review one request. A review is repeated
   * when a concurrent request has changed the reviewed objects.
   */
  private static final int MAX_REVIEWS = 200;

  /**
   * The number of times that a request is reviewed strictly by the admission hooks. A review is
   * repeated if state that the hooks read changes before the request commits. For a strict review,
   * every such change counts. Later reviews ignore the progress of tasks, nodes and roll-outs,
   * because in a busy swarm that progress changes faster than a hook can answer.
   */
  private static final int STRICT_REVIEWS = 2;

  private final AdmissionHooks hooks;

  /** Lines up the requests whose reviews other requests have outdated. They share one line. */
  private final Turns turns;

  private final NetworkAccess planes;
  private final Loop timers;
  private final Time time;
  private final ClusterVolumes volumes;

  private final StoredBytes bytes;
  private final GrowthLimits growth;
  private final RequestIdLimit requestIds;
  private final Eligibility eligibility;

  /**
   * One action for each admission review in progress. The action fails that review when the
   * admission chain is closed.
   */
  private final OpenOperations<Runnable> waiting = new OpenOperations<>();

  /**
   * The pending results of the writes that followers have forwarded to this leader, by the id of
   * the write. If a follower resends a write, it gets the same result, and the write is not
   * processed twice.
   */
  private final Map<Long, CompletableFuture<Outcome>> forwardedResults = new ConcurrentHashMap<>();

  /**
   * Caches the admission hooks' decisions on writes that followers have forwarded to the leader.
   * The state can change while the hooks review a write, which forces the follower to retry it. The
   * retry reuses the cached decision.
   */
  private final Map<Proposal, Verdict> forwardedVerdicts = new ConcurrentHashMap<>();

  /**
   * The outcome of a review by the admission hooks: the proposed change after the hooks have
   * modified it, and the state that they read to decide.
   */
  private record Verdict(Proposal admitted, VerdictBasis basis) {}

  /**
   * Executes a function in a store transaction, and returns a stage for the outcome. If the
   * function throws an exception, its writes are discarded.
   */
  public interface Runner<T, R> extends Function<Function<Transaction, T>, CompletionStage<R>> {}

  public AdmissionChain(SwarmOptions options, NetworkAccess planes, Loop timers) {
    String thread = "swarm-" + options.name() + "-admission";
    this.eligibility = new Eligibility(options.placement().filters());
    List<Admission> all = RestrictedProfile.withDefault(options.admission(), options.time());
    this.hooks = new AdmissionHooks(all, options.time(), thread, timers, eligibility);
    this.planes = planes;
    this.timers = timers;
    this.turns = new Turns(timers, timers);
    this.time = options.time();
    this.volumes = options.placement().volumes();
    this.requestIds = RequestIdLimit.of(time);
    this.growth = new GrowthLimits(options.capacity(), eligibility, OpenFiles::limit);

    this.bytes =
        new StoredBytes(
            StoredBytes.firstBudgetLevel(all),
            new HeapGuard(time, Heap.of(time)),
            StateCapacity.of(time),
            eligibility);
  }

  /**
   * Runs a request with {@code runner}, subject to the admission hooks. If the request makes
   * changes that the hooks have not reviewed yet, its writes are discarded. The hooks then review
   * those changes, and the request runs again.
   */
  public <T, R> CompletionStage<R> submit(
      RequestContext context, Function<Transaction, T> request, Runner<T, R> runner) {
    if (hooks.isEmpty()) {
      return runner.apply(tx -> withinQuotas(tx, () -> request.apply(tx)));
    }
    return new AdmissionAttempt<>(context, request, runner, new ConcurrentHashMap<>()).run(0);
  }

  /**
   * Runs a request that arrived at this node, and checks it with the validation rules, the
   * admission hooks and the quotas. The caller's identity is taken from the current thread.
   */
  public <T, R> CompletionStage<R> submit(Function<Transaction, T> request, Runner<T, R> runner) {
    return submit(RequestContext.capture(time), request, runner);
  }

  /**
   * Applies the admission checks and hooks to a request during a dry run, and returns the result of
   * {@code planner}. The planner receives the request as a function of a transaction, and must call
   * that function synchronously.
   */
  public <T, P> CompletionStage<P> plan(
      RequestContext context,
      Function<Transaction, T> request,
      Function<Function<Transaction, T>, P> planner) {
    Runner<T, P> runner =
        each -> CompletableFuture.supplyAsync(() -> planner.apply(each), Runnable::run);
    return hooks.isEmpty()
        ? submit(context, request, runner)
        : new AdmissionAttempt<>(context, request, runner, new ConcurrentHashMap<>()).plan();
  }

  /**
   * Applies the leader's admission checks to a write that a follower has forwarded, and then runs
   * the write. If the follower sends the same write again while the checks are in progress, both
   * attempts get the same result.
   */
  public CompletionStage<Outcome> forwarded(
      Write write, Function<Transaction, Outcome> request, Runner<Outcome, Outcome> runner) {
    if (hooks.isEmpty() || write.changes().size() == 0) {
      return runner.apply(tx -> withinQuotas(tx, () -> request.apply(tx)));
    }
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    CompletableFuture<Outcome> earlier = forwardedResults.putIfAbsent(write.number(), answer);
    if (earlier != null) {
      return earlier;
    }
    String caller = write.changes().authors().stream().map(Authored::actor).findFirst().orElse("");
    AdmissionAttempt<Outcome, Outcome> passage =
        new AdmissionAttempt<>(
            RequestContext.capture(time).as(caller), request, runner, forwardedVerdicts);
    passage
        .run(0)
        .whenComplete((outcome, failure) -> {
          Runnable forget =
              () -> {
                forwardedResults.remove(write.number());
                passage.reviewed.forEach(forwardedVerdicts::remove);
              };
          boolean again =
              failure == null
                  ? outcome.committed() == null
                  : Failures.cause(failure) instanceof PermissionDeniedException;
          if (again) {
            timers.schedule(RequestContext.TIMEOUT, forget);
          } else {
            forget.run();
          }
          end(answer, outcome, failure);
        });
    return answer;
  }

  /**
   * Has the admission hooks review a command that is to be executed in a task, and returns the
   * command with any changes that they made.
   */
  public CompletionStage<ExecSpec> command(View state, Task task, ExecSpec spec) {
    String caller = Actor.current().isEmpty() ? spec.actor() : Actor.current();
    Proposal asked = new Proposal(caller, task.scope(), "exec", state.nameOf(task), null, spec);
    return review(List.of(asked), Confinement.whole(state))
        .thenApply(left -> (ExecSpec) Objects.requireNonNull(left.getFirst().after()));
  }

  /** Returns whether a user's hook reviews requests, so that later requests may overtake them. */
  public boolean reorders() {
    return !hooks.areBuiltIn();
  }

  /** Checks whether any admission hook reviews the requests of a scope. */
  public boolean reviews(String scope) {
    return !hooks.ignore(scope);
  }

  /** Returns the scheduler's rule for the nodes on which the tasks of a spec belong. */
  public Eligibility eligibility() {
    return eligibility;
  }

  /** Checks whether the constraints and the custom filters allow the tasks of a spec on a node. */
  public boolean allows(ServiceSpec spec, Node node) {
    return eligibility.allows(spec, node);
  }

  public StoredBytes storedBytes() {
    return bytes;
  }

  private <T> T withinQuotas(Transaction tx, Supplier<T> request) {
    StoreTransaction whole = AdmissionRun.whole(tx);
    int start = whole.size();
    T result = request.get();
    List<Change> changes = AdmissionRun.changesSince(whole, start);
    OldVersions versions = new OldVersions(whole, changes);
    while (true) {
      try {
        checkQuotas(whole, AdmissionRun.changesSince(whole, start));
        break;
      } catch (InvalidSpecException | ConflictException full) {
        if (!versions.makeRoom()) {
          throw full;
        }
      }
    }
    if (changes.stream().anyMatch(GrowthLimits::concerns)) {
      ReadSet.unrecorded(whole, () -> checkSize(whole, changes));
    } else if (changes.stream().anyMatch(GrowthLimits::multipliesTasks)) {
      ReadSet.unrecorded(whole, () -> checkGrowth(whole, changes));
    }
    return result;
  }

  /**
   * Refuses changes whose tasks or ports would not fit into this JVM.
   *
   * @param whole the state of all scopes, with the changes applied
   */
  public void checkGrowth(State whole, List<Change> changes) {
    growth.check(whole, changes, planes.surroundings(whole));
  }

  private void checkSize(State whole, List<Change> changes) {
    NetworkSurroundings network = planes.surroundings(whole);
    growth.check(whole, changes, network);
    AddressDemand addresses = new AddressDemand(whole, network.allocation(), eligibility::allows);
    Check.of("ServiceSpec").addAll(addresses.check(changes)).orThrow();
  }

  private void checkQuotas(StoreTransaction whole, List<Change> changes) {
    // Runs the quota checks without recording what they read. When a follower forwards a write, the
    // leader uses the recorded reads to detect conflicts. That is unnecessary here, because the
    // leader repeats the quota checks itself.
    ReadSet.unrecorded(
        whole,
        () -> {
          ScopeQuotas.check(whole, changes, eligibility);
          bytes.check(whole, changes);
          requestIds.check(whole, changes);
        });
  }

  /**
   * Validates a service or network that an admission hook has changed, with the checks that the
   * original spec has already passed.
   */
  private void recheck(State whole, Change change) {
    State state = whole.in(change.latest().scope());
    if (change.after() instanceof Service service) {
      new SpecValidator(state, _ -> List.of(), List.of())
          .withClusterVolumes(volumes)
          .withEligibility(eligibility)
          .storedService((Service) change.before(), service);
    } else if (change.after() instanceof Network network) {
      SpecValidator.storedNetwork(state, network, planes.surroundings(state));
    }
  }

  private CompletableFuture<List<Proposal>> review(List<Proposal> proposals, View state) {
    CompletableFuture<List<Proposal>> left = hooks.review(proposals, state);
    Runnable abort = () -> left.completeExceptionally(new UnavailableException(StateAccess.CLOSED));
    waiting.add(abort);
    var _ = left.whenComplete((_, _) -> waiting.remove(abort));
    return left;
  }

  /**
   * Takes one request through the admission hooks. The request is run to find its changes, the
   * hooks review those changes, and the request is run again with the hooks' decisions. This
   * repeats until all changes have been reviewed.
   */
  private final class AdmissionAttempt<T, R> {
    private volatile RequestContext context;
    private final Function<Transaction, T> request;
    private final Runner<T, R> runner;
    private final Map<Proposal, Verdict> verdicts;
    private final Set<Proposal> reviewed = ConcurrentHashMap.newKeySet();

    /**
     * Whether the reads of the admission hooks are validated before the commit. The validation
     * ensures that the objects that the hooks read have not changed since. Built-in hooks do not
     * need it, because they run inside the transaction that is committed.
     */
    private volatile boolean validates = !hooks.areBuiltIn();

    private volatile boolean hasTurn;
    private volatile boolean hasRead;

    // The next two fields describe the latest execution of the request. They hold the state from
    // which it started, and whether it found that an admission hook's decision was based on
    // outdated state.
    private volatile View before = View.EMPTY;
    private volatile boolean outdated;

    AdmissionAttempt(
        RequestContext context,
        Function<Transaction, T> request,
        Runner<T, R> runner,
        Map<Proposal, Verdict> verdicts) {
      this.context = context;
      this.request = request;
      this.runner = runner;
      this.verdicts = verdicts;
    }

    /**
     * Runs the request as a dry run. A normal run checks before its commit that the data which the
     * admission hooks have read is unchanged. A dry run commits nothing, so it skips this check.
     */
    CompletionStage<R> plan() {
      validates = false;
      return run(0);
    }

    CompletionStage<R> run(int reviews) {
      return runner
          .apply(tx -> withinQuotas(tx, () -> in(tx, reviews > STRICT_REVIEWS)))
          .exceptionallyCompose(failure ->
              Failures.cause(failure) instanceof AdmissionRun.Pending pending
                  ? reviewAndRun(pending, reviews)
                  : CompletableFuture.failedFuture(failure));
    }

    private CompletionStage<R> reviewAndRun(AdmissionRun.Pending pending, int reviews) {
      if (outdated && !hasTurn) {
        return runInTurn(reviews);
      }
      // Runs the request again after the admission hooks have reviewed it. If the hooks read the
      // swarm's state and other requests are queued for review, this request joins that queue.
      // Otherwise its commit could invalidate the review of the first queued request, which might
      // then never succeed.
      return decide(pending, reviews)
          .thenCompose(_ ->
              hasRead && !hasTurn && turns.isTaken(hooks)
                  ? runInTurn(reviews + 1)
                  : run(reviews + 1));
    }

    private CompletionStage<R> runInTurn(int reviews) {
      hasTurn = true;
      return turns.inTurn(
          hooks,
          context,
          renewed -> {
            context = renewed;
            return run(reviews);
          });
    }

    /**
     * Returns a function that maps a requested change to the version of that change which the
     * admission hooks have approved. The function returns null if the hooks have not reviewed the
     * change. It also returns null if the hooks based their decision on data that has since changed
     * in {@code state}.
     */
    private Function<Proposal, @Nullable Proposal> verdictsIn(
        Transaction tx, View state, boolean specsOnly) {
      IdentityHashMap<VerdictBasis, Boolean> checked = new IdentityHashMap<>();
      return proposal -> {
        if (hooks.ignore(proposal.scope())) {
          return proposal;
        }
        Verdict verdict = verdicts.get(proposal);
        if (verdict == null) {
          return null;
        }
        boolean holds =
            checked.computeIfAbsent(
                verdict.basis(),
                basis -> {
                  // Adds the queries that the admission hooks made to the transaction's read set.
                  // If a follower forwards the write, the leader must also check that the results
                  // of these queries are unchanged.
                  ReadSet.addTo(tx, basis.reads());
                  return basis.holdsIn(state, specsOnly);
                });
        if (!holds) {
          outdated = true;
        }
        return holds ? verdict.admitted() : null;
      };
    }

    /**
     * Runs the request in a transaction, subject to the admission hooks. If all hooks are built in,
     * they are called synchronously within the transaction, so that requests keep their order. If
     * any hook is user code and still has to review the request, this method throws {@link
     * AdmissionRun.Pending} instead.
     */
    private T in(Transaction tx, boolean specsOnly) {
      StoreTransaction whole = AdmissionRun.whole(tx);
      StoreTransaction.Savepoint start = whole.savepoint();
      before = start.state();
      outdated = false;
      for (int reviews = 0; ; reviews++) {
        try {
          return new AdmissionRun(
                  context.actor(), verdictsIn(whole, start.state(), specsOnly), !hooks.areBuiltIn())
              .run(whole, () -> request.apply(tx), AdmissionChain.this::recheck);
        } catch (AdmissionRun.Pending pending) {
          if (!hooks.areBuiltIn()) {
            throw pending;
          }
          whole.rollback(start);
          requireAdmitted(decide(pending, reviews));
        }
      }
    }

    private CompletableFuture<?> decide(AdmissionRun.Pending pending, int reviews) {
      List<Proposal> asked = pending.proposals;
      if (reviews == MAX_REVIEWS || !context.mayRetry(reviews)) {
        return CompletableFuture.failedFuture(
            new ConflictException(
                ConflictException.Kind.OUT_OF_SEQUENCE,
                asked.getFirst()
                    + " was changed by another request during every admission review; try again"));
      }
      View reviewedOn = before;
      ReadSet reads = new ReadSet();
      return review(asked, validates ? reads.recording(pending.state) : pending.state)
          .thenAccept(left -> {
            List<ReadKey> keys = reads.keys();
            hasRead = !keys.isEmpty();
            VerdictBasis basis = hasRead ? new VerdictBasis(reviewedOn, keys) : VerdictBasis.NONE;
            reviewed.addAll(asked);
            for (int i = 0; i < asked.size(); i++) {
              verdicts.put(asked.get(i), new Verdict(left.get(i), basis));
            }
          });
    }
  }

  private static void requireAdmitted(CompletableFuture<?> decided) {
    try {
      decided.join();
    } catch (CompletionException refused) {
      throw Failures.cause(refused) instanceof RuntimeException cause ? cause : refused;
    }
  }

  private static <T> void end(CompletableFuture<T> result, T value, @Nullable Throwable failure) {
    if (failure == null) {
      result.complete(value);
    } else {
      result.completeExceptionally(Failures.cause(failure));
    }
  }

  /** Fails all requests that are waiting for an admission hook, and stops the hooks' threads. */
  @Override
  public void close() {
    turns.close();
    waiting.forEach(Runnable::run);
    hooks.close();
  }
}
