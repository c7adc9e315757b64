package io.swarm4j.network.dns;

import io.swarm4j.model.Id;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The former name of {@link AddressHolders}.
 *
 * @deprecated use {@link AddressHolders}
 */
@Deprecated
public final class AddressBook extends AddressHolders {

  /**
   * The owner of an address.
   *
   * @param holder the id of a task, or of a service if the address is a virtual address
   * @param networks all networks to which the owner is attached
   */
  public record Entry(Id holder, List<NetworkId> networks) {}

  /**
   * Returns the task or service that owns an address, or null if there is none. {@link
   * AddressHolders#holderOf} has replaced this method.
   */
  public @Nullable Entry find(Ip address) {
    Holder holder = holderOf(address);
    return holder == null ? null : new Entry(holder.id(), holder.networks());
  }
}
