package io.swarm4j.model;

import io.swarm4j.model.internal.RecordText;

/**
 * An extra entry for a task's hosts file, which maps a host name to an address without DNS.
 *
 * @param name the host name
 * @param address an IPv4 or IPv6 address, or {@code host-gateway} for the address of the task's
 *     node
 * @since 0.2.0
 */
public record HostAddress(String name, String address) {
  /**
   * Creates and validates an entry for the hosts file.
   *
   * @param name the host name
   * @param address an IPv4 or IPv6 address, or {@code host-gateway} for the address of the task's
   *     node
   * @throws InvalidSpecException if the name or the address is blank
   */
  public HostAddress {
    Check.of("HostAddress")
        .that(!name.isBlank(), Fault.Code.MISSING, "name", name, "the name of a host")
        .that(!address.isBlank(), Fault.Code.MISSING, "address", address, "an address")
        .orThrow();
  }

  /** {@return a description that hides the values which could be passwords, as events do} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
