package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.dataplane.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.dataplane.kernel.Links.Link;
import java.util.ArrayList;
import java.util.List;

/**
 * A task's interface on an overlay whose link-layer address does not follow from its IP address, so
 * that other nodes do not reach it. Engines of version 28 choose one at random for a container that
 * is connected after its creation, whatever they are told.
 */
record WrongLinkAddress(String task, Link link, String intended) {

  /**
   * Those of one task.
   *
   * @param own the task's own interfaces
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

  /** Sets it, and tells the neighbors, who may have heard of the other. */
  void cure(NamespaceTools inTask) {
    inTask.announceChangesOfLinkAddress(link.name());
    inTask.ip(List.of("link set " + link.name() + " address " + intended));
  }
}
