package io.swarm4j.model;

import java.util.List;

/**
 * The connection of a task to a network, with the address that was allocated to the task.
 *
 * @param network the id of the network
 * @param address the task's address on the network
 * @param aliases additional DNS names of the task's service on the network
 */
public record Attachment(NetworkId network, Ip address, List<String> aliases) {
  /**
   * Creates an attachment. A null list of aliases is treated as empty.
   *
   * @param network the id of the network
   * @param address the task's address on the network
   * @param aliases additional DNS names of the task's service on the network
   */
  public Attachment {
    aliases = Copies.list(aliases);
  }
}
