package io.swarm4j.network.internal.kernel;

import io.swarm4j.network.internal.kernel.NatTable.Family;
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

  /**
   * The number of seconds for which connection tracking remembers a connection attempt that has
   * received no answer. With the kernel's default of two minutes, a client that reuses its port
   * would be sent to the same dead task again, although the balancer has long withdrawn that task.
   */
  private static final int UNANSWERED = 5;

  private FlowTimeouts() {}

  /**
   * Returns the nft commands that override the connection tracking timeouts for the swarm's
   * connections in the host's namespace. Other connections of the host keep their timeouts.
   */
  static List<String> inHost() {
    String insert = "insert rule " + Family.V4.table() + " postrouting ";
    String leaving = "ip saddr @" + NatTable.HERE + " oifname != \"s4jb*\"";
    return List.of(
        policy("brief", ENDED + ", syn_sent : " + UNANSWERED),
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
   * arrives after the timeout. Also lowers the timeout for unanswered attempts. A timeout is left
   * unchanged if the task's spec has set it to a value other than the kernel's default.
   */
  static void inTask(NamespaceTools task) {
    String script =
        "cd /proc/sys/net/netfilter 2> /dev/null || exit 0; "
            + replacing("close_wait", 60, HALF_CLOSED)
            + replacing("syn_sent", 120, UNANSWERED)
            + "true";
    task.run("sh", "-c", script);
  }

  private static String replacing(String state, int usual, int seconds) {
    String file = "nf_conntrack_tcp_timeout_" + state;
    return "[ \"$(cat " + file + ")\" != " + usual + " ] || echo " + seconds + " > " + file + "; ";
  }
}
