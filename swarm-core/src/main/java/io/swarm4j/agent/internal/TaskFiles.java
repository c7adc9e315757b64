package io.swarm4j.agent.internal;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.internal.protocol.Assignment;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.Redactor;
import io.swarm4j.time.Loop;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the secrets and configs of one task on the agent. It passes new versions to the running
 * task, and redacts their content from the task's status. This class is confined to the agent's
 * loop.
 */
final class TaskFiles {
  private static final Logger LOG = LoggerFactory.getLogger(TaskRun.class);

  /** The number of recent versions of each replaced file that are kept for redaction. */
  private static final int KEPT_VERSIONS = 8;

  private final Agent agent;
  private final Loop loop;
  private final TaskRun run;
  private final List<TaskFile> replacements = new ArrayList<>();
  private List<TaskFile> given = List.of();
  private Map<String, String> variables = Map.of();
  private boolean refreshing;

  TaskFiles(Agent agent, Loop loop, TaskRun run) {
    this.agent = agent;
    this.loop = loop;
    this.run = run;
  }

  /**
   * Builds the {@link TaskContext} with which the runtime creates the task. Also remembers the
   * task's files and environment variables, so that their values can later be redacted from error
   * messages.
   */
  TaskContext context(Assignment first) {
    given = first.files();
    TaskContext context = new TaskTemplates(agent, first).context();
    variables = context.env();
    return context;
  }

  /** Returns the versions of the secrets and configs with which the task was created. */
  List<PayloadVersion> givenVersions() {
    return TaskFile.versions(given);
  }

  /**
   * Replaces the secret and config files of the running task if the leader has sent newer versions.
   * A file is replaced only if its change policy allows that.
   */
  void refresh() {
    ContainerStatus running = run.status().container();
    if (running == null || !run.isAssigned() || refreshing || run.isStopping() || run.isOver()) {
      return;
    }
    Assignment latest = run.assignment();
    List<TaskFile> news = FileVersions.outdated(latest.files(), running.payloads());
    if (news.isEmpty()) {
      return;
    }
    refreshing = true;
    List<TaskFile> filledIn;
    try {
      filledIn = new TaskTemplates(agent, latest).files(news);
    } catch (InvalidSpecException refused) {
      refreshed(news, refused);
      return;
    }
    news.forEach(this::keepForRedaction);
    FileVersions.replace(Objects.requireNonNull(run.container()), filledIn)
        .whenComplete((_, failure) -> loop.execute(() -> refreshed(news, failure)));
  }

  private void keepForRedaction(TaskFile file) {
    replacements.remove(file);
    replacements.add(file);
    List<TaskFile> versions = replacements.stream().filter(file::isInPlaceOf).toList();
    if (versions.size() > KEPT_VERSIONS) {
      replacements.remove(versions.getFirst());
    }
  }

  private void refreshed(List<TaskFile> news, @Nullable Throwable failure) {
    refreshing = false;
    ContainerStatus running = run.status().container();
    if (failure != null) {
      LOG.warn(
          "the secrets or configs of running task {} could not be updated: {}",
          run.id(),
          failure.getMessage());
    } else if (running != null && !run.isAbandoned()) {
      run.report(
          run.status()
              .withContainer(running.withPayloads(FileVersions.after(running.payloads(), news))));
      refresh();
    }
  }

  /**
   * Returns the status with the task's secrets, configs and environment values redacted. Error
   * messages from runtimes and tasks may quote these values, which must not leave this node.
   */
  TaskStatus redacted(TaskStatus reported) {
    if (!run.isAssigned() || !Disclosure.hasRuntimeText(reported)) {
      // Skips redaction if the status has no text from the runtime. Also skips it if the leader has
      // not sent the task's assignment, which contains the values to hide. Such a status is
      // redacted later, when it is displayed.
      return reported;
    }
    Assignment latest = run.assignment();
    Redactor redactor = Redactor.ofTaskErrors(latest.service());
    for (List<TaskFile> files : List.of(given, replacements, latest.files())) {
      for (TaskFile file : files) {
        if (file.kind() == TaskFile.Kind.SECRET) {
          redactor.hide("secret " + file.target().name(), file.content());
        } else {
          redactor.hideValue(
              "config " + file.target().name(),
              new String(file.content().bytes(), StandardCharsets.UTF_8));
        }
      }
    }
    Map<String, String> filledIn = new TreeMap<>(variables);
    filledIn.keySet().retainAll(latest.service().task().container().env().keySet());
    return redactor.hideVariables(filledIn).redact(reported);
  }
}
