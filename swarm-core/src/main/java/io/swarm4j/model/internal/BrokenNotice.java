package io.swarm4j.model.internal;

import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * The part of a node's description with which a broken manager steps aside. The notice gives the
 * cause, and may withdraw the images of the manager's declared workers. A leader of any version
 * then places those workers elsewhere, and leaves the node's other tasks alone.
 */
public final class BrokenNotice {
  private static final String PREFIX = "its manager is broken: ";

  private BrokenNotice() {}

  public static NodeDescription add(NodeDescription description, String cause) {
    String others = description.trouble().isEmpty() ? "" : "; " + description.trouble();
    return description.withTrouble(PREFIX + cause + others);
  }

  public static boolean isIn(NodeDescription description) {
    return description.trouble().startsWith(PREFIX);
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
