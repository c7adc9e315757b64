package io.swarm4j.model.internal;

import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The part of a node's description with which a broken manager steps aside. The notice gives the
 * cause, and may withdraw the images of the manager's declared workers. The leader then places
 * those workers elsewhere, and leaves the node's other tasks alone.
 */
public final class BrokenNotice {
  /** The engine label whose value is the name of the trouble's cause. */
  private static final String CAUSE = "swarm4j.manager.broken";

  /** The engine label with the Raft address of the leader to which the manager cannot connect. */
  private static final String UNREACHABLE_LEADER = "swarm4j.manager.unreachable-leader";

  private BrokenNotice() {}

  /**
   * Adds the notice to a description.
   *
   * @param leader the leader's Raft address, if the trouble is that it cannot be reached
   */
  public static NodeDescription add(NodeDescription description, Trouble trouble, String leader) {
    Map<String, String> labels = new TreeMap<>(description.engineLabels());
    labels.put(CAUSE, trouble.cause().name());
    if (trouble.cause() == Trouble.Cause.LEADER_UNREACHABLE) {
      labels.put(UNREACHABLE_LEADER, leader);
    }
    String others = description.trouble().isEmpty() ? "" : "; " + description.trouble();
    return description
        .withEngineLabels(labels)
        .withTrouble("its manager is broken: " + trouble.message() + others);
  }

  public static boolean isIn(NodeDescription description) {
    return description.engineLabels().containsKey(CAUSE);
  }

  /** Checks whether a manager reports that it cannot connect to the leader at a Raft address. */
  public static boolean cannotReach(NodeDescription description, String leader) {
    return leader.equals(description.engineLabels().get(UNREACHABLE_LEADER));
  }

  /**
   * Withdraws the images of declared workers.
   *
   * @param hasOtherNode checks whether another node could run a worker. Other workers stay, because
   *     they may not need their manager
   */
  public static NodeDescription withdrawWorkers(
      NodeDescription description,
      Collection<Service> services,
      Predicate<ServiceSpec> hasOtherNode) {
    NodeDescription.Images images = description.images();
    if (images == null || description.declared().isEmpty()) {
      return description;
    }
    List<String> kept = new ArrayList<>(images.registered());
    for (Service service : services) {
      if (WorkerLabels.isWorker(service.spec()) && hasOtherNode.test(service.spec())) {
        kept.remove(image(service.spec()));
      }
    }
    return description.withImages(new NodeDescription.Images(kept, images.pulls()));
  }

  /** Checks whether a description withdraws the worker with the given spec. */
  public static boolean withdraws(NodeDescription description, ServiceSpec spec) {
    return isIn(description) && WorkerLabels.isWorker(spec) && !offers(description, spec);
  }

  private static boolean offers(NodeDescription description, ServiceSpec spec) {
    return ImageSupport.of(description.images(), image(spec)) == ImageSupport.REGISTERED;
  }

  private static String image(ServiceSpec spec) {
    return ImageSupport.normalized(spec.task().container().image());
  }
}
