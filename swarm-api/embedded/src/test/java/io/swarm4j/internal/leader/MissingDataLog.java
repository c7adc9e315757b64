package io.swarm4j.internal.leader;

import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.store.Commit;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Timer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Passes commits to {@link DataWaitWarnings}, which the managers of the simulator lack. */
public final class MissingDataLog implements Consumer<Commit> {
  private final DataWaitWarnings warnings = new DataWaitWarnings();
  private final List<Consumer<Transaction>> timers = new ArrayList<>();

  @SuppressWarnings("unchecked") // The reconciler calls only Control.after.
  public MissingDataLog(View view) {
    InvocationHandler after =
        (_, _, arguments) -> {
          timers.add((Consumer<Transaction>) arguments[1]);
          return Timer.NONE;
        };
    Class<?>[] types = {Control.class};
    warnings.begin(
        (Control) Proxy.newProxyInstance(Control.class.getClassLoader(), types, after), on(view));
  }

  private static Transaction on(View view) {
    return new StoreTransaction(view, Instant.EPOCH, Integer.MAX_VALUE);
  }

  @Override
  public void accept(Commit commit) {
    warnings.reconcile(commit.changes(), on(commit.after()));
  }

  /** Runs the work that the reconciler has scheduled so far. */
  public void runTimers(View view) {
    timers.forEach(timer -> timer.accept(on(view)));
    timers.clear();
  }
}
