package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Demand;
import io.swarm4j.store.internal.Footprint;
import io.swarm4j.store.internal.ServiceIndex;
import io.swarm4j.store.internal.StoredKind;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * Estimates the heap that the services of a swarm take once all their tasks exist, and limits it to
 * a share of this JVM's heap.
 *
 * <p>Admission refuses growth beyond {@link #budget}. A state can exceed the budget nevertheless,
 * because an earlier release or a larger heap has accepted it. It then runs unchanged, unless it is
 * <em>oversized</em>, which means that its tasks would not fit even without their history. In that
 * case, {@link #slotLimits} keeps the largest services from exhausting the heap.
 *
 * @param heap the maximum size of the heap
 * @param agentBytes the heap that a task takes on its node, also after it has ended
 * @param shared whether other processes run a share of the tasks
 */
public record Capacity(long heap, int agentBytes, boolean shared) {
  /** The capacity under virtual time, where only the seed may decide what happens. */
  public static final Capacity UNLIMITED = new Capacity(Long.MAX_VALUE, 0, false);

  /** The heap that an empty swarm and a small application need. */
  private static final long BASE_BYTES = 32L << 20;

  private static final double SHARE = 0.6;

  /** Divides the budget into the part that remains for tasks however much data is stored. */
  private static final int BUDGET_PER_RESERVE = 16;

  private static final int JAVA_TASK_BYTES = 4096;
  private static final int OTHER_TASK_BYTES = 1408;
  private static final int SOCKET_BYTES = 2048;
  private static final int ROUTE_BYTES = 400;

  /** A longer history counts like this one, because few slots fill it. */
  private static final int COUNTED_HISTORY = 5;

  /** The tasks that a slot has while its task is replaced. */
  private static final int LEAST_TASKS_OF_SLOT = 2;

  /** Returns the capacity of a swarm whose nodes all run in this JVM. */
  public static Capacity ofEmbedded(Time time, boolean hasJavaTasks) {
    return of(time, hasJavaTasks ? JAVA_TASK_BYTES : OTHER_TASK_BYTES, false);
  }

  /** Returns the capacity of a manager whose JVM runs one node. */
  public static Capacity ofNode(Time time) {
    return of(time, JAVA_TASK_BYTES, true);
  }

  private static Capacity of(Time time, int agentBytes, boolean shared) {
    return time instanceof VirtualTime
        ? UNLIMITED
        : new Capacity(Runtime.getRuntime().maxMemory(), agentBytes, shared);
  }

  /** Returns the bytes that all services may take beside the data that a state has. */
  public long budget(State state) {
    long whole = (long) (SHARE * Math.max(heap - BASE_BYTES, heap / 2));
    return Math.max(whole - ServiceIndex.dataBytes(state), whole / BUDGET_PER_RESERVE);
  }

  /**
   * Returns the bytes that a demand takes.
   *
   * @param nodes the number of nodes on which a global service has a task
   * @param sockets the number of sockets that this JVM opens for the demand's ports
   */
  public double bytes(State state, Demand demand, int nodes, long sockets) {
    return bytesOfTasks(state, demand, nodes, tasksOfSlot(state)) + (double) sockets * SOCKET_BYTES;
  }

  private double bytesOfTasks(State state, Demand demand, int nodes, int tasksOfSlot) {
    double slots = demand.replicas() + (double) demand.globals() * nodes;
    return (slots * tasksOfSlot + demand.completions()) * taskBytes(state)
        + (double) demand.routes() * ROUTE_BYTES;
  }

  /** Returns the number of replicas without ports that fit into the budget. */
  public long replicas(State state) {
    return budget(state) / taskBytes(state) / tasksOfSlot(state);
  }

  private int taskBytes(State state) {
    int processes = shared ? Math.max(1, ServiceIndex.count(state, StoredKind.NODE)) : 1;
    return Footprint.TASK_BYTES + agentBytes / processes;
  }

  private static int tasksOfSlot(State state) {
    return tasksOfSlot(state.cluster());
  }

  /** Returns the number of tasks that each slot counts with, including its history. */
  public static int tasksOfSlot(Cluster cluster) {
    int history = cluster.spec().taskHistoryLimit();
    return Math.clamp(
        (history < 0 ? COUNTED_HISTORY : history) + 1L, LEAST_TASKS_OF_SLOT, COUNTED_HISTORY + 1);
  }

  /**
   * Returns the number of slots that each of the largest services of an oversized state may fill.
   * These services share equally what the others leave of the budget. The map is empty for any
   * other state.
   */
  public Map<ServiceId, Integer> slotLimits(State state) {
    double left = budget(state);
    if (bytesOfTasks(state, ServiceIndex.demand(state), 0, LEAST_TASKS_OF_SLOT) <= left) {
      return Map.of();
    }
    ToDoubleFunction<Service> size = service -> bytes(state, Demand.of(service), 0, 0);
    List<Service> services =
        state.services().stream().sorted(Comparator.comparingDouble(size)).toList();
    Map<ServiceId, Integer> limits = new TreeMap<>();
    for (int i = 0; i < services.size(); i++) {
      Service service = services.get(i);
      double wanted = size.applyAsDouble(service);
      double share = Math.min(wanted, left / (services.size() - i));
      int slots = slots(service.spec());
      if (share < wanted && slots > 1) {
        limits.put(service.id(), Math.max(1, (int) (slots * share / wanted)));
      }
      left -= share;
    }
    return limits;
  }

  private static int slots(ServiceSpec spec) {
    return spec.mode() instanceof ServiceMode.ReplicatedJob job
        ? job.totalCompletions()
        : Demand.concurrentTasks(spec, 0);
  }

  /** Describes the consequence of an entry of {@link #slotLimits}, and its remedy. */
  public String describeLimit(Service service, int limit) {
    return "service "
        + service.qualifiedName()
        + " wants "
        + slots(service.spec())
        + " tasks, but gets only "
        + limit
        + ", because more do not fit into the manager's heap of "
        + (heap >> 20)
        + " MiB; reduce or remove the service, or give the managers a larger heap";
  }
}
