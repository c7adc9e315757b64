package io.swarm4j.examples.bench;

import io.swarm4j.model.Meta;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the state of a swarm in which one service has up to a million running tasks, spread over
 * 10,000 node ids.
 */
final class MillionTasks {
  static final int TASKS = 1_000_000;
  private static final int NODES = 10_000;
  private static final int BATCH = 4096;
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private MillionTasks() {}

  /** Returns a state with the given number of running tasks. */
  static View view(int tasks) {
    Ids ids = new Ids(Chance.seeded(7));
    List<NodeId> nodes = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      nodes.add(ids.node());
    }
    Service service =
        Service.create(ids.service(), ServiceSpec.of("web", "sim").withReplicas(tasks));
    View view = View.EMPTY;
    for (int from = 0; from < tasks; from += BATCH) {
      StoreTransaction tx = new StoreTransaction(view, NOW.plusMillis(from), Integer.MAX_VALUE);
      tx.put(service);
      for (int i = from; i < Math.min(tasks, from + BATCH); i++) {
        tx.put(running(ids, service, nodes.get(i % NODES), i + 1));
      }
      view = tx.result();
    }
    return view;
  }

  /**
   * Returns a running task with its own status, timestamp and container objects, as it would be
   * stored after a node's report.
   */
  private static Task running(Ids ids, Service service, NodeId node, int slot) {
    TaskStatus status =
        new TaskStatus(
            TaskState.RUNNING,
            NOW.plusNanos(slot),
            "started",
            "",
            null,
            new ContainerStatus("c" + slot, 0, null, List.of(), null));
    return new Task(
        ids.task(),
        Meta.NEW,
        service.id(),
        1,
        new SlotKey.Numbered(slot),
        node,
        TaskState.RUNNING,
        status,
        List.of(),
        List.of(),
        0,
        1,
        null);
  }
}
