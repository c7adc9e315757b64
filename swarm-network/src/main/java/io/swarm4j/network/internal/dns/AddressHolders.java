package io.swarm4j.network.internal.dns;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Endpoint.VirtualIp;
import io.swarm4j.model.Id;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.network.internal.ipam.Holdings;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Maps each address to the task or service that owns it, and follows the changes of the swarm's
 * state. The DNS server uses this map to identify clients and to answer reverse lookups.
 *
 * <p>Only one thread may update an instance, but any thread may read it.
 */
public final class AddressHolders {
  private final Map<Ip, Holder> holders = new ConcurrentHashMap<>();

  /**
   * The owner of an address.
   *
   * @param id the id of a task, or of a service if the address is a virtual address
   * @param networks all networks to which the owner is attached
   */
  public record Holder(Id id, List<NetworkId> networks) {}

  /** Returns the owner of an address, or null if it has none. */
  public @Nullable Holder holderOf(Ip address) {
    return holders.get(address);
  }

  /** Discards all entries and rebuilds them from the state. */
  public void reset(State state) {
    holders.clear();
    state.services().forEach(this::add);
    state.tasks().forEach(this::add);
  }

  /** Updates the owner of each IP address according to the changes of one commit. */
  public void apply(List<Change> changes) {
    // Remove all released addresses first, because an address may pass to a new owner in the same
    // commit.
    changes.forEach(change -> remove(change.before(), change.after()));
    changes.forEach(change -> add(change.after()));
  }

  private void remove(@Nullable StoreObject before, @Nullable StoreObject after) {
    if (before instanceof Task task) {
      boolean stays =
          after instanceof Task now
              && Holdings.isHolder(now)
              && now.attachments().equals(task.attachments());
      if (!stays) {
        task.attachments().forEach(attachment -> forget(attachment.address(), task.id()));
      }
    } else if (before instanceof Service service) {
      boolean stays =
          after instanceof Service now
              && now.endpoint().equals(service.endpoint())
              && !now.isRemoved();
      if (!stays) {
        service.endpoint().virtualIps().forEach(vip -> forget(vip.address(), service.id()));
      }
    }
  }

  private void forget(Ip address, Id id) {
    holders.computeIfPresent(address, (_, holder) -> holder.id().equals(id) ? null : holder);
  }

  private void add(@Nullable StoreObject object) {
    if (object instanceof Task task && Holdings.isHolder(task)) {
      Holder holder =
          new Holder(
              task.id(), task.attachments().stream().map(Attachment::network).distinct().toList());
      task.attachments().forEach(attachment -> holders.put(attachment.address(), holder));
    } else if (object instanceof Service service && !service.isRemoved()) {
      Holder holder =
          new Holder(
              service.id(),
              service.endpoint().virtualIps().stream().map(VirtualIp::network).distinct().toList());
      service.endpoint().virtualIps().forEach(vip -> holders.put(vip.address(), holder));
    }
  }
}
