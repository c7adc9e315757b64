package io.swarm4j.model;

import io.swarm4j.model.internal.RecordText;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Attaches the tasks of a service to a network.
 *
 * @param network the id or name of the network
 * @param aliases additional DNS names of the service on this network
 * @param address a fixed address for a service that has a single task, or null to allocate a free
 *     address
 * @param driverOptions options for the network driver. They have no effect on overlay networks, and
 *     are stored for clients that compare specs
 */
public record NetworkAttachmentSpec(
    String network, List<String> aliases, @Nullable Ip address, Map<String, String> driverOptions) {

  /**
   * Creates and validates a network attachment. Null collections are treated as empty.
   *
   * @param network the id or name of the network
   * @param aliases additional DNS names of the service on this network
   * @param address a fixed address for a service that has a single task, or null to allocate a free
   *     address
   * @param driverOptions options for the network driver
   * @throws InvalidSpecException if the network is null or blank
   * @since 0.2.0
   */
  public NetworkAttachmentSpec {
    aliases = Copies.list(aliases);
    driverOptions = Copies.map(driverOptions);
    Check.of("NetworkAttachmentSpec")
        .that(
            network != null && !network.isBlank(),
            Fault.Code.MISSING,
            "network",
            network,
            "the id or name of a network")
        .orThrow();
  }

  /**
   * Creates a network attachment without driver options.
   *
   * @param network the id or name of the network
   * @param aliases additional DNS names of the service on this network
   * @param address a fixed address for a service that has a single task, or null to allocate a free
   *     address
   * @throws InvalidSpecException if the network is null or blank
   */
  public NetworkAttachmentSpec(String network, List<String> aliases, @Nullable Ip address) {
    this(network, aliases, address, Map.of());
  }

  /**
   * {@return an attachment to the given network that has no aliases and no fixed address}
   *
   * @param network the id or name of the network
   * @throws InvalidSpecException if the network is null or blank
   */
  public static NetworkAttachmentSpec of(String network) {
    return new NetworkAttachmentSpec(network, List.of(), null);
  }

  /** {@return a description that hides the values which could be passwords, as events do} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
