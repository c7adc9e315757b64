package io.swarm4j.internal.admission;

import io.swarm4j.internal.runtime.NetworkSurroundings;
import io.swarm4j.model.Check;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.orchestrator.internal.Capacity;
import io.swarm4j.os.internal.OpenFiles;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Demand;
import io.swarm4j.store.internal.ServiceIndex;
import io.swarm4j.store.internal.StoredKind;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a request whose tasks and ports would not fit into this JVM's heap, or whose ports would
 * take more than half of its file descriptors. The limits cover the services of all scopes, and
 * refuse only growth. This class is immutable.
 */
final class GrowthLimits {
  /** Divides the limit of open files into the part that the ports of services may take. */
  private static final int FILES_PER_SOCKET = 2;

  private static final String LARGER_HEAP = "give the managers a larger heap (-Xmx)";

  private final Capacity capacity;
  private final Eligibility eligibility;
  private final LongSupplier openFiles;

  GrowthLimits(Capacity capacity, Eligibility eligibility, LongSupplier openFiles) {
    this.capacity = capacity;
    this.eligibility = eligibility;
    this.openFiles = openFiles;
  }

  /**
   * Checks the changes of a request.
   *
   * @param whole the state of all scopes, with the changes applied
   */
  void check(State whole, List<Change> changes, NetworkSurroundings network) {
    if (capacity.equals(Capacity.UNLIMITED)) {
      return;
    }
    Estimate estimate = new Estimate(whole, network);
    Service withPorts = grown(changes, service -> estimate.sockets(Demand.of(service)));
    Demand total = ServiceIndex.demand(whole);
    if (withPorts != null && estimate.sockets(total) > OpenFiles.UNCHECKED) {
      checkFiles(withPorts, estimate.sockets(total));
    }
    long budget = capacity.budget(whole);
    // This first estimate lets each global service run on all nodes, and needs no scan.
    if (estimate.bytes(total, ServiceIndex.count(whole, StoredKind.NODE)) > budget) {
      Service largest = grown(changes, estimate::bytes);
      if (largest != null) {
        checkHeap(whole, largest, estimate, budget);
      }
      checkNodesAndHistory(whole, changes, estimate, budget);
    }
  }

  /** Checks whether a change of a node or of the swarm's settings can multiply tasks. */
  static boolean multipliesTasks(Change change) {
    return changesNodeSpec(change) || lengthensHistory(change);
  }

  private static boolean changesNodeSpec(Change change) {
    return change.after() instanceof Node after
        && !(change.before() instanceof Node before && before.spec().equals(after.spec()));
  }

  private static boolean lengthensHistory(Change change) {
    return change.before() instanceof Cluster before
        && change.after() instanceof Cluster after
        && Capacity.tasksOfSlot(after) > Capacity.tasksOfSlot(before);
  }

  /** Checks whether a change can make a service larger. */
  static boolean concerns(Change change) {
    // A call must not be refused because its single task lengthens the history of the job.
    return change.after() instanceof Service after
        && !after.isRemoved()
        && (!(change.before() instanceof Service before)
            || before.specVersion() != after.specVersion()
            || (after.spec().mode() instanceof ServiceMode.ReplicatedJob job
                && job.totalCompletions() > 1));
  }

  private void checkFiles(Service service, long sockets) {
    long files = openFiles.getAsLong();
    if (sockets > files / FILES_PER_SOCKET) {
      throw refusal(
          "endpoint.ports",
          service.spec().endpoint().ports().size() + " ports",
          "fewer ports for service "
              + service.name()
              + ", because the ports of all services may take "
              + files / FILES_PER_SOCKET
              + " sockets, which is half of the process's limit of "
              + files
              + " open files, and would take "
              + sockets
              + "; publish a smaller range, or raise ulimit -n");
    }
  }

  /**
   * Refuses a longer history, or a node with the tasks of further global services. A state that
   * already exceeds the budget accepts any node, because its owner may have to replace a manager.
   */
  private void checkNodesAndHistory(
      State whole, List<Change> changes, Estimate estimate, long budget) {
    for (Change change : changes.stream().filter(GrowthLimits::multipliesTasks).toList()) {
      double all = estimate.bytesOfAll();
      if (all <= budget) {
        return;
      } else if (!(change.after() instanceof Node node)) {
        throw new ConflictException(
            "taskHistoryLimit cannot be raised, because "
                + excess(whole, all, budget)
                + "; reduce a service, or "
                + LARGER_HEAP);
      } else if (all - estimate.bytesOn(node) + estimate.bytesOn((Node) change.before())
          <= budget) {
        throw new ConflictException(
            "node "
                + node.hostname()
                + " would get too many tasks of global services, because "
                + excess(whole, all, budget)
                + "; reduce or constrain a service, or "
                + LARGER_HEAP);
      }
    }
  }

