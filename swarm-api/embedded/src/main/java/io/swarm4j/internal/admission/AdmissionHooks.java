package io.swarm4j.internal.admission;

import io.swarm4j.Admission;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls a manager's admission hooks in turn until every hook has accepted the final form of the
 * specs that are to be stored.
 *
 * <p>A hook may change a spec, in which case all other hooks review the spec again, up to a limited
 * number of passes. User hooks run on a dedicated thread pool, and a hook that fails or exceeds its
 * time limit causes the request to be rejected. The built-in {@link RestrictedProfile} runs on the
 * calling thread.
 *
 * <p>This class keeps no state between reviews and is thread-safe.
 */
final class AdmissionHooks implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AdmissionHooks.class);

  /**
   * The maximum number of passes through all admission hooks. If the hooks still change the spec
   * after that, the request is rejected.
   */
  private static final int MAX_PASSES = 4;

  private static final Duration MAX_LIMIT = Duration.ofSeconds(20);

  private final List<Admission> hooks;
  private final List<Duration> limits;
  private final boolean virtual;
  private final BlockingWork work;
  private final Eligibility eligibility;

  AdmissionHooks(
      List<Admission> hooks, Time time, String thread, Loop timers, Eligibility eligibility) {
    this.eligibility = eligibility;
    this.hooks = List.copyOf(hooks);
    this.limits = hooks.stream().map(Admission::timeLimit).toList();
    Check check = Check.of("Admission");
    limits.forEach(limit ->
        check.that(
            limit.toMillis() > 0 && limit.compareTo(MAX_LIMIT) <= 0,
            "timeLimit",
            limit,
            "1ms to 20s, because a follower waits 30s for the leader"));
    check.orThrow();
    this.virtual = time instanceof VirtualTime;
    this.work = new BlockingWork(virtual ? new RealTime() : time, thread, timers);
  }

  boolean isEmpty() {
    return hooks.isEmpty();
  }

  /**
   * Returns whether all admission hooks are built in rather than user code. In that case {@link
   * #review} completes synchronously and may be called on any thread.
   */
  boolean areBuiltIn() {
    return hooks.stream().allMatch(RestrictedProfile.class::isInstance);
  }

  /** Checks whether no hook looks at the requests of a scope. */
  boolean ignore(String scope) {
    return hooks.stream()
        .allMatch(hook -> hook instanceof RestrictedProfile profile && !profile.covers(scope));
  }

  /**
   * Has all hooks review the proposals, and returns the proposals in the same order with any
   * changes that the hooks made. The future fails if a hook rejects a proposal.
   */
  CompletableFuture<List<Proposal>> review(List<Proposal> proposals, View state) {
    return reviewFrom(0, 0, proposals, state);
  }

  /**
   * Calls the admission hooks one after another, starting again with the first after the last. The
   * calls end when every hook has accepted the proposed specs in their final form.
   *
   * @param step the number of hook calls made so far
   * @param agreed the number of consecutive hooks that have accepted the proposed specs in their
   *     current form
   */
  private CompletableFuture<List<Proposal>> reviewFrom(
      int step, int agreed, List<Proposal> proposals, View state) {
    if (agreed == hooks.size()) {
      return CompletableFuture.completedFuture(proposals);
    }
    if (step == MAX_PASSES * hooks.size()) {
      return CompletableFuture.failedFuture(
          new PermissionDeniedException(
              "the admission hooks keep changing "
                  + names(proposals)
                  + "; a hook must not change its own result again or undo the change of another"
                  + " hook"));
    }
    return callWithTimeout(step % hooks.size(), proposals, state)
        .thenCompose(
            left -> reviewFrom(step + 1, left.equals(proposals) ? agreed + 1 : 1, left, state));
  }

  private CompletableFuture<List<Proposal>> callWithTimeout(
      int index, List<Proposal> proposals, View state) {
    if (hooks.get(index) instanceof RestrictedProfile) {
      return CompletableFuture.supplyAsync(() -> call(index, proposals, state), Runnable::run);
    }
    Duration limit = limits.get(index);
    Callable<Optional<List<Proposal>>> call = () -> Optional.of(call(index, proposals, state));
    return (virtual ? awaited(limit, call) : work.callWithin(limit, call, Optional::empty))
        .thenApply(answer -> answer.orElseThrow(() -> timedOut(index, proposals, limit)));
  }

  /**
   * Runs a hook call on a real thread and blocks until it returns or times out. Virtual time does
   * not advance meanwhile, so that a simulation remains reproducible from its seed.
   */
  private <T> CompletableFuture<Optional<T>> awaited(Duration limit, Callable<Optional<T>> call) {
    CompletableFuture<Optional<T>> answer = work.callUntilDone(call);
    try {
      answer.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      answer.completeExceptionally(stop);
    } catch (ExecutionException | TimeoutException failedOrLate) {
      // Completes the answer as empty after a timeout. If the hook has failed instead, the answer
      // keeps that failure.
      answer.complete(Optional.empty());
    }
    return answer;
  }

  /**
   * Calls one hook for each proposal and returns the resulting proposals. The validation faults of
   * all proposals are collected into a single exception.
   */
  private List<Proposal> call(int index, List<Proposal> proposals, View state) {
    List<Proposal> left = new ArrayList<>();
    List<Fault> faults = new ArrayList<>();
    for (Proposal proposal : proposals) {
      HookRequest request = new HookRequest(proposal, state, eligibility);
      try {
        hooks.get(index).review(request);
      } catch (InvalidSpecException refused) {
        for (Fault fault : refused.faults()) {
          faults.add(proposals.size() == 1 ? fault : fault.under(proposal.name()));
        }
      } catch (PermissionDeniedException refused) {
        throw refused;
      } catch (Exception | Error failure) {
        throw failed(index, proposal, failure);
      }
      left.add(request.proposal());
    }
    if (!faults.isEmpty()) {
      throw new InvalidSpecException(faults);
    }
    return left;
  }

  /**
   * Logs an unexpected failure of a hook and returns the exception for the caller. A tenant is not
   * shown the failure's message, which may contain data of other tenants.
   */
  private static PermissionDeniedException failed(int index, Proposal proposal, Throwable failure) {
    String text = proposal + " is not admitted: admission hook " + (index + 1) + " failed";
    LOG.warn("scope='{}': {}", proposal.scope(), text, failure);
    return proposal.scope().isEmpty()
        ? new PermissionDeniedException(text + " with " + failure, failure)
        : new PermissionDeniedException(text + "; the manager's log says why");
  }

  private static PermissionDeniedException timedOut(
      int index, List<Proposal> asked, Duration limit) {
    String text =
        names(asked)
            + " is not admitted: admission hook "
            + (index + 1)
            + " did not answer within "
            + Durations.rounded(limit);
    LOG.warn("scope='{}': {}", asked.getFirst().scope(), text);
    return new PermissionDeniedException(text + "; try again");
  }

  private static String names(List<Proposal> proposals) {
    return (proposals.size() == 1 ? "" : "the request with ") + proposals.getFirst();
  }

  @Override
  public void close() {
    work.close();
  }
}
