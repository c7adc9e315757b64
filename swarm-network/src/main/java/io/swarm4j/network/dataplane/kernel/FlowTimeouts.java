package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.network.dataplane.kernel.NatTable.Family;
import java.util.List;

/** How long connection tracking remembers translated connections, where its defaults do harm. */
final class FlowTimeouts {
  /**
   * Seconds for which one side may be silent after the other has closed its half. The default is
   * 60, after which an answer would not be translated back.
   */
  private static final int HALF_CLOSED = 86_400;

  /**
   * Forgets connections to published ports soon after their end, which is the default only after
   * two minutes. An engine deletes what it finds of a container that has ended by the addresses and
   * ports of its clients; who has used a port again meanwhile, would be cut off.
   */
  private static final String ENDED = ", time_wait : 1, close : 1";

  private FlowTimeouts() {}

  /** The commands that add them to the table of a host, whose own connections keep theirs. */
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

  /** For calls of virtual addresses; leaves alone a time that the task's spec has set. */
  static void inTask(NamespaceTools task) {
    String script = "[ \"$(cat $0)\" != 60 ] || echo " + HALF_CLOSED + " > $0; true";
    task.run("sh", "-c", script, "/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_close_wait");
  }
}
