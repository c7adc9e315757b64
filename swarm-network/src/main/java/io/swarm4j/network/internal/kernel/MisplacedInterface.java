package io.swarm4j.network.internal.kernel;

import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.Links.Link;
import java.util.ArrayList;
import java.util.List;

/**
 * A misconfigured host-side interface of a task's veth pair. The interface should be attached to
 * the bridge of its overlay network in hairpin mode.
 *
 * <p>It can be misconfigured in two ways. If the bridge is deleted, the interface is detached, and
 * is not attached to a new bridge automatically. If the Docker Engine attaches the interface,
 * hairpin mode is off.
 *
 * <p>Without hairpin mode, a task cannot reach itself through a published port of its own node. It
 * gets no reply whenever the load balancer chooses that same task as the backend.
 */
record MisplacedInterface(String task, Link interfaceOfHost, Overlay overlay) {

  /**
   * Returns the host ends of a task's veth pairs that are not attached to their overlay network's
   * bridge, or that lack hairpin mode.
   *
   * @param own the interfaces in the task's network namespace. The address of each interface
   *     determines which overlay network it belongs to
   */
  static List<MisplacedInterface> find(Links host, Links own, LocalTask task, KernelConfig config) {
    List<MisplacedInterface> found = new ArrayList<>();
    for (Link link : own.all()) {
      Link end = host.otherEnd(link);
      if (end != null) {
        config.overlays().stream()
            .filter(overlay -> link.hasAddressOf(overlay.subnet()))
            .filter(overlay -> !end.master().equals(overlay.bridge()) || !end.hairpin())
            .forEach(overlay -> found.add(new MisplacedInterface(task.id(), end, overlay)));
      }
    }
    return found;
  }

  Difference difference() {
    String place = interfaceOfHost.name() + ", an interface of task " + task;
    return interfaceOfHost.master().equals(overlay.bridge())
        ? new Difference("hairpin mode of " + place, "on", "off")
        : new Difference("bridge of " + place, overlay.bridge(), interfaceOfHost.master());
  }

  /**
   * Returns the {@code ip} commands that repair this misconfigured interface, which is the host
   * side of a task's veth pair. The commands attach the interface to the bridge of its overlay
   * network and enable hairpin mode.
   */
  List<String> repairCommands() {
    String set = "link set " + interfaceOfHost.name();
    return List.of(
        set + " master " + overlay.bridge() + " up", set + " type bridge_slave hairpin on");
  }
}
