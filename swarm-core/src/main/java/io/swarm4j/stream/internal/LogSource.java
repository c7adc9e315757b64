package io.swarm4j.stream.internal;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.View;
import java.util.List;

/** Selects the tasks whose logs are read. */
public sealed interface LogSource {

  /** Returns the tasks that this source currently selects, including finished tasks. */
  List<Task> tasks(View view);

  /**
   * Returns whether more tasks may later be added to the tasks whose logs are read. This is false
   * for the log of a single task, for example.
   */
  boolean mayGrow(View view);

  /** Returns whether this source selects the given task. */
  boolean contains(View view, Task task);

  /** Selects a single task. */
  record OfTask(TaskId id) implements LogSource {
    @Override
    public List<Task> tasks(View view) {
      Task task = view.task(id);
      return task == null ? List.of() : List.of(task);
    }

    @Override
    public boolean mayGrow(View view) {
      return false;
    }

    @Override
    public boolean contains(View view, Task task) {
      return task.id().equals(id);
    }
  }

  /**
   * Selects all tasks of a service, including tasks that are created until the service is removed.
   */
  record OfService(ServiceId id) implements LogSource {
    @Override
    public List<Task> tasks(View view) {
      return view.tasksOf(id);
    }

    @Override
    public boolean mayGrow(View view) {
      Service service = view.service(id);
      return service != null && !service.isRemoved();
    }

    @Override
    public boolean contains(View view, Task task) {
      return task.serviceId().equals(id);
    }
  }

  /** Selects the tasks of all services that have a given label, such as the services of a stack. */
  record OfLabel(String key, String value) implements LogSource {
    @Override
    public List<Task> tasks(View view) {
      return view.services().stream()
          .filter(this::has)
          .flatMap(service -> view.tasksOf(service.id()).stream())
          .toList();
    }

    @Override
    public boolean mayGrow(View view) {
      return view.services().stream().anyMatch(each -> !each.isRemoved() && has(each));
    }

    @Override
    public boolean contains(View view, Task task) {
      Service service = view.service(task.serviceId());
      return service != null && has(service);
    }

    private boolean has(Service service) {
      return value.equals(service.spec().labels().get(key));
    }
  }
}
