package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.sim.registers.Operation.Kind;
import io.swarm4j.sim.registers.RegisterClient;
import io.swarm4j.sim.registers.Registers;
import io.swarm4j.sim.registers.Workload;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Time;
import io.swarm4j.write.internal.Forwarder;
import io.swarm4j.write.internal.ReadBarrier;
import io.swarm4j.write.internal.RequestContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the history checker detects bugs that are deliberately injected into the write path
 * and the read path.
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

  @Test
  void aDeposedLeaderThatReadsWithoutConfirmationIsFound() {
    assertFoundForSeveralSeeds(
        seed -> new Failover(seed, ReadsWithoutConfirmation::new).run(false));
  }

  @Test
  void aFollowerThatAppliesAnEntryThatIsLaterLostIsFound() {
    assertFoundForSeveralSeeds(seed -> new Failover(seed, sound -> sound).run(true));
  }

  /** Requires three seeds whose history is rejected with the defect and accepted without it. */
  private static void assertFoundForSeveralSeeds(LongFunction<List<String>> violationsWithDefect) {
    int found = 0;
    for (long seed = 1; seed <= 20 && found < 3; seed++) {
      List<String> violations = violationsWithDefect.apply(seed);
      if (!violations.isEmpty()) {
        assertThat(violations.get(0)).contains("no order of the calls explains");
        assertThat(new Failover(seed, sound -> sound).run(false))
            .as("seed %d without the defect", seed)
            .isEmpty();
        found++;
      }
    }
    assertThat(found).as("seeds that reveal the defect").isEqualTo(3);
  }

  private static void assertFound(Function<ReplicaBackend, StateAccess> defect) {
    Simulation simulation = new Simulation(new Engine(defect), HistoryStory.scenario());

    assertThat(
            LongStream.rangeClosed(1, 20)
                .mapToObj(seed -> simulation.run(seed).violation())
                .filter(Objects::nonNull)
                .findFirst())
        .hasValueSatisfying(found -> {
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

  /**
   * Records the history of a register while the leader and one follower are cut off from the other
   * three managers. With five managers, an entry can reach a follower without reaching a majority.
   *
   * <p>Each manager has a client that only reads. The clients of {@link HistoryStory} all write, so
   * on the minority's side they soon wait for a commit and read no more.
   */
  private static final class Failover implements SimulatedParts {
    private static final List<String> MANAGERS = List.of("m1", "m2", "m3", "m4", "m5");

    private final long seed;
    private final Engine engine;
    private final Map<String, SimulatedLog> logs = new HashMap<>();
    private final Map<String, Consumer<LogEntry>> proposalListeners = new HashMap<>();

    Failover(long seed, Function<ReplicaBackend, StateAccess> access) {
      this.seed = seed;
      this.engine = new Engine(access);
    }

    @Override
    public List<? extends Reconciler> components() {
      return engine.components();
    }

    @Override
    public void bootstrap(Transaction tx, Ids ids) {
      engine.bootstrap(tx, ids);
    }

    @Override
    public Log log(String machine, Log log) {
      logs.put(machine, (SimulatedLog) log);
      return new DisturbedLog(log) {
        @Override
        protected void entry(Replica replica, LogEntry entry) {
          replica.committed(entry);
        }

        @Override
        public CompletionStage<Void> propose(LogEntry entry) {
          proposalListeners.getOrDefault(machine, _ -> {}).accept(entry);
          return super.propose(entry);
        }
      };
    }

    /**
     * Runs the failover and returns the violations of linearizability.
     *
     * @param appliesUncommitted whether the follower applies the entries that only the minority
     *     stores. This turns the supervision off, which would report the diverged replicas before
     *     the history is checked
     */
    List<String> run(boolean appliesUncommitted) {
      SimulationOptions options =
          SimulationOptions.of(this)
              .managers(MANAGERS.size())
              .workers(0)
              .supervised(!appliesUncommitted)
              .seed(seed)
              .build();
      try (SimulatedCluster cluster = SimulatedCluster.create(options)) {
        cluster.open();
        Workload workload = new Workload(List.of(Kind.RECORD), cluster.chance().fork());
        List<RegisterClient> connections = new ArrayList<>();
        for (String name : MANAGERS) {
          SimulatedMachine machine = cluster.machine(name);
          RegisterClient connection =
              engine.connect(
                  cluster.time(), machine.manager, machine.forwarder, machine.reads, name);
          connections.add(connection);
          new Client(cluster, workload, connection, name + "/reader", false).scheduleCall();
          new Client(cluster, workload, connection, name + "/writer", true).scheduleCall();
        }
        cluster.pass(Duration.ofSeconds(1));
        replaceLeader(cluster, appliesUncommitted);
        List<String> violations = workload.violations();
        connections.forEach(RegisterClient::close);
        return violations;
      }
    }

    private void replaceLeader(SimulatedCluster cluster, boolean appliesUncommitted) {
      String leader = cluster.leaderName();
      List<String> majority = new ArrayList<>(MANAGERS);
      majority.remove(leader);
      String follower = majority.remove(0);
      if (appliesUncommitted) {
        SimulatedLog log = logs.get(follower);
        proposalListeners.put(
            leader, entry -> log.loop.execute(() -> log.replica().committed(entry)));
      }

      // The majority still answers heartbeats, so reads succeed, but it stores no new entry.
      List<InjectedFault> disks = majority.stream().map(InjectedFault::hangingDisk).toList();
      disks.forEach(disk -> disk.begin(cluster));
      cluster.pass(Duration.ofMillis(900));

      // The majority elects a leader that lacks those entries. The old leader notices this late.
      cluster.network().partition(List.of(leader, follower), majority);
      disks.forEach(disk -> disk.end(cluster));
      cluster.pass(Duration.ofSeconds(4));
      assertThat(cluster.leaderName()).isIn(majority);
    }
  }

  /** A client that makes one call at a time, with a random pause before each call. */
  private record Client(
      SimulatedCluster cluster,
      Workload workload,
      RegisterClient connection,
      String name,
      boolean mayWrite) {
    void scheduleCall() {
      Duration longestPause = Duration.ofMillis(mayWrite ? 1_000 : 200);
      cluster.users().schedule(cluster.chance().between(Duration.ZERO, longestPause), this::call);
    }

    private void call() {
      Workload.Invocation call = workload.begin(name, mayWrite);
      connection
          .perform(call.operation())
          .whenComplete((result, failure) -> {
            if (failure == null) {
              workload.end(call, result);
              scheduleCall();
            } else {
              cluster.supervision().breach("no call fails unexpectedly", name + ": " + failure);
            }
          });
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

  /** A manager that skips the read barrier for as long as it believes that it is the leader. */
  private static final class ReadsWithoutConfirmation extends Defective {
    ReadsWithoutConfirmation(ReplicaBackend sound) {
      super(sound);
    }

    @Override
    public <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request) {
      return sound.submit(context, request);
    }

    @Override
    public CompletionStage<?> caughtUp() {
      return isLeading() ? CompletableFuture.completedFuture(null) : sound.caughtUp();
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
          .handle((value, refusal) ->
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
