package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.store.State;

/** Decides which tasks the leader no longer expects from an unreachable node. */
public final class LostTasks {
  private LostTasks() {}

  /**
   * Checks whether a task is lost with its node. All tasks of a node that is down are lost. On a
   * node with a {@link CrashNotice}, all tasks except the unfenced containers are lost.
   */
  public static boolean includes(State state, Task task, Node node) {
    if (!CrashNotice.isAwaited(node)) {
      return node.status().state() == Node.NodeState.DOWN;
    }
    Service service = state.service(task.serviceId());
    ServiceSpec spec = service == null ? null : service.specAt(task.specVersion());
    return spec != null && !CrashNotice.keeps(node, spec);
  }
}
