package io.swarm4j.internal.admission;

import io.swarm4j.agent.ExecSpec;
import io.swarm4j.assembly.internal.LeaderLink.Outcome;
import io.swarm4j.assembly.internal.LeaderLink.Write;
import io.swarm4j.assembly.internal.RequestContext;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.NetworkAccess;
import io.swarm4j.internal.SwarmOptions;
import io.swarm4j.internal.Waiting;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Network;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.scheduler.ClusterVolumes;
import io.swarm4j.store.Actor;
import io.swarm4j.store.Authored;
import io.swarm4j.store.Change;
import io.swarm4j.store.Confinement;
import io.swarm4j.store.State;
import io.swarm4j.store.StoreTransaction;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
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
 * The admission of a manager: a request's own checks ({@link SpecValidator}), then the links, then
 * the quotas of scopes.
 *
 * <p>Links of users never run on the control loop. A request that has changed something which they
 * have not seen is dropped, reviewed elsewhere, and run again under their verdicts. Thread-safe.
 */
public final class AdmissionChain implements AutoCloseable {
  /** Reviews of one request; each further one means that another request came between. */
  private static final int MAX_REVIEWS = 200;

  private final AdmissionHooks links;
  private final NetworkAccess planes;
  private final Loop timers;
  private final Time time;
  private final ClusterVolumes volumes;
  private final StoredBytes bytes;

  /** Each fails a review that is under way. */
  private final Set<Runnable> waiting = ConcurrentHashMap.newKeySet();

  /** The answers to forwarded writes by their numbers, for followers that send one again. */
  private final Map<Long, CompletableFuture<Outcome>> answers = new ConcurrentHashMap<>();

  /** Verdicts on forwarded writes: one that went stale during its review needs no second one. */
  private final Map<Proposal, Proposal> ofFollowers = new ConcurrentHashMap<>();

  /** Runs a request in a transaction, and keeps nothing of it if it throws. */
  public interface Runner<T, R> extends Function<Function<Transaction, T>, CompletionStage<R>> {}

  public AdmissionChain(SwarmOptions options, NetworkAccess planes, Loop timers) {
    String thread = "swarm-" + options.name() + "-admission";
    this.links = new AdmissionHooks(options.admission(), options.time(), thread, timers);
    this.planes = planes;
    this.timers = timers;
    this.time = options.time();
    this.volumes = options.placement().volumes();
    this.bytes =
        new StoredBytes(
            options.admission().stream().anyMatch(RestrictedProfile.class::isInstance),
            HeapGuard.of(time),
            StateCapacity.of(time));
  }

  /** Has {@code runner} run a request, as often as it takes to admit it. */
  public <T, R> CompletionStage<R> submit(
      RequestContext context, Function<Transaction, T> request, Runner<T, R> runner) {
    if (links.isEmpty()) {
      return runner.apply(tx -> withinQuotas(tx, () -> request.apply(tx)));
    }
    return new Passage<>(context, request, runner, new ConcurrentHashMap<>()).run(0);
  }

  /** The same for a request of a node. */
  public <T, R> CompletionStage<R> submit(Function<Transaction, T> request, Runner<T, R> runner) {
    return submit(RequestContext.capture(time), request, runner);
  }

  /** The same for a plan, which runs its request before it returns. */
  public <T, P> CompletionStage<P> plan(
      RequestContext context,
      Function<Transaction, T> request,
      Function<Function<Transaction, T>, P> planner) {
    return submit(
        context,
        request,
        each -> CompletableFuture.supplyAsync(() -> planner.apply(each), Runnable::run));
  }

  /** The same on the leader, for what a request did on another manager. */
  public CompletionStage<Outcome> forwarded(
      Write write, Function<Transaction, Outcome> request, Runner<Outcome, Outcome> runner) {
    if (links.isEmpty() || write.changes().size() == 0) {
      return runner.apply(tx -> withinQuotas(tx, () -> request.apply(tx)));
    }
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    CompletableFuture<Outcome> earlier = answers.putIfAbsent(write.number(), answer);
    if (earlier != null) {
      return earlier;
    }
    String caller = write.changes().authors().stream().map(Authored::actor).findFirst().orElse("");
    Passage<Outcome, Outcome> passage =
        new Passage<>(RequestContext.capture(time).as(caller), request, runner, ofFollowers);
    passage
        .run(0)
        .whenComplete(
            (outcome, failure) -> {
              Runnable forget =
                  () -> {
                    answers.remove(write.number());
                    passage.reviewed.forEach(ofFollowers::remove);
                  };
              boolean again =
                  failure == null
                      ? outcome.committed() == null
                      : Waiting.cause(failure) instanceof PermissionDeniedException;
              if (again) {
                timers.schedule(RequestContext.TIMEOUT, forget);
              } else {
                forget.run();
              }
              end(answer, outcome, failure);
            });
    return answer;
  }

