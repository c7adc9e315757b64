package io.swarm4j.internal.services;

import io.swarm4j.Rotation;
import io.swarm4j.Rotation.Means;
import io.swarm4j.Rotation.Use;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.VersionedNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes the progress of the rotation of a secret or config. */
final class Rotations {
  private Rotations() {}

  static Rotation judge(View view, PayloadVersion news) {
    List<Use> uses = new ArrayList<>();
    for (Service service : view.services()) {
      Means means =
          service.isRemoved() ? null : means(view, service.spec().task().container(), news);
      if (means != null) {
        view.tasksOf(service.id()).stream()
            .filter(task -> task.isDesiredAlive() && task.state() != TaskState.COMPLETE)
            .sorted(Comparator.comparing(Task::slot).thenComparing(Task::id))
            .forEach(task -> uses.add(use(view, task, means, news)));
      }
    }
    return new Rotation(news.name(), news.version(), uses);
  }

  private static Use use(View view, Task task, Means means, PayloadVersion news) {
    Node node = task.nodeId() == null ? null : view.node(task.nodeId());
    ContainerStatus container = task.status().container();
    boolean confirmed =
        task.state() == TaskState.RUNNING
            && container != null
            && container.payloads().contains(news);
    return new Use(
        task.id(), view.nameOf(task), node == null ? "" : node.hostname(), means, confirmed);
  }

  /**
   * Returns how tasks with this container spec receive the new version of a secret or config, or
   * null if they do not use it.
   */
  private static @Nullable Means means(State state, ContainerSpec container, PayloadVersion news) {
    Means means = null;
    for (PayloadReference reference : container.payloads()) {
      if (pins(state, reference, news)) {
        return Means.RESTARTED;
      } else if (reference.follows(news)) {
        means =
            switch (reference.onChange()) {
              case NONE, RESTART -> Means.RESTARTED;
              case SIGNAL -> Means.SIGNALLED;
              case HOT -> Means.REPLACED;
            };
        if (means == Means.RESTARTED) {
          return means;
        }
      }
    }
    return means;
  }

  /**
   * Returns whether tasks with this container spec must be restarted to receive the new version of
   * a secret or config.
   */
  static boolean needsRestart(State state, ContainerSpec container, PayloadVersion news) {
    return means(state, container, news) == Means.RESTARTED;
  }

  /** Returns whether a reference resolves to any version of the secret or config {@code which}. */
  static boolean uses(State state, PayloadReference reference, PayloadVersion which) {
    VersionedPayload used = VersionedNames.payload(state, reference);
    return used != null && used.which().isVersionOf(which);
  }

  /**
   * Returns whether a reference is pinned to a fixed version of the secret or config {@code which},
   * instead of following the latest version.
   */
  static boolean pins(State state, PayloadReference reference, PayloadVersion which) {
    return !reference.follows(which) && uses(state, reference, which);
  }
}
