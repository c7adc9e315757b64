package io.swarm4j.internal.leader;

import io.swarm4j.internal.queue.RequestWrites;
import io.swarm4j.model.Id;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.VersionedNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The removal of a stack in two steps. The services are removed immediately. The networks, secrets
 * and configs are deleted after the services' tasks have stopped, unless other services use them or
 * the stack has been deployed again.
 *
 * @param services the services whose tasks must stop first, including services left over from an
 *     earlier removal
 * @param rest the ids of the stack's networks, secrets and configs when the removal began
 */
public record StackRemoval(String stack, List<Service> services, List<Id> rest) {
  private static final Logger LOG = LoggerFactory.getLogger(StackRemoval.class);

  /**
   * Begins to remove a stack by marking all its services as removed. After their tasks have
   * stopped, call {@link #finish} on the result to delete the stack's networks, secrets and
   * configs.
   *
   * @throws NotFoundException if no object belongs to the stack
   */
  public static StackRemoval begin(Transaction tx, String stack) {
    List<Service> services =
        tx.services().stream().filter(service -> owns(stack, service)).toList();
    List<Id> rest =
        Stream.<List<? extends StoreObject>>of(tx.networks(), tx.secrets(), tx.configs())
            .flatMap(List::stream)
            .filter(object -> owns(stack, object))
            .<Id>map(StoreObject::id)
            .toList();
    if (services.isEmpty() && rest.isEmpty()) {
      throw NotFoundException.of("stack", stack);
    }
    services.stream()
        .filter(service -> !service.isRemoved())
        .forEach(service -> RequestWrites.removeWithRequests(tx, service));
    return new StackRemoval(stack, services, rest);
  }

  public static boolean owns(String stack, @Nullable StoreObject object) {
    return stack.equals(StackOwnership.of(object));
  }

  /**
   * Deletes the stack's networks, secrets and configs that no other service uses, and returns the
   * stack's name. Deletes nothing if the stack has been deployed again.
   */
  public String finish(Transaction tx) {
    List<Service> present = tx.services().stream().filter(service -> !service.isRemoved()).toList();
    if (present.stream().noneMatch(service -> owns(stack, service))) {
      Map<Id, Service> users = users(tx, present);
      for (Id id : rest) {
        Service user = users.get(id);
        if (user != null) {
          LOG.info("stack={}: {} stays, for service {} uses it", stack, name(tx, id), user.name());
        } else if (owns(stack, tx.object(id))) {
          tx.delete(id);
        }
      }
    }
    return stack;
  }

  /**
   * Maps the id of each network, secret and config that the given services use to one of the
   * services that use it.
   */
  public static Map<Id, Service> users(State state, List<Service> services) {
    Map<Id, Service> users = new HashMap<>();
    for (Service service : services) {
      for (ServiceSpec spec : ServiceWrites.neededSpecs(service)) {
        for (NetworkAttachmentSpec wish : spec.task().networks()) {
          note(users, NetworkLookup.find(state, wish.network()), service);
        }
        for (PayloadReference reference : spec.task().container().payloads()) {
          VersionedPayload used = VersionedNames.payload(state, reference);
          note(users, used instanceof StoreObject object ? object : null, service);
        }
      }
    }
    return users;
  }

  private static void note(Map<Id, Service> users, @Nullable StoreObject used, Service by) {
    if (used != null) {
      users.putIfAbsent(used.id(), by);
    }
  }

  private static String name(State state, Id id) {
    StoreObject object = state.object(id);
    return object instanceof Network network
        ? "network " + network.name()
        : object instanceof VersionedPayload payload ? payload.which().toString() : id.toString();
  }
}
