package io.swarm4j.spring;

import io.swarm4j.JobQueue;
import io.swarm4j.JobRequest;
import io.swarm4j.WorkerStatus;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.internal.JobVariables;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts workers and runs to maps of plain values, which every JSON library writes in the same
 * way. Empty texts and unknown times are omitted.
 *
 * @param showsValues whether the arguments and results of runs are included
 */
record WorkerJson(boolean showsValues) {

  Map<String, Object> of(WorkerStatus worker) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("name", worker.name());
    json.put("kind", worker.kind());
    json.put("paused", worker.pausedSince() != null);
    putText(json, "pausedSince", worker.pausedSince());
    json.put("members", worker.members());
    if (worker.kind().equals("job") || worker.waitingCalls() > 0) {
      json.put("waitingCalls", worker.waitingCalls());
    }
    JobSchedule schedule = worker.schedule();
    if (schedule != null) {
      json.put("schedule", schedule.cron());
      json.put("zone", schedule.zone());
    }
    putText(json, "nextDue", worker.nextDue());
    putText(
        json,
        "lastError",
        worker.runs().stream()
            .filter(run -> !run.error().isEmpty())
            .findFirst()
            .map(this::errorOf)
            .orElse(worker.lastError()));
    json.put("runs", worker.runs().stream().map(this::of).toList());
    return json;
  }

  private Map<String, Object> of(WorkerStatus.Run run) {
    Map<String, Object> json = of(run.run());
    json.put("completed", run.completed());
    putText(json, "member", run.member());
    putText(json, "error", errorOf(run));
    putText(json, "result", showsValues ? run.result() : null);
    return json;
  }

  Map<String, Object> of(JobRun run) {
    Map<String, Object> json = new LinkedHashMap<>();
    // A skipped run has no number of its own.
    if (run.state() != JobRun.State.SKIPPED) {
      json.put("run", run.iteration());
    }
    putText(json, "state", run.state());
    putText(json, "due", run.due());
    putText(json, "startedAt", run.startedAt());
    putText(json, "endedAt", run.endedAt());
    if (showsValues) {
      json.put("parameters", JobVariables.arguments(run.parameters()));
    }
    return json;
  }

  /**
   * Returns the error of a run, in which quoted arguments are hidden unless values are shown. The
   * swarm has already hidden all but the shortest arguments.
   */
  private String errorOf(WorkerStatus.Run run) {
    return withoutArguments(run.error(), run.run().parameters());
  }

  private String withoutArguments(String error, Map<String, String> parameters) {
    if (showsValues || error.isEmpty()) {
      return error;
    }
    String arguments =
        parameters.values().stream()
            .filter(value -> !value.isBlank())
            .sorted(Comparator.comparingInt(String::length).reversed())
            .map(Pattern::quote)
            .collect(Collectors.joining("|"));
    return arguments.isEmpty()
        ? error
        : error.replaceAll("(?<!\\w)(" + arguments + ")(?!\\w)", "(hidden)");
  }

  Map<String, Object> of(JobQueue queue) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("job", queue.job());
    json.put("running", queue.running());
    json.put("waiting", queue.waiting());
    json.put("blocked", queue.blocked());
    json.put("failed", queue.failed());
    json.put("lagSeconds", queue.lag().toSeconds());
    putText(json, "problem", queue.problem());
    return json;
  }

  Map<String, Object> page(List<JobRequest> requests, int limit) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("requests", requests.stream().map(this::of).toList());
    putText(json, "next", requests.size() < limit ? null : requests.get(limit - 1).cursor());
    return json;
  }

  private Map<String, Object> of(JobRequest request) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("request", request.id());
    putText(json, "state", request.state());
    putText(json, "enqueuedAt", request.enqueuedAt());
    putText(json, "due", request.due());
    json.put("failures", request.failures());
    if (request.run() > 0) {
      json.put("run", request.run());
    }
    putText(json, "error", withoutArguments(request.error(), request.parameters()));
    putText(json, "problem", request.problem());
    if (showsValues) {
      putText(json, "key", request.key());
      json.put("parameters", request.parameters());
    }
    return json;
  }

  private static void putText(Map<String, Object> json, String key, @Nullable Object value) {
    String text = Objects.toString(value, "");
    if (!text.isEmpty()) {
      json.put(key, text);
    }
  }
}
