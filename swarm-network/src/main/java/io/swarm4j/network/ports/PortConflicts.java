package io.swarm4j.network.ports;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.orchestrator.ServiceWrites;
import io.swarm4j.store.Confinement;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tells, when a service is created or updated, which of its published ports another service has.
 *
 * <p>A port in ingress mode is taken for the whole swarm; two services that publish it in host mode
 * do not disturb each other, unless they meet on a node, which is the scheduler's business. A
 * service in a roll-out keeps the ports that it may go back to. What belongs to a removed service
 * does not count: its ports become free by themselves, and the newcomer's tasks wait for that.
 */
public final class PortConflicts {
  private PortConflicts() {}

  /**
   * A port that another service has.
   *
   * @param index place of the port in the spec
   * @param port the port
   * @param holder who has it
   * @param mode how that one publishes it
   * @param scope the scope that asks for the port
   */
  public record Conflict(int index, PortSpec port, Service holder, PublishMode mode, String scope) {

    /** For the default scope. */
    public Conflict(int index, PortSpec port, Service holder, PublishMode mode) {
      this(index, port, holder, mode, Scope.DEFAULT);
    }

    /** The refusal in Docker's words. */
    public String message() {
      return text(port.published(), scope, holder, mode);
    }

    /** The same as a fault of the service's spec. */
    public Fault fault() {
      return new Fault(
          Fault.Code.IN_USE,
          "endpoint.ports[" + index + "].published",
          Integer.toString(port.published()),
          "another port: " + message());
    }
  }

  /** What a scope is told of a port that is taken: a tenant learns no name of another scope. */
  public static String text(int port, String scope, @Nullable Service holder, PublishMode mode) {
    if (holder == null || !(scope.isEmpty() || scope.equals(holder.scope()))) {
      return "port '" + port + "' is not available; leave the port out to get a free one";
    }
    return text(port, scope.isEmpty() ? holder.qualifiedName() : holder.name(), holder.id(), mode);
  }

  /** Docker's words for a port that is taken. */
  public static String text(int port, String holder, ServiceId id, PublishMode mode) {
    return "port '"
        + port
        + "' is already in use by service '"
        + holder
        + "' ("
        + id
        + ") as "
        + (mode == PublishMode.INGRESS ? "an ingress port" : "a host-published port");
  }

  /**
   * The faults of a spec with regard to other services' ports.
   *
   * @param self the service that is updated; null for a new one
   */
  public static List<Fault> check(State state, ServiceSpec spec, @Nullable ServiceId self) {
    return check(state, spec, self, other -> null);
  }

  /**
   * The same where other services change in the same step, as when two of them swap their ports.
   *
   * @param changed the spec that another service is about to get; null if it stays as it is
   */
  public static List<Fault> check(
      State state,
      ServiceSpec spec,
      @Nullable ServiceId self,
      Function<Service, @Nullable ServiceSpec> changed) {
    return find(state, spec, self, changed).stream().map(Conflict::fault).toList();
  }

  /**
   * Refuses a spec that wants another service's port.
   *
   * @throws ConflictException in Docker's words
   */
  public static void orThrow(State state, ServiceSpec spec, @Nullable ServiceId self) {
    List<Conflict> conflicts = find(state, spec, self);
    if (!conflicts.isEmpty()) {
      throw new ConflictException(conflicts.get(0).message());
    }
  }

  /** All conflicts, in the order of the spec's ports; at most one per port. */
  public static List<Conflict> find(State state, ServiceSpec spec, @Nullable ServiceId self) {
    return find(state, spec, self, other -> null);
  }

  private static List<Conflict> find(
      State state,
      ServiceSpec spec,
      @Nullable ServiceId self,
      Function<Service, @Nullable ServiceSpec> changed) {
    List<PortSpec> ports = spec.endpoint().ports();
    Map<Integer, List<Integer>> byNumber = new HashMap<>();
    for (int i = 0; i < ports.size(); i++) {
      if (ports.get(i).published() != 0) {
        byNumber.computeIfAbsent(ports.get(i).published(), port -> new ArrayList<>()).add(i);
      }
    }
    if (byNumber.isEmpty()) {
      return List.of();
    }
    List<Conflict> found = new ArrayList<>();
    Set<Integer> done = new HashSet<>();
    for (Service other : Confinement.publishers(state, byNumber.keySet())) {
      if (other.isRemoved() || other.id().equals(self)) {
        continue;
      }
      ServiceSpec next = other.scope().equals(state.confinedTo()) ? changed.apply(other) : null;
      for (PortSpec taken : next == null ? portsOf(other) : next.endpoint().ports()) {
        for (int i : byNumber.getOrDefault(taken.published(), List.of())) {
          if (conflict(ports.get(i), taken) && done.add(i)) {
            found.add(
                new Conflict(i, ports.get(i), other, taken.publishMode(), state.confinedTo()));
          }
        }
      }
    }
    found.sort((a, b) -> Integer.compare(a.index, b.index));
    return found;
  }

  private static List<PortSpec> portsOf(Service service) {
    List<PortSpec> allocated = service.endpoint().ports();
    List<PortSpec> wanted = service.spec().endpoint().ports();
    ServiceSpec wayBack = ServiceWrites.wayBack(service);
    if (allocated.equals(wanted) && wayBack == null) {
      return wanted;
    }
    List<PortSpec> all = new ArrayList<>(wanted);
    all.addAll(allocated);
    if (wayBack != null) {
      all.addAll(wayBack.endpoint().ports());
    }
    return all;
  }

  /** Of two ports with the same number. */
  private static boolean conflict(PortSpec wanted, PortSpec taken) {
    return wanted.protocol() == taken.protocol()
        && (wanted.publishMode() == PublishMode.INGRESS
            || taken.publishMode() == PublishMode.INGRESS);
  }
}
