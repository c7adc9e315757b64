package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.dataplane.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.dataplane.kernel.KernelConfig.Overlay;
import io.swarm4j.network.dataplane.kernel.Links.Link;
import java.util.ArrayList;
import java.util.List;

/**
 * The host's end of a task's interface that is not on the bridge of its overlay in hairpin mode.
 *
 * <p>It loses its place there when the bridge is deleted, and does not get it back with a new one.
 * An engine puts it there without that mode, in which case a task that calls a published port of
 * its own node gets no answer whenever it is chosen itself.
 */
record Stray(String task, Link interfaceOfHost, Overlay overlay) {

  /**
   * Those of one task.
   *
   * @param own the task's own interfaces, whose addresses tell on which overlays they are
   */
  static List<Stray> find(Links host, Links own, LocalTask task, KernelConfig config) {
    List<Stray> found = new ArrayList<>();
    for (Link link : own.all()) {
      Link end = host.otherEnd(link);
      if (end != null) {
        config.overlays().stream()
            .filter(overlay -> link.hasAddressOf(overlay.subnet()))
            .filter(overlay -> !end.master().equals(overlay.bridge()) || !end.hairpin())
            .forEach(overlay -> found.add(new Stray(task.id(), end, overlay)));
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

  /** The {@code ip} commands that put it where it belongs. */
  List<String> cure() {
    String set = "link set " + interfaceOfHost.name();
    return List.of(
        set + " master " + overlay.bridge() + " up", set + " type bridge_slave hairpin on");
  }
}
