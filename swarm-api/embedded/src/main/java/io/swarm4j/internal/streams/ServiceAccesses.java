package io.swarm4j.internal.streams;

import io.swarm4j.model.Id;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Actor;
import io.swarm4j.stream.AccessPolicy.Access;
import io.swarm4j.stream.AccessPolicy.Action;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * Builds the questions to the access policy about requests that concern a service instead of one
 * task.
 */
public final class ServiceAccesses {
  private static final String NO_ID = "0".repeat(Id.TEXT_LENGTH);

  private ServiceAccesses() {}

  /**
   * Returns the current user's access to the latest task of a service, or to a placeholder if it
   * has none.
   */
  public static Access of(State state, Service service, Action action, List<String> command) {
    Task task =
        state.tasksOf(service.id()).stream()
            .max(Comparator.comparingLong(Task::generation))
            .orElseGet(() -> placeholder(service.scope(), service.id()));
    return new Access(
        Actor.current(),
        action,
        task,
        service.qualifiedName() + "." + task.slot(),
        service.spec(),
        command);
  }

  /** Returns the current user's access to something that belongs to no service. */
  public static Access ofNone(String scope, Action action, List<String> command) {
    String name = (scope.isEmpty() ? "" : scope + "/") + "none.1";
    return new Access(
        Actor.current(),
        action,
        placeholder(scope, ServiceId.parse(NO_ID)),
        name,
        ServiceSpec.of("none", "none"),
        command);
  }

  private static Task placeholder(String scope, ServiceId service) {
    return new Task(
        TaskId.parse(NO_ID),
        Meta.NEW.in(scope),
        service,
        0,
        new SlotKey.Numbered(1),
        null,
        TaskState.SHUTDOWN,
        TaskStatus.of(TaskState.SHUTDOWN, Instant.EPOCH, ""),
        List.of(),
        List.of(),
        0,
        0,
        null);
  }
}
