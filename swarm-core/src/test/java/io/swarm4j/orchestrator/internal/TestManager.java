package io.swarm4j.orchestrator.internal;

import io.swarm4j.dispatcher.internal.Dispatcher;
import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.util.List;

/**
 * A manager with the real reconcilers of swarm-core, and {@link PlainPlacement} in place of the
 * scheduler.
 */
final class TestManager {
  final Loop loop;
  final Store store;
  final Dispatcher dispatcher;
  final ControlLoop control;
  final Updater updater;

  /**
   * How often the reconcilers were started. More starts than leadership changes mean that a turn of
   * the control loop failed.
   */
  int begins;

  TestManager(VirtualTime time, Log log, EndpointGate gate) {
    this(time, log, gate, Capacity.UNLIMITED);
  }

  TestManager(VirtualTime time, Log log, EndpointGate gate, Capacity capacity) {
    loop = time.newLoop("manager");
    store = new Store(loop, log);
    dispatcher = new Dispatcher(store, loop, gate);
    RestartSupervisor restarts = new RestartSupervisor();
    updater = new Updater(restarts);
    control =
        new ControlLoop(
            store,
            loop,
            time.newChance(),
            List.of(
                dispatcher,
                restarts,
                new JobScheduler(new HourlyCalendar()),
                updater,
                new ServiceOrchestrator(restarts, capacity),
                new DependencyGate(),
                new ConstraintEnforcer(restarts),
                new PlainPlacement(),
                new TaskReaper(),
                new Beginnings()));
    dispatcher.attach(control);
    store.open();
    time.settle();
  }

  boolean isLeading() {
    return control.isLeading();
  }

  /** Shuts the manager down gracefully, so that the next manager becomes the leader. */
  void close(VirtualTime time) {
    loop.execute(control::close);
    time.settle();
    store.close();
    time.settle();
    loop.close();
  }

  private final class Beginnings implements Reconciler {
    @Override
    public void begin(Control present, Transaction tx) {
      begins++;
    }

    @Override
    public void reconcile(List<Change> changes, Transaction tx) {}

    @Override
    public void end() {}
  }
}
