package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.internal.kernel.Links.Link;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes an overlay interface of a task that has the wrong MAC address. Other nodes derive a
 * task's MAC address from its IP address, so they cannot reach this task.
 *
 * <p>This happens with Docker Engine 28 if a container is connected to a network after its
 * creation. The engine then ignores the requested MAC address and picks a random one.
 */
record WrongLinkAddress(String task, Link link, String intended) {

  /**
   * Returns the interfaces of one task that have the wrong MAC address.
   *
   * @param own the interfaces in the task's namespace
   */
  static List<WrongLinkAddress> find(Links host, Links own, LocalTask task, KernelConfig config) {
    List<WrongLinkAddress> found = new ArrayList<>();
    for (Link link : own.all()) {
      if (host.otherEnd(link) != null && !link.address().isEmpty()) {
        Ip address = Ip.parse(link.address().substring(0, link.address().indexOf('/')));
        String intended = OverlayDevices.linkAddress(address);
        if (config.tasksHere().contains(address) && !link.linkAddress().equals(intended)) {
          found.add(new WrongLinkAddress(task.id(), link, intended));
        }
      }
    }
    return found;
  }

  Difference difference() {
    String place = "link-layer address of " + link.name() + " in task " + task;
    return new Difference(place, intended, link.linkAddress());
  }

  /**
   * Sets the correct MAC address and notifies the neighbors, which may have cached the wrong
   * address.
   */
  void repair(NamespaceTools inTask) {
    inTask.announceChangesOfLinkAddress(link.name());
    inTask.ip(List.of("link set " + link.name() + " address " + intended));
  }
}