  /** A command as the links admit it. */
  public CompletionStage<ExecSpec> command(View state, Task task, ExecSpec spec) {
    String caller = Actor.current().isEmpty() ? spec.actor() : Actor.current();
    Proposal asked = new Proposal(caller, task.scope(), "exec", state.nameOf(task), null, spec);
    return review(List.of(asked), Confinement.whole(state))
        .thenApply(left -> (ExecSpec) Objects.requireNonNull(left.get(0).after()));
  }

  /** Whether there are links beyond the checks that every swarm has. */
  public boolean hasLinks() {
    return !links.isEmpty();
  }

  private <T> T withinQuotas(Transaction tx, Supplier<T> request) {
    StoreTransaction whole = AdmissionRun.whole(tx);
    int start = whole.size();
    T result = request.get();
    List<Change> changes = AdmissionRun.changesSince(whole, start);
    ScopeQuotas.check(whole, changes);
    bytes.check(whole, changes);
    return result;
  }

  /** What a link has changed passes the checks that the request's own spec has passed. */
  private void recheck(State whole, Change change) {
    State state = whole.in(change.latest().scope());
    if (change.after() instanceof Service service) {
      new SpecValidator(state, container -> List.of(), List.of())
          .knowing(volumes)
          .storedService((Service) change.before(), service);
    } else if (change.after() instanceof Network network) {
      SpecValidator.storedNetwork(state, network, planes.surroundings(state));
    }
  }

  private CompletableFuture<List<Proposal>> review(List<Proposal> proposals, View state) {
    CompletableFuture<List<Proposal>> left = links.review(proposals, state);
    Runnable abort = () -> left.completeExceptionally(new UnavailableException(Host.CLOSED));
    waiting.add(abort);
    var unused = left.whenComplete((verdicts, failure) -> waiting.remove(abort));
    return left;
  }

  /** One request on its way through the chain. */
  private final class Passage<T, R> {
    private final RequestContext context;
    private final Function<Transaction, T> request;
    private final Runner<T, R> runner;
    private final Map<Proposal, Proposal> verdicts;
    private final Set<Proposal> reviewed = ConcurrentHashMap.newKeySet();

    Passage(
        RequestContext context,
        Function<Transaction, T> request,
        Runner<T, R> runner,
        Map<Proposal, Proposal> verdicts) {
      this.context = context;
      this.request = request;
      this.runner = runner;
      this.verdicts = verdicts;
    }

    CompletionStage<R> run(int reviews) {
      return runner
          .apply(tx -> withinQuotas(tx, () -> in(tx)))
          .exceptionallyCompose(
              failure ->
                  Waiting.cause(failure) instanceof AdmissionRun.Pending pending
                      ? decide(pending, reviews).thenCompose(decided -> run(reviews + 1))
                      : CompletableFuture.failedFuture(failure));
    }

    /** Built-in links answer within the turn, so requests keep their order. */
    private T in(Transaction tx) {
      StoreTransaction whole = AdmissionRun.whole(tx);
      StoreTransaction.Savepoint start = links.areBuiltIn() ? whole.savepoint() : null;
      for (int reviews = 0; ; reviews++) {
        try {
          return new AdmissionRun(context.actor(), verdicts, !links.areBuiltIn())
              .run(whole, () -> request.apply(tx), AdmissionChain.this::recheck);
        } catch (AdmissionRun.Pending pending) {
          if (start == null) {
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
                asked.get(0) + " changed each time that it was admitted; try again"));
      }
      return review(asked, pending.state)
          .thenAccept(
              left -> {
                reviewed.addAll(asked);
                for (int i = 0; i < asked.size(); i++) {
                  verdicts.put(asked.get(i), left.get(i));
                }
              });
    }
  }

  private static void requireAdmitted(CompletableFuture<?> decided) {
    try {
      decided.join();
    } catch (CompletionException refused) {
      throw Waiting.cause(refused) instanceof RuntimeException cause ? cause : refused;
    }
  }

  private static <T> void end(CompletableFuture<T> result, T value, @Nullable Throwable failure) {
    if (failure == null) {
      result.complete(value);
    } else {
      result.completeExceptionally(Waiting.cause(failure));
    }
  }

  /** Fails the requests that wait for a link. */
  @Override
  public void close() {
    waiting.forEach(Runnable::run);
    links.close();
  }
}
