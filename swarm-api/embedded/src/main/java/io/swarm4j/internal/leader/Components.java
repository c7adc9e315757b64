package io.swarm4j.internal.leader;

import io.swarm4j.assembly.internal.ManagerAssembly;
import io.swarm4j.internal.admission.CronCalendar;
import io.swarm4j.internal.admission.Readmission;
import io.swarm4j.internal.network.ManagerNetwork;
import io.swarm4j.internal.queue.CallQueue;
import io.swarm4j.internal.queue.RequestStarter;
import io.swarm4j.internal.workers.DeclaredServices;
import io.swarm4j.internal.workers.ScheduleWarnings;
import io.swarm4j.internal.workers.WorkerPauses;
import io.swarm4j.network.internal.allocator.Allocator;
import io.swarm4j.network.internal.allocator.AllocatorOptions;
import io.swarm4j.network.internal.allocator.OverlayKeys;
import io.swarm4j.orchestrator.internal.Capacity;
import io.swarm4j.orchestrator.internal.ConstraintEnforcer;
import io.swarm4j.orchestrator.internal.DependencyGate;
import io.swarm4j.orchestrator.internal.GuestTasks;
import io.swarm4j.orchestrator.internal.JobScheduler;
import io.swarm4j.orchestrator.internal.LocalData;
import io.swarm4j.orchestrator.internal.PayloadChanges;
import io.swarm4j.orchestrator.internal.Preemption;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.orchestrator.internal.RestartSupervisor;
import io.swarm4j.orchestrator.internal.ServiceOrchestrator;
import io.swarm4j.orchestrator.internal.TaskReaper;
import io.swarm4j.orchestrator.internal.Updater;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.scheduler.internal.Rebalancer;
import io.swarm4j.scheduler.internal.Scheduler;
import io.swarm4j.store.internal.Log;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Creates the reconcilers of a manager, other than its dispatcher, in the order in which they run.
 *
 * <p>Embedded swarms, node processes, dry runs and the simulator all use this list, so they behave
 * alike. The class is stateless, and the reconcilers run on the manager's control loop.
 */
public final class Components {
  private Components() {}

  /**
   * Assembles a manager that runs on the given event loop and packs its history on a separate
   * thread.
   *
   * @param thread the name of the thread of {@code loop}
   * @param first additional reconcilers that run before the standard reconcilers
   * @param closing whether the whole swarm is closing, so that no enqueued request may start
   */
  public static ManagerAssembly manager(
      String thread,
      Time time,
      Loop loop,
      Log log,
      ManagerNetwork network,
      PlacementOptions placement,
      Capacity capacity,
      List<Reconciler> first,
      BooleanSupplier closing) {
    List<Reconciler> all = new ArrayList<>(first);
    all.addAll(of(network.allocation(), placement, capacity, closing));
    all.add(new DataWaitWarnings());
    Eligibility eligibility = new Eligibility(placement.filters());
    ManagerAssembly assembly =
        new ManagerAssembly(
            time,
            loop,
            time.newChance(),
            log,
            network,
            (state, made) -> Readmission.holds(state, made, eligibility),
            all);
    network.follow(assembly.manager());
    return assembly.packingHistoryOn(thread + "-history");
  }

  /** Creates the standard reconcilers that every manager runs, in their order of execution. */
  public static List<Reconciler> of(
      AllocatorOptions allocation, PlacementOptions placement, Capacity capacity) {
    return of(allocation, placement, capacity, () -> false);
  }

  private static List<Reconciler> of(
      AllocatorOptions allocation,
      PlacementOptions placement,
      Capacity capacity,
      BooleanSupplier closing) {
    RestartSupervisor restarts = new RestartSupervisor();
    Eligibility eligibility = new Eligibility(placement.filters());
    Scheduler scheduler = new Scheduler(placement);
    return List.of(
        new Owners(),
        restarts,
        LocalData.keeper(restarts),
        new WorkerPauses(),
        new DeclaredServices(),
        new PayloadChanges(),
        new JobScheduler(CronCalendar.INSTANCE),
        new ScheduleWarnings(),
        new CallQueue(eligibility),
        // The updater must precede the reconcilers that replace tasks. If a failed task makes the
        // updater pause an update, they then already see the pause.
        new Updater(restarts),
        new RequestStarter(eligibility, closing),
        new ServiceOrchestrator(restarts, capacity),
        new DependencyGate(),
        new ConstraintEnforcer(restarts),
        new Allocator(allocation),
        new OverlayKeys(Chance.secure()),
        scheduler,
        new GuestTasks(),
        new Rebalancer(restarts, placement),
        new Preemption(restarts, scheduler::findVictims),
        new TaskReaper(),
        new Receipts(),
        new ScopeReaper());
  }
}
