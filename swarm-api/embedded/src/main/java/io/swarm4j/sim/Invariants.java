package io.swarm4j.sim;

import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Provides the orchestrator's invariants, and methods that check them against a real or simulated
 * swarm.
 */
public final class Invariants {
  private Invariants() {}

  /**
   * Returns new instances of the orchestrator's invariants. Some of them remember earlier commits,
   * so use each list for one swarm only.
   */
  public static List<Invariant> ofCore() {
    return List.of(
        new SlotsAreNotShared(),
        new StatesOnlyMoveForward(),
        new EveryTaskHasAReason(),
        new CapacityIsKept(),
        new QuotasAreKept(),
        new UpdatesKeepTheirPace(),
        new MovesKeepTheirBudget(),
        new JobsAreCounted(),
        new PayloadsAreVersioned(),
        new HistoryIsLimited(),
        new SlotsReturnToTheirData(),
        new AttemptsAreCrashes(),
        new ScalingDownSparesTheHealthy(),
        new RollbacksLeadToWhatWorked(),
        new HeldReleasesAreWhole(),
        new AllocationsAreUnique());
  }

  /**
   * Returns a listener that checks every commit of a running swarm. Pass it to {@code Swarm.watch}.
   *
   * @param invariants new instances that are not used for any other swarm
   * @param breach receives a description of each violation, and is also notified if the listener
   *     falls behind and misses commits
   */
  public static ChangeFeed.Listener watcher(List<Invariant> invariants, Consumer<String> breach) {
    return new ChangeFeed.Listener() {
      @Override
      public void changed(Commit commit, List<Change> changes) {
        for (Invariant invariant : invariants) {
          invariant.check(commit, text -> breach.accept(invariant.name() + ": " + text));
        }
      }

      @Override
      public void lost(long revision) {
        breach.accept(
            "changes after revision "
                + revision
                + " were not checked, because the watcher fell behind");
      }
    };
  }

  /**
   * Checks a single state, such as the current view of a running swarm.
   *
   * @return a description of each violation, or an empty list if all invariants hold
   */
  public static List<String> check(List<Invariant> invariants, State state) {
    List<String> breaches = new ArrayList<>();
    for (Invariant invariant : invariants) {
      invariant.check(state, breach -> breaches.add(invariant.name() + ": " + breach));
    }
    return breaches;
  }
}
