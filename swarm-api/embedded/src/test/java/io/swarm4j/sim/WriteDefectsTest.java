package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.dispatcher.Manager;
import io.swarm4j.internal.SimulatedEngine;
import io.swarm4j.internal.StateAccess;
import io.swarm4j.internal.api.Registers;
import io.swarm4j.internal.assembly.ReplicaBackend;
import io.swarm4j.orchestrator.Reconciler;
import io.swarm4j.sim.internal.RegisterClient;
import io.swarm4j.store.StoreTransaction;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Time;
import io.swarm4j.write.internal.Forwarder;
import io.swarm4j.write.internal.ReadBarrier;
import io.swarm4j.write.internal.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the history checker detects bugs that are deliberately injected into the write path.
 */
class WriteDefectsTest {
  @Test
  void aFollowerThatAnswersFromItsCopyIsFound() {
    assertFound(AnswersFromItsCopy::new);
  }

  @Test
  void twoValuesInOneRevisionAreFound() {
    assertFound(SharesRevisions::new);
  }

  private static void assertFound(Function<ReplicaBackend, StateAccess> defect) {
    Simulation simulation = new Simulation(new Engine(defect), HistoryStory.scenario());

    assertThat(
            LongStream.rangeClosed(1, 20)
                .mapToObj(seed -> simulation.run(seed).violation())
                .filter(Objects::nonNull)
                .findFirst())
        .hasValueSatisfying(
            found -> {
              assertThat(found.invariant()).isEqualTo(HistoryStory.INVARIANT);
              assertThat(found.breach()).contains("no order of the calls explains");
            });
  }

  private record Engine(Function<ReplicaBackend, StateAccess> defect)
      implements SimulatedParts, RegisterClient.Factory {
    @Override
    public List<? extends Reconciler> components() {
      return new SimulatedEngine().components();
    }

    @Override
    public void bootstrap(Transaction tx, Ids ids) {
      new SimulatedEngine().bootstrap(tx, ids);
    }

    @Override
    public RegisterClient connect(
        Time time, Manager manager, Forwarder forwarder, ReadBarrier reads, String node) {
      ReplicaBackend sound = new ReplicaBackend(manager, forwarder, reads);
      return Registers.of(time, defect.apply(sound), sound, node);
    }
  }

  abstract static class Defective implements StateAccess {
    final ReplicaBackend sound;

    Defective(ReplicaBackend sound) {
      this.sound = sound;
    }

    @Override
    public Manager manager() {
      return sound.manager();
    }

    @Override
    public CompletionStage<?> caughtUp() {
      return sound.caughtUp();
    }
  }

  /**
   * A follower that confirms a request by itself if the request changes nothing in its own replica.
   */
  private static final class AnswersFromItsCopy extends Defective {
    AnswersFromItsCopy(ReplicaBackend sound) {
      super(sound);
    }

    @Override
    public <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request) {
      StoreTransaction copy =
          new StoreTransaction(known(), manager().loop().now(), Integer.MAX_VALUE);
      return CompletableFuture.completedFuture(copy)
          .thenApply(request)
          .handle(
              (value, refusal) ->
                  refusal == null && copy.size() == 0 && !isLeading()
                      ? CompletableFuture.completedFuture(value)
                      : sound.submit(context, request))
          .thenCompose(answer -> answer);
    }
  }

  /**
   * A leader that commits simultaneous requests in one revision, even if they write the same
   * object.
   */
  static final class SharesRevisions extends Defective {
    private final List<Held<?>> held = new ArrayList<>();

    SharesRevisions(ReplicaBackend sound) {
      super(sound);
    }

    @Override
    public <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request) {
      if (!isLeading()) {
        return sound.submit(context, request);
      }
      Held<T> one = new Held<>(request);
      held.add(one);
      manager().loop().execute(() -> flush(context));
      return one.result;
    }

    private void flush(RequestContext context) {
      List<Held<?>> all = List.copyOf(held);
      held.clear();
      sound
          .submit(
              context,
              tx -> {
                all.forEach(one -> one.run(tx));
                return true;
              })
          .whenComplete((done, failure) -> all.forEach(one -> one.answer(failure)));
    }
  }

  private static final class Held<T> {
    final CompletableFuture<T> result = new CompletableFuture<>();
    private final Function<Transaction, T> request;
    private Runnable answer;

    Held(Function<Transaction, T> request) {
      this.request = request;
    }

    void run(Transaction tx) {
      try {
        T value = request.apply(tx);
        answer = () -> result.complete(value);
      } catch (RuntimeException refusal) {
        answer = () -> result.completeExceptionally(refusal);
      }
    }

    void answer(Throwable failure) {
      if (failure == null) {
        answer.run();
      } else {
        result.completeExceptionally(failure);
      }
    }
  }
}
