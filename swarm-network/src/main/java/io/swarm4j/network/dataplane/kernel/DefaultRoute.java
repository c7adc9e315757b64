package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.network.dataplane.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.dataplane.kernel.KernelConfig.Overlay;
import java.util.List;

/**
 * Lets the replies of a task on several networks leave by the one on which its clients come in. An
 * engine takes any; a reply to a datagram would then have an address that its client never called.
 */
final class DefaultRoute {
  private DefaultRoute() {}

  /** Leaves alone a route that the task has set itself. */
  static void set(LocalTask task, List<Overlay> overlays, CommandRunner commands) {
    Ip wanted = task.gateway();
    if (wanted == null) {
      return;
    }
    NetworkNamespace namespace = task.namespace();
    String present = commands.run(namespace.command("ip", "route", "show", "default"), "");
    boolean byAnother =
        overlays.stream()
            .map(Overlay::address)
            .anyMatch(own -> !own.equals(wanted) && present.startsWith("default via " + own + " "));
    if (byAnother) {
      commands.run(
          namespace.command("ip", "route", "replace", "default", "via", wanted.toString()), "");
    }
  }
}
