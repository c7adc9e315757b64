package io.swarm4j.engine.internal.dashboard;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Convergence.Problem;
import io.swarm4j.ServiceAccount;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.internal.explain.Judgements;
import io.swarm4j.model.Account;
import io.swarm4j.model.Id;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.scheduler.Explanation;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.TaskErrors;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Converts the swarm's judgements of services, tasks and nodes to JSON. The parameter {@code
 * output} says whether the viewer may see text that comes from a task or its runtime.
 */
final class StatusJson {
  private static final int MAX_SLOTS = 400;

  private StatusJson() {}

  /** Returns the counts, the condition and the problems of a service. */
  static ObjectNode summary(Judgements judged, Service service, boolean output) {
    Judgements.OfService status = judged.of(service);
    ServiceAccount account = output ? status.account() : redacted(status.account(), judged.view());
    JobStatus job = service.job();
    ObjectNode json =
        Json.object()
            .put("tone", status.condition().name().toLowerCase(Locale.ROOT))
            .put("wanted", account.wanted())
            .put("ready", status.ready())
            .put("current", status.current())
            .put("completed", account.completed())
            .put("job", service.spec().mode().isJob())
            .put("ran", job != null && job.iteration() > 0)
            .put("rolledBack", account.standing() == ServiceAccount.Standing.ROLLED_BACK);
    json.set("looping", Json.list(status.looping(), task -> Json.text(task.id().toString())));
    return json.set("account", account(account.inWords(), judged));
  }

  /** Returns the details of an object that a frame lacks, or null if there is no such object. */
  static @Nullable ObjectNode details(Judgements judged, Id id, boolean output) {
    return switch (judged.view().object(id)) {
      case Task task -> task(judged, task, output);
      case Service service -> slots(judged, service);
      case Node node -> Json.object().set("account", account(judged.of(node).inWords(), judged));
      case null, default -> null;
    };
  }

  private static ObjectNode task(Judgements judged, Task task, boolean output) {
    View view = judged.view();
    Service service = view.service(task.serviceId());
    Explanation why = judged.of(output ? task : task.withStatus(Disclosure.summary(task.status())));
    ObjectNode json =
        StateJson.task(task, view, output)
            .put("old", service != null && judged.isOld(service, task));
    json.set("placement", PlacementFacts.of(why, task, view));
    return json.set("account", account(Objects.requireNonNull(why.account()), judged));
  }

  /** Returns the newest task of each slot that should run, and whether that task is old. */
  private static ObjectNode slots(Judgements judged, Service service) {
    Map<SlotKey, Task> newest = new TreeMap<>();
    for (Task task : judged.view().tasksOf(service.id())) {
      if (task.isDesiredAlive()) {
        newest.merge(
            task.slot(), task, BinaryOperator.maxBy(Comparator.comparingLong(Task::generation)));
      }
    }
    ObjectNode json = Json.object().put("moreSlots", Math.max(0, newest.size() - MAX_SLOTS));
    return json.set(
        "slots",
        Json.list(
            newest.values().stream().limit(MAX_SLOTS).toList(),
            task ->
                Json.object()
                    .put("task", task.id().toString())
                    .put(
                        "age",
                        service.isCanary(task)
                            ? "canary"
                            : judged.isOld(service, task) ? "old" : "current")));
  }

  private static ObjectNode account(Account account, Judgements judged) {
    ObjectNode json =
        Json.object()
            .put("wanted", account.wanted())
            .put("present", account.present())
            .put("doing", account.doing());
    // A service or node from the history has the time of its latest change, which may be later.
    if (!account.since().isAfter(judged.now())) {
      json.put("since", Json.time(account.since()));
    }
    account.problems().forEach(json.putArray("problems")::add);
    return json;
  }

  /** Returns a copy of the account without the text that comes from runtimes or tasks. */
  private static ServiceAccount redacted(ServiceAccount account, View view) {
    return new ServiceAccount(
        account.service(),
        account.standing(),
        account.wanted(),
        account.running(),
        account.completed(),
        // The cause of a rollback quotes the error of a task.
        account.standing() == ServiceAccount.Standing.ROLLED_BACK
            ? "the update has failed"
            : account.doing(),
        account.since(),
        account.problems().stream().map(problem -> redacted(problem, view)).toList());
  }

  private static Problem redacted(Problem problem, View view) {
    Task task = problem.task() == null ? null : view.task(problem.task());
    if (task == null) {
      return problem;
    } else if (task.status().reason() instanceof Reason.AwaitingHealth waiting) {
      // Shows only which check the task is waiting for. The output of the health check is omitted,
      // because it may contain secrets.
      return new Problem(task.id(), problem.name(), problem.state(), waiting, waiting.detail());
    } else if (!Disclosure.hasRuntimeText(task.status())
        && TaskErrors.checkOutput(view, task).isEmpty()) {
      return problem;
    }
    TaskStatus shown = Disclosure.withoutCheckOutput(Disclosure.summary(task.status()));
    return new Problem(task.id(), problem.name(), problem.state(), shown.reason(), shown.err());
  }
}