  private String excess(State whole, double all, long budget) {
    return "the tasks and ports of all services may take "
        + (budget >> 20)
        + " MiB of the manager's heap of "
        + (capacity.heap() >> 20)
        + " MiB, which is enough for "
        + capacity.replicas(whole)
        + " replicas in total, and would take "
        + (long) Math.ceil(all / (1 << 20))
        + " MiB";
  }

  private void checkHeap(State whole, Service service, Estimate estimate, long budget) {
    double all = estimate.bytesOfAll();
    if (all <= budget) {
      return;
    }
    Demand own = Demand.of(service);
    Demand tasks = new Demand(own.replicas(), own.globals(), own.completions(), 0, 0, 0);
    boolean byPorts = 2 * estimate.bytes(tasks, estimate.nodes(service)) < estimate.bytes(service);
    String remedy =
        "a smaller service "
            + service.name()
            + ", because "
            + excess(whole, all, budget)
            + "; reduce this or another service, or "
            + LARGER_HEAP;
    if (byPorts) {
      throw refusal("endpoint.ports", own.ports() + " ports", remedy);
    }
    throw switch (service.spec().mode()) {
      case ServiceMode.Replicated mode -> refusal("mode.replicas", mode.replicas(), remedy);
      case ServiceMode.ReplicatedJob mode ->
          refusal("mode.totalCompletions", mode.totalCompletions(), remedy);
      case ServiceMode.Global _, ServiceMode.GlobalJob _ -> refusal("mode", "global", remedy);
    };
  }

  private static InvalidSpecException refusal(String path, Object value, String accepted) {
    return new InvalidSpecException(
        Check.of("ServiceSpec").that(false, path, value, accepted).faults());
  }

  /** Returns the service that grows the most in a measure, or null if the sum does not grow. */
  private static @Nullable Service grown(List<Change> changes, ToDoubleFunction<Service> measure) {
    double sum = 0;
    double most = 0;
    Service largest = null;
    for (Change change : changes) {
      if (change.latest() instanceof Service service) {
        double growth =
            (change.after() == null ? 0 : measure.applyAsDouble(service))
                - (change.before() instanceof Service before ? measure.applyAsDouble(before) : 0);
        sum += growth;
        if (growth > most) {
          most = growth;
          largest = service;
        }
      }
    }
    return sum > 0 ? largest : null;
  }

  /** Estimates the cost of demands in one state. */
  private final class Estimate {
    private final State state;
    private final boolean opensVirtualPorts;
    private final long socketsOfPort;

    Estimate(State state, NetworkSurroundings network) {
      this.state = state;
      Demand total = ServiceIndex.demand(state);
      boolean opensPorts = !network.carried().isEmpty() && total.ports() + total.virtualPorts() > 0;
      this.opensVirtualPorts = opensPorts && !network.onEngine();
      // A published port is open on the address of each node, and on one address of the machine.
      this.socketsOfPort =
          opensPorts
              ? 1 + state.nodes().stream().map(node -> node.status().address()).distinct().count()
              : 0;
    }

    long sockets(Demand demand) {
      return demand.ports() * socketsOfPort + (opensVirtualPorts ? demand.virtualPorts() : 0);
    }

    double bytes(Demand demand, int nodes) {
      return capacity.bytes(state, demand, nodes, sockets(demand));
    }

    double bytes(Service service) {
      return bytes(Demand.of(service), nodes(service));
    }

    double bytesOfAll() {
      return state.services().stream().mapToDouble(this::bytes).sum();
    }

    /** Returns the bytes that the tasks of global services take on a node. */
    double bytesOn(@Nullable Node node) {
      long globals =
          state.services().stream()
              .filter(service -> node != null && eligibility.allows(service.spec(), node))
              .mapToLong(service -> Demand.of(service).globals())
              .sum();
      return bytes(new Demand(0, globals, 0, 0, 0, 0), 1);
    }

    int nodes(Service service) {
      return service.spec().mode().isGlobal()
          ? (int)
              state.nodes().stream()
                  .filter(node -> eligibility.allows(service.spec(), node))
                  .count()
          : 0;
    }
  }
}
