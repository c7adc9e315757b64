package io.swarm4j.store.internal.history;

import io.swarm4j.model.Meta;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.SlotKey.Numbered;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.store.internal.history.Undo.GoingBack;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Undoes one kind of change, such as a particular state transition, for all tasks that underwent
 * it. An instance holds only what these tasks have in common. The data of the individual tasks is
 * stored separately, with a fixed number of bytes per task.
 */
sealed interface TaskUndo {

  /**
   * Returns how many bytes {@link #takeBack} reads for each task. These bytes hold the values that
   * differ between the tasks, such as the task id.
   */
  int length();

  /**
   * Undoes this change for one task, by restoring the task's previous value in {@code objects}.
   *
   * @param own the buffer from which the task's id and other task-specific data are read
   */
  void takeBack(ByteBuffer own, GoingBack objects);

  private static TaskId id(ByteBuffer own) {
    return new TaskId(own.getLong(), own.getLong());
  }

  /** Undoes the creation of tasks by removing them. */
  record Created() implements TaskUndo {

    static void write(Task after, PackedBuffer out) {
      out.add(after.id());
    }

    @Override
    public int length() {
      return PackedBuffer.ID;
    }

    @Override
    public void takeBack(ByteBuffer own, GoingBack objects) {
      objects.put(id(own), null);
    }
  }

  /** Undoes a change of the status, desired state or node of tasks. */
  record Changed(TaskWas was) implements TaskUndo {

    void write(Task before, PackedBuffer out) {
      if (was.state() == null) {
        out.add(before.id());
      } else {
        out.add(before.id(), before.status().at());
      }
      if (was.waited() && before.status().reason() instanceof Reason.AwaitingPredecessor reason) {
        out.add(reason.predecessor());
      }
    }

    @Override
    public int length() {
      return PackedBuffer.ID
          + (was.state() == null ? 0 : PackedBuffer.TIME)
          + (was.waited() ? PackedBuffer.ID : 0);
    }

    @Override
    public void takeBack(ByteBuffer own, GoingBack objects) {
      TaskId id = id(own);
      Instant at = was.state() == null ? null : PackedBuffer.time(own);
      Task after =
          (Task)
              Objects.requireNonNull(
                  objects.get(id),
                  "the history has a change of a task that is missing from the later state");
      objects.put(id, was.before(after, at, was.waited() ? id(own) : null));
    }
  }

  /**
   * Undoes the deletion of a group of similar tasks by recreating them.
   *
   * @param like a prototype task that holds the field values that all tasks of the group have in
   *     common
   */
  record Deleted(Task like) implements TaskUndo {
    private static final TaskId NO_TASK = new TaskId(0, 0);
    private static final NodeId NO_NODE = new NodeId(0, 0);

    static Deleted of(Task task) {
      SlotKey slot = task.slot() instanceof SlotKey.OnNode ? onNode(NO_NODE) : new Numbered(0);
      return new Deleted(with(task, NO_TASK, slot, null, 0, Instant.EPOCH, Instant.EPOCH, NO_NODE));
    }

    /**
     * Returns whether a deleted task can be recreated from this record's template task {@link
     * #like}. That is the case if both tasks agree in the fields that are not stored separately for
     * each task. This is faster than comparing this record with the result of {@link #of}.
     */
    @SuppressWarnings("ReferenceEquality") // Identity only checks that both are null.
    boolean isLike(Task task) {
      TaskStatus a = like.status();
      TaskStatus b = task.status();
      Takeover one = like.takeover();
      Takeover other = task.takeover();
      return a.state() == b.state()
          && like.specVersion() == task.specVersion()
          && like.serviceId().equals(task.serviceId())
          && like.slot().getClass() == task.slot().getClass()
          && like.desiredState() == task.desiredState()
          && like.iteration() == task.iteration()
          && like.assigned().equals(task.assigned())
          && a.message().equals(b.message())
          && a.err().equals(b.err())
          && Objects.equals(a.reason(), b.reason())
          && Objects.equals(exit(a), exit(b))
          && ((one == null || other == null)
              ? one == other
              : one.cause() == other.cause()
                  && one.detail().equals(other.detail())
                  && one.order() == other.order());
    }

    private static @Nullable Integer exit(TaskStatus status) {
      return status.container() == null ? null : status.container().exitCode();
    }

    static void write(Task before, PackedBuffer out) {
      NodeId node = before.nodeId();
      if (before.slot() instanceof SlotKey.OnNode slot) {
        node = slot.node();
      }
      Takeover takeover = before.takeover();
      out.add(before.id())
          .add(before.slot() instanceof Numbered slot ? slot.number() : 0)
          .add(node == null ? NO_NODE : node)
          .add(before.generation())
          .add(before.meta().createdAt())
          .add(before.status().at())
          .add(takeover == null ? NO_NODE : takeover.from());
    }

    @Override
    public int length() {
      return 3 * PackedBuffer.ID + Integer.BYTES + Long.BYTES + 2 * PackedBuffer.TIME;
    }

    @Override
    public void takeBack(ByteBuffer own, GoingBack objects) {
      TaskId id = id(own);
      int number = own.getInt();
      NodeId node = node(own);
      SlotKey slot = like.slot() instanceof Numbered ? new Numbered(number) : onNode(node);
      long generation = own.getLong();
      Instant createdAt = PackedBuffer.time(own);
      Instant at = PackedBuffer.time(own);
      objects.put(
          id,
          with(
              like,
              id,
              slot,
              node.equals(NO_NODE) ? null : node,
              generation,
              createdAt,
              at,
              node(own)));
    }

    private static NodeId node(ByteBuffer own) {
      return new NodeId(own.getLong(), own.getLong());
    }

    private static SlotKey onNode(NodeId node) {
      return new SlotKey.OnNode(node);
    }

    /**
     * Copies a task for the change history, replacing its id, slot, node, generation and timestamps
     * with the given values. The copy omits runtime details that the history does not need, such as
     * network attachments and the container id.
     */
    private static Task with(
        Task task,
        TaskId id,
        SlotKey slot,
        @Nullable NodeId node,
        long generation,
        Instant createdAt,
        Instant at,
        NodeId from) {
      TaskStatus status = task.status();
      Integer exit = exit(status);
      Takeover takeover = task.takeover();
      return new Task(
          id,
          new Meta(0, createdAt, at, task.scope(), null),
          task.serviceId(),
          task.specVersion(),
          slot,
          node,
          task.desiredState(),
          new TaskStatus(
              status.state(),
              at,
              status.message(),
              status.err(),
              status.reason(),
              exit == null ? null : new ContainerStatus("", 0, exit, List.of(), null)),
          List.of(),
          task.assigned(),
          task.iteration(),
          generation,
          takeover == null
              ? null
              : new Takeover(from, takeover.cause(), takeover.detail(), takeover.order()));
    }
  }
}
