package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.network.internal.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import java.util.List;

/**
 * Corrects the default route of a task that is on several networks. The route must use the network
 * over which the task receives the traffic of its published ports.
 *
 * <p>The Docker Engine picks an arbitrary network for the default route. A UDP reply could then
 * leave over another network, with a source address that the client does not expect.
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
