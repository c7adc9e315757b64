package io.swarm4j.network.internal.endpoint;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.Endpoint;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.ports.PortKey;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain ServiceFrontend frontends} of all services in a swarm. When the state changes,
 * only the affected services are recomputed.
 *
 * <p>This class is mutable and not thread-safe.
 */
public final class EndpointTable {
  private final TreeMap<ServiceId, List<ServiceFrontend>> byService = new TreeMap<>();
  private @Nullable NetworkId ingress;

  /** Returns a new table with the frontends of all services in {@code state}. */
  public static EndpointTable of(State state) {
    EndpointTable table = new EndpointTable();
    table.reset(state);
    return table;
  }

  /** Discards all frontends and recomputes them from the state. */
  public void reset(State state) {
    byService.clear();
    ingress = ingress(state);
    state.services().forEach(service -> recompute(service.id(), state));
  }

  /**
   * Recomputes the frontends of the services that the changes affect.
   *
   * @param changes the changes since the last call
   * @param state the state after all the changes
   * @return the services whose frontends have changed
   */
  public Set<ServiceId> apply(List<Change> changes, State state) {
    TreeSet<ServiceId> touched = new TreeSet<>();
    for (Change change : changes) {
      StoreObject latest = change.latest();
      switch (latest) {
        case Task task -> {
          if (matters((Task) change.before(), (Task) change.after())) {
            touched.add(task.serviceId());
          }
        }
        case Service service -> touched.add(service.id());
        case Network _ when !Objects.equals(ingress, ingress(state)) -> {
          ingress = ingress(state);
          state.services().forEach(service -> touched.add(service.id()));
        }
        case Cluster _,
            Config _,
            Network _,
            Node _,
            Scope _,
            Secret _,
            StoredRecord _,
            UsageAccount _,
            Volume _ -> {}
      }
    }
    touched.removeIf(id -> !recompute(id, state));
    return touched;
  }

  /**
   * Returns the ports on which a task is known to listen: the ports that its container or spec
   * exposes, and the targets of its published ports.
   */
  public static Set<PortKey> ports(Service service, Task task) {
    return ServiceFrontends.exposed(service, task);
  }

  /** Returns all frontends, ordered by service id. */
  public List<ServiceFrontend> frontends() {
    List<ServiceFrontend> all = new ArrayList<>();
    byService.values().forEach(all::addAll);
    return all;
  }

  /** Returns the frontends of one service, or an empty list if it has none. */
  public List<ServiceFrontend> frontends(ServiceId service) {
    return byService.getOrDefault(service, List.of());
  }

  private boolean recompute(ServiceId id, State state) {
    Service service = state.service(id);
    List<ServiceFrontend> now =
        service == null || service.isRemoved() || service.endpoint().equals(Endpoint.NONE)
            ? List.of()
            : ServiceFrontends.of(service, state.tasksOf(id), ingress);
    List<ServiceFrontend> before = now.isEmpty() ? byService.remove(id) : byService.put(id, now);
    return !now.equals(before == null ? List.of() : before);
  }

  /**
   * Returns whether a change of a task can affect where connections to its service are sent. This
   * is the case if the task starts or stops accepting connections. It is also the case if a serving
   * task changes its addresses, container status, node or spec version.
   */
  private static boolean matters(@Nullable Task before, @Nullable Task after) {
    boolean served = before != null && ServiceFrontends.serves(before);
    boolean serves = after != null && ServiceFrontends.serves(after);
    return served != serves
        || (before != null && ServiceFrontends.hasStarted(before))
        || (after != null && ServiceFrontends.hasStarted(after))
        || (served
            && before != null
            && after != null
            && !(before.attachments().equals(after.attachments())
                && Objects.equals(before.status().container(), after.status().container())
                && Objects.equals(before.nodeId(), after.nodeId())
                && before.specVersion() == after.specVersion()));
  }

  private static @Nullable NetworkId ingress(State state) {
    Network network = NetworkLookup.ingress(state);
    return network == null ? null : network.id();
  }
}
