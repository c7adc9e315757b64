package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.network.dataplane.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.dataplane.kernel.KernelConfig.Overlay;
import java.util.List;

/**
 * Sets the default route of a task on several networks to the network through which published ports
 * reach the task. The Docker Engine picks an arbitrary network, so a UDP reply could have a source
 * address that the client never sent to.
 */
final class DefaultRoute {
  private DefaultRoute() {}

  /**
   * Replaces the task's default route if it points to the gateway of the wrong overlay network. Any
   * other route, such as one that the task has set itself, is left unchanged.
   */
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
