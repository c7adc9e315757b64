package io.swarm4j.sim;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.orchestrator.internal.PayloadChanges;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.VersionedNames;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Checks the guarantees of secrets and configs. They must exist for as long as a service refers to
 * them, and the content of a version must never change. A task may have only the secrets and
 * configs that its spec refers to, and must never go back to an older version.
 */
final class PayloadsAreVersioned implements Invariant {

  @Override
  public String name() {
    return "a task has the secrets and configs that it asks for, and no others";
  }

  @Override
  public void check(Commit commit, Consumer<String> breach) {
    boolean deleted = false;
    for (Change change : commit.changes()) {
      if (change.after() instanceof Task task) {
        checkTask(commit.after(), task, breach);
        if (change.before() instanceof Task before) {
          mustNotGoBack(before, task, breach);
        }
      } else if (change.after() instanceof Service service) {
        checkService(commit.after(), service, breach);
      } else if (change.latest() instanceof VersionedPayload payload) {
        deleted |= change.after() == null;
        if (change.before() == null) {
          mustBeFollowed(commit, change.latest().scope(), payload.which(), breach);
        }
        if (change.before() instanceof VersionedPayload before
            && !(before.data().equals(payload.data()) && before.which().equals(payload.which()))) {
          breach.accept("the content or identity of " + before.which() + " was changed");
        }
      }
    }
    if (deleted) {
      commit.after().services().forEach(each -> checkService(commit.after(), each, breach));
    }
  }

  /**
   * Checks that the commit which creates a new version of a secret or config also updates the
   * services that use it with {@link ChangePolicy#RESTART}.
   */
  private static void mustBeFollowed(
      Commit commit, String scope, PayloadVersion news, Consumer<String> breach) {
    for (Service service : commit.after().in(scope).services()) {
      Service before = commit.before().service(service.id());
      boolean restarts =
          PayloadChanges.mayRestart(commit.before(), service)
              && service.spec().task().container().payloads().stream()
                  .anyMatch(each -> each.onChange() == ChangePolicy.RESTART && each.follows(news));
      if (restarts
          && PayloadChanges.mayRestart(commit.after(), service)
          && before != null
          && before.specVersion() == service.specVersion()) {
        breach.accept(
            "service " + service.name() + " was not updated to restart its tasks with " + news);
      }
    }
  }

  private static void mustNotGoBack(Task before, Task after, Consumer<String> breach) {
    for (PayloadVersion old : inPlace(before)) {
      boolean newer =
          inPlace(after).stream()
              .noneMatch(each -> each.isVersionOf(old) && each.version() >= old.version());
      if (newer && inPlace(after).stream().anyMatch(old::isVersionOf)) {
        breach.accept("task " + after.id() + " went back from " + old + " to " + inPlace(after));
      }
    }
  }

  private static List<PayloadVersion> inPlace(Task task) {
    ContainerStatus container = task.status().container();
    return container == null ? List.of() : container.payloads();
  }

  @Override
  public void check(State state, Consumer<String> breach) {
    state.services().forEach(service -> checkService(state, service, breach));
    state.tasks().forEach(task -> checkTask(state, task, breach));
  }

  private static void checkService(State state, Service service, Consumer<String> breach) {
    Predicate<PayloadReference> gone =
        reference -> VersionedNames.payload(state.in(service.scope()), reference) == null;
    if (ServiceWrites.refersTo(service, gone)) {
      breach.accept(
          "service "
              + service.name()
              + " refers to a deleted secret or config, in its current spec or in one that it can"
              + " roll back to");
    }
  }

  private static void checkTask(State state, Task task, Consumer<String> breach) {
    List<PayloadVersion> inPlace = inPlace(task);
    if (inPlace.isEmpty()) {
      return;
    }
    List<PayloadReference> wanted = state.specOf(task).task().container().payloads();
    for (PayloadVersion version : inPlace) {
      if (wanted.stream()
          .noneMatch(reference -> mayMean(state.in(task.scope()), reference, version))) {
        breach.accept(
            "task " + task.id() + " has " + version + ", which its spec does not refer to");
      }
    }
  }

  /**
   * Returns whether a spec's reference to a secret or config refers to the given version now, or
   * could have referred to it earlier.
   */
  static boolean mayMean(State state, PayloadReference reference, PayloadVersion version) {
    if (reference.follows(version)) {
      return true;
    }
    if (reference.isSecret() != version.secret()) {
      return false;
    }
    VersionedPayload meant = VersionedNames.payload(state, reference);
    return meant != null
        ? meant.which().equals(version)
        : reference.target().equalsIgnoreCase(version.name() + "@" + version.version());
  }
}
