package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One execution of a service's program in one of its slots. A task is never restarted. When it has
 * finished, a new task replaces it.
 *
 * <p>An instance is an immutable snapshot that any thread may read. Managers set the desired state,
 * and the task's node reports the status. To keep tasks small, a task has no copy of its spec, but
 * refers to a spec version of its {@link Service}.
 *
 * @param id the id of the task
 * @param meta the version, timestamps and scope of this object
 * @param serviceId the id of the task's service
 * @param specVersion the version of the service's spec that the task runs
 * @param slot the slot that the task occupies
 * @param nodeId the id of the task's node, or null until a node is chosen
 * @param desiredState the state that the managers want the task to reach. It only moves forward
 * @param status the observed state of the task
 * @param attachments the task's addresses on its networks
 * @param assigned the user-defined resources, such as GPUs, that are assigned to the task
 * @param iteration the number of the job run that the task belongs to, or 0 if the service is not a
 *     job
 * @param generation the store revision at which the task was created. It is higher than that of
 *     every earlier task in the slot, and therefore serves as a fencing token
 * @param takeover how this task replaces the previous task of its slot, or null if no previous task
 *     was still running
 */
@RecordBuilder
public record Task(
    TaskId id,
    Meta meta,
    ServiceId serviceId,
    long specVersion,
    SlotKey slot,
    @Nullable NodeId nodeId,
    TaskState desiredState,
    TaskStatus status,
    List<Attachment> attachments,
    List<GenericResource> assigned,
    int iteration,
    long generation,
    @Nullable Takeover takeover)
    implements StoreObject, TaskBuilder.With {

  /**
   * Creates a task. Null metadata is replaced by {@link Meta#NEW}, and null lists are treated as
   * empty.
   *
   * @param id the id of the task
   * @param meta the version, timestamps and scope of this object
   * @param serviceId the id of the task's service
   * @param specVersion the version of the service's spec that the task runs
   * @param slot the slot that the task occupies
   * @param nodeId the id of the task's node, or null until a node is chosen
   * @param desiredState the state that the managers want the task to reach
   * @param status the observed state of the task
   * @param attachments the task's addresses on its networks
   * @param assigned the user-defined resources, such as GPUs, that are assigned to the task
   * @param iteration the number of the job run that the task belongs to, or 0 if the service is not
   *     a job
   * @param generation the store revision at which the task was created
   * @param takeover how this task replaces the previous task of its slot, or null if no previous
   *     task was still running
   * @since 0.2.0
   */
  public Task {
    meta = Copies.or(meta, Meta.NEW);
    attachments = Copies.list(attachments);
    assigned = Copies.list(assigned);
  }

  @Override
  public Task withMeta(Meta newMeta) {
    return new Task(
        id,
        newMeta,
        serviceId,
        specVersion,
        slot,
        nodeId,
        desiredState,
        status,
        attachments,
        assigned,
        iteration,
        generation,
        takeover);
  }

  /** {@return the observed state of this task} */
  public TaskState state() {
    return status.state();
  }

  /**
   * {@return whether the managers want this task to run now or soon, as opposed to being shut down
   * or removed}
   */
  public boolean isDesiredAlive() {
    return !desiredState.isAfter(TaskState.COMPLETE);
  }

  /**
   * {@return the address at which this task is reachable on one of its networks} This is normally
   * the address in {@code attachment}. If the task's node has reported a different address in the
   * container status, that address is returned for every network.
   *
   * @param attachment one of this task's network attachments
   */
  public Ip reachedAt(Attachment attachment) {
    TaskStatus.ContainerStatus container = status.container();
    Ip own = container == null ? null : container.address();
    return own == null ? attachment.address() : own;
  }

  /**
   * {@return whether this task is waiting to take over the resources of the task that it replaces}
   * This is the case if both tasks are on the same node, the old task must stop first, and this
   * task has not been told to start yet. Such a task does not count towards the node's load.
   *
   * @since 0.2.0
   */
  public boolean waitsForRoom() {
    return takeover != null
        && !takeover.startsFirst()
        && desiredState != TaskState.RUNNING
        && !state().isAfter(TaskState.READY)
        && takeover.from().equals(nodeId);
  }

  /**
   * {@return whether this task may still hold resources on a node, because it has a node and has
   * not reached a terminal state}
   */
  public boolean holdsNode() {
    return nodeId != null && !state().isTerminal();
  }
}
