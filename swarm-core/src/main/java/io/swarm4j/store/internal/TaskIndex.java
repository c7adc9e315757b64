package io.swarm4j.store.internal;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Looks up the tasks of all scopes by id, service, slot or node. The returned lists are copies. */
interface TaskIndex {
  @Nullable Task get(TaskId id);

  int size();

  List<Task> all();

  List<Task> of(ServiceId service);

  List<Task> in(ServiceId service, SlotKey slot);

  List<SlotKey> slotsOf(ServiceId service);

  List<Task> on(NodeId node);
}
