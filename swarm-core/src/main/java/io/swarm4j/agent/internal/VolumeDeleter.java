package io.swarm4j.agent.internal;

import io.swarm4j.agent.Runtime;
import io.swarm4j.time.Loop;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the leader's orders to delete volumes. The leader repeats an order until the node
 * confirms it, and this class ensures that a repeated order is not executed twice. This class is
 * confined to the agent's loop.
 */
final class VolumeDeleter {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeDeleter.class);

  private final Runtime runtime;
  private final Loop loop;

  private final Set<VolumeDeletion> running = new HashSet<>();
  private final Set<VolumeDeletion> done = new LinkedHashSet<>();

  VolumeDeleter(Runtime runtime, Loop loop) {
    this.runtime = runtime;
    this.loop = loop;
  }

  /**
   * Starts the volume deletions that the leader has ordered, except those that are running or have
   * succeeded. The leader repeats each order until the node confirms it, so a failed deletion is
   * retried in a later call.
   */
  void handle(List<String> texts) {
    List<VolumeDeletion> orders = texts.stream().map(VolumeDeletion::parse).toList();
    done.retainAll(orders);
    for (VolumeDeletion order : orders) {
      if (!done.contains(order) && running.add(order)) {
        runtime
            .deleteVolumes(order.scope(), order.volume())
            .whenComplete((_, failure) -> loop.execute(() -> ended(order, failure)));
      }
    }
  }

  private void ended(VolumeDeletion order, @Nullable Throwable failure) {
    running.remove(order);
    if (failure == null) {

      done.add(order);
    } else {
      LOG.warn("{} failed and will be retried: {}", order, failure.getMessage());
    }
  }

  List<String> done() {
    return done.stream().map(VolumeDeletion::text).toList();
  }
}
