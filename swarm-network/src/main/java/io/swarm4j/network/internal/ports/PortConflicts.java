package io.swarm4j.network.internal.ports;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Confinement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the published ports in a service spec conflict with other services, when the
 * service is created or updated.
 *
 * <p>A port in ingress mode is taken in the whole swarm. Two services may publish the same port in
 * host mode, and the scheduler keeps them on different nodes. During a rolling update, a service
 * also keeps the ports of the spec to which it may roll back. The ports of a removed service do not
 * conflict, because they are released automatically and the new service's tasks wait for that.
 */
public final class PortConflicts {
  private PortConflicts() {}

  /**
   * A requested port that another service already has.
   *
   * @param index the position of the port in the spec's list of ports
   * @param port the requested port
   * @param holder the service that has the port
   * @param mode the mode in which that service publishes the port
   * @param scope the scope of the requesting service
   */
  public record Conflict(int index, PortSpec port, Service holder, PublishMode mode, String scope) {

    /**
     * Returns the error message for this conflict. It has Docker's wording, unless that would
     * reveal a service of another scope.
     */
    public String message() {
      return text(port.published(), scope, holder, mode);
    }

    /**
     * Returns this conflict as a validation error in the spec of the service that requested the
     * port.
     */
    public Fault fault() {
      return new Fault(
          Fault.Code.IN_USE,
          "endpoint.ports[" + index + "].published",
          Integer.toString(port.published()),
          "another port: " + message());
    }
  }

  /**
   * Returns the message that tells a client in the given scope that a port is taken. A client in a
   * named scope never learns the name of a service in another scope.
   */
  public static String text(int port, String scope, @Nullable Service holder, PublishMode mode) {
    if (holder == null || !(scope.isEmpty() || scope.equals(holder.scope()))) {
      return "port '"
          + port
          + "' is not available; omit the published port to have a free port assigned";
    }
    return text(port, scope.isEmpty() ? holder.qualifiedName() : holder.name(), holder.id(), mode);
  }

  /** Returns Docker's error message for a port that another service already has. */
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
   * Returns a fault for each published port of the spec that conflicts with another service.
   *
   * @param self the service that is being updated; null for a new service
   */
  public static List<Fault> check(State state, ServiceSpec spec, @Nullable ServiceId self) {
    return check(state, spec, self, _ -> null);
  }

  /**
   * Returns a validation error for each published port of {@code spec} that conflicts with another
   * service. If other services are updated together with this one, their new specs are used. Two
   * services can therefore swap their ports.
   *
   * @param changed returns the spec that another service is about to get, or null if that service
   *     does not change
   */
  public static List<Fault> check(
      State state,
      ServiceSpec spec,
      @Nullable ServiceId self,
      Function<Service, @Nullable ServiceSpec> changed) {
    return find(state, spec, self, changed).stream().map(Conflict::fault).toList();
  }

  /**
   * Checks that no published port of the spec conflicts with another service.
   *
   * @throws ConflictException if a port conflicts; the message describes the first conflict
   */
  public static void orThrow(State state, ServiceSpec spec, @Nullable ServiceId self) {
    List<Conflict> conflicts = find(state, spec, self);
    if (!conflicts.isEmpty()) {
      throw new ConflictException(conflicts.getFirst().message());
    }
  }

  /**
   * Returns the conflicts of the spec's published ports in the order of the ports, with at most one
   * conflict per port.
   */
  public static List<Conflict> find(State state, ServiceSpec spec, @Nullable ServiceId self) {
    return find(state, spec, self, _ -> null);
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
        byNumber.computeIfAbsent(ports.get(i).published(), _ -> new ArrayList<>()).add(i);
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

  /**
   * Returns whether two ports with the same number conflict. They do if they have the same protocol
   * and at least one is in ingress mode.
   */
  private static boolean conflict(PortSpec wanted, PortSpec taken) {
    return wanted.protocol() == taken.protocol()
        && (wanted.publishMode() == PublishMode.INGRESS
            || taken.publishMode() == PublishMode.INGRESS);
  }
}
