package io.swarm4j.internal.faults;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.internal.ContainerAbilities;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.faults.LocalTasks.LocalTask;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.network.internal.BackendRelays.PortCloser;
import io.swarm4j.store.View;
import io.swarm4j.time.internal.Callbacks;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Keeps services and slots down. The tasks that an outage kills report that they were shut down, so
 * that the managers replace them whatever the restart policy says. The successors keep the slots
 * and their files, but do not start until the outage ends.
 *
 * <p>For this purpose, agents see each container through a {@link Gate}. This class is thread-safe.
 */
final class Outages {
  private final Waiting waiting;
  private final List<Outage> active = new ArrayList<>();
  private final Map<TaskId, Gate> gates = new LinkedHashMap<>();
  private volatile PortCloser ports = _ -> CompletableFuture.completedFuture(null);

  Outages(Waiting waiting) {
    this.waiting = waiting;
  }

  void closePortsWith(PortCloser closer) {
    ports = closer;
  }

  /** Returns the container that the task's agent must use. */
  Container guard(LocalTask task) {
    Gate gate = new Gate(task);
    synchronized (this) {
      gates.put(task.id(), gate);
    }
    Callbacks.whenComplete(task.container().exit(), (_, _) -> forget(gate));
    // The agent recognizes the abilities of a container by its interfaces, so the proxy keeps them.
    Set<Class<?>> types = new LinkedHashSet<>(List.of(Container.class));
    for (Class<?> type = task.container().getClass(); type != null; type = type.getSuperclass()) {
      for (Class<?> implemented : type.getInterfaces()) {
        if (implemented.getPackageName().equals(ContainerAbilities.class.getPackageName())) {
          types.add(implemented);
        }
      }
    }
    return (Container)
        Proxy.newProxyInstance(
            Container.class.getClassLoader(), types.toArray(Class<?>[]::new), gate);
  }

  /**
   * Sets the reason with which the exit of a killed task is reported, or null for the runtime's own
   * reason.
   */
  synchronized void markKilled(TaskId task, @Nullable Reason reason) {
    Gate gate = gates.get(task);
    if (gate != null) {
      gate.killedAs = reason;
    }
  }

  private synchronized void forget(Gate gate) {
    gates.remove(gate.task.id(), gate);
  }

  /**
   * Holds back the further tasks of a service or slot, and closes the service's published ports if
   * no slot is left. The caller must kill the outage's victims. This method blocks.
   */
  Outage begin(FaultTarget target) {
    Outage outage;
    synchronized (this) {
      outage =
          new Outage(
              target,
              gates.values().stream()
                  .filter(gate -> gate.admitted.isDone() && target.test(gate.task.peer()))
                  .toList());
      active.add(outage);
    }
    try {
      for (Gate gate : outage.running) {
        // A task can be killed only after its start has completed.
        waiting.join(gate.start().handle((_, _) -> true).toCompletableFuture());
        gate.evicted = true;
      }
      updatePorts();
    } catch (RuntimeException failure) {
      outage.cancel();
      throw failure;
    }
    return outage;
  }

  private void updatePorts() {
    CompletionStage<?> applied;
    synchronized (this) {
      List<FaultTarget> targets = active.stream().map(outage -> outage.target).toList();
      applied = ports.closeOnly(view -> targets.isEmpty() ? Set.of() : servicesDown(view, targets));
    }
    waiting.join(applied.thenApply(_ -> true).toCompletableFuture());
  }

  private static Set<ServiceId> servicesDown(View view, List<FaultTarget> targets) {
    Set<ServiceId> down = new HashSet<>();
    for (Service service : view.services()) {
      String name = service.qualifiedName();
      if (targets.contains(new FaultTarget(FaultTarget.Kind.SERVICE, name))
          || (!view.slotsOf(service.id()).isEmpty()
              && view.slotsOf(service.id()).stream()
                  .allMatch(slot ->
                      targets.contains(
                          new FaultTarget(FaultTarget.Kind.SLOT, name + "." + slot))))) {
        down.add(service.id());
      }
    }
    return down;
  }

  private synchronized boolean isDown(Peer task) {
    return active.stream().anyMatch(outage -> outage.target.test(task));
  }

  /** Starts the tasks whose agents have asked for it, unless an outage holds them back. */
  private synchronized void admit(List<Gate> candidates) {
    for (Gate gate : candidates) {
      if (gate.wanted && !isDown(gate.task.peer())) {
        gate.admitted.complete(true);
      }
    }
  }

  /** The outage of one service or slot. */
  final class Outage {
    private final FaultTarget target;
    private final List<Gate> running;

    private Outage(FaultTarget target, List<Gate> running) {
      this.target = target;
      this.running = running;
    }

    /** Returns the tasks that were started before the outage and have not exited. */
    List<LocalTask> victims() {
      return running.stream()
          .filter(gate -> !gate.exit.toCompletableFuture().isDone())
          .map(gate -> gate.task)
          .toList();
    }

    /** Ends an outage whose victims could not be killed. */
    void cancel() {
      running.forEach(gate -> gate.evicted = false);
      end();
    }

    void end() {
      synchronized (Outages.this) {
        active.remove(this);
        admit(List.copyOf(gates.values()));
      }
      updatePorts();
    }
  }

  /** Forwards all calls to a container, but delays its start and explains its exit. */
  private final class Gate implements InvocationHandler {
    private final LocalTask task;
    private final CompletableFuture<Boolean> admitted = new CompletableFuture<>();
    private final CompletionStage<?> started;
    private final CompletionStage<Container.Exit> exit;
    private volatile boolean wanted;
    private volatile boolean evicted;

    private volatile @Nullable Reason killedAs;

    Gate(LocalTask task) {
      this.task = task;
      this.started = admitted.thenCompose(_ -> task.container().start());
      this.exit = task.container().exit().thenApply(this::explain);
    }

    private Container.Exit explain(Container.Exit real) {
      if (evicted) {
        return new Container.Exit(real.code(), false, "", TaskEnds.OUTAGE, null);
      }
      Reason reason = killedAs;
      return reason != null && real.code() != 0
          ? new Container.Exit(real.code(), false, real.message(), reason, null)
          : real;
    }

    CompletionStage<?> start() {
      wanted = true;
      admit(List.of(this));
      return started;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
        throws Throwable {
      try {
        return switch (method.getName()) {
          case "start" -> start();
          case "exit" -> exit;
          case "equals" -> arguments != null && proxy == arguments[0];
          default -> method.invoke(task.container(), arguments);
        };
      } catch (InvocationTargetException thrown) {
        throw thrown.getTargetException();
      }
    }
  }
}
