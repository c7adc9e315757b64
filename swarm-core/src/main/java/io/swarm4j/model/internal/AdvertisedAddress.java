package io.swarm4j.model.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;

/** Reads the address of a node's machine from what the node has reported. */
public final class AdvertisedAddress {
  private AdvertisedAddress() {}

  /**
   * Returns the address that a node advertises, or an empty string if it is unknown. With the
   * user-space data plane, the node's status has a loopback address that the plane has allocated.
   */
  public static String of(Node node) {
    NodeDescription.Relay relay = node.description().relay();
    if (relay == null) {
      return node.status().address().startsWith("127.") ? "" : node.status().address();
    }
    String host = relay.address().replaceFirst(":[0-9]+$", "").replaceAll("[\\[\\]]", "");
    return node.description().engineLabels().getOrDefault(FenceLabels.ADVERTISED, host);
  }
}
