package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.network.dataplane.kernel.NatTable.Family;
import java.util.List;

/**
 * Overrides the connection tracking timeouts for translated connections where the kernel's defaults
 * would break connections.
 */
final class FlowTimeouts {
  /**
   * The number of seconds for which connection tracking remembers an idle, half-closed TCP
   * connection. With the kernel's default of 60 seconds, a later reply would miss the reverse
   * address translation.
   */
  private static final int HALF_CLOSED = 86_400;

  /**
   * The conntrack timeouts for closed connections to a published port. They make the kernel forget
   * such a connection after one second, instead of up to two minutes.
   *
   * <p>When a container exits, the Docker Engine deletes the container's conntrack entries by
   * client address and port. If a client has reused the port of a closed connection that is still
   * tracked, the engine would cut off the client's new connection too.
   */
  private static final String ENDED = ", time_wait : 1, close : 1";

  private FlowTimeouts() {}

  /**
   * Returns the nft commands that override the connection tracking timeouts for the swarm's
   * connections in the host's namespace. Other connections of the host keep their timeouts.
   */
  static List<String> inHost() {
    String insert = "insert rule " + Family.V4.table() + " postrouting ";
    String leaving = "ip saddr @" + NatTable.HERE + " oifname != \"s4jb*\"";
    return List.of(
        policy("brief", ENDED),
        policy("patient", ""),
        insert + NatTable.FROM_MESH + " ct timeout set \"brief\"",
        insert + leaving + " ct timeout set \"patient\"");
  }

  private static String policy(String name, String further) {
    String policy = "policy = { close_wait : " + HALF_CLOSED + further + " };";
    return Family.V4.add("ct timeout", name, "{ protocol tcp; l3proto ip; " + policy + " }");
  }

  /**
   * Raises the connection tracking timeout for half-closed TCP connections in a task's network
   * namespace. That namespace translates virtual addresses, and could not translate a reply that
   * arrives after the timeout. The timeout is left unchanged if the task's spec has set it to a
   * value other than the kernel's default.
   */
  static void inTask(NamespaceTools task) {
    String script = "[ \"$(cat $0)\" != 60 ] || echo " + HALF_CLOSED + " > $0; true";
    task.run("sh", "-c", script, "/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_close_wait");
  }
}
