package io.swarm4j.store.internal;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.Reason;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskHealth;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.Printable;
import io.swarm4j.model.internal.Redactor;
import io.swarm4j.store.State;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;

/**
 * Removes secrets and other sensitive values from the error text of a task's status before it is
 * shown to users.
 *
 * <p>Agents already redact the statuses that they report, but version 0.2.0 has stored statuses
 * without that. This class therefore redacts the text again, using the sensitive values in the
 * current state. That is impossible if a secret that the task used has been deleted. The text is
 * then {@linkplain Disclosure#summary reduced to well-known failure phrases}.
 */
public final class TaskErrors {

  private static final int MAX_CHECK_OUTPUT = 400;

  private TaskErrors() {}

  /** Returns the task's status, redacted for clients that are allowed to read the task's spec. */
  public static TaskStatus forInspection(State state, Task task) {
    return redacted(state, task, Redactor::ofTaskErrors);
  }

  /**
   * Returns the task's status for use in explanations. The error is reduced to one line, and
   * contains neither sensitive values of the spec nor health check output.
   */
  public static TaskStatus forExplanation(State state, Task task) {
    TaskStatus status = Disclosure.withoutCheckOutput(redacted(state, task, Redactor::of));
    String line = Printable.line(status.err());
    return line.equals(status.err()) ? status : status.withErr(line);
  }

  /**
   * Returns the redacted output of the task's last health check as one line, or an empty string if
   * that check did not fail. Only the end of a long output is returned.
   */
  public static String checkOutput(State state, Task task) {
    TaskStatus status = task.status();
    String output = "";
    if (status.reason() instanceof Reason.Unhealthy unhealthy) {
      output = unhealthy.detail();
    } else if (status.reason() instanceof Reason.AwaitingHealth && status.health() != null) {
      List<TaskHealth.Result> log = status.health().log();
      boolean failed = !log.isEmpty() && log.getLast().exitCode() != 0;
      output = failed ? withoutFiles(state, task, log.getLast().output(), Redactor::of) : "";
    }
    if (output.isBlank()) {
      return "";
    }
    Task printed = task.withStatus(status.withErr(output.strip()));
    String line = Printable.line(redacted(state, printed, Redactor::of).err());
    int from = Math.max(0, line.length() - MAX_CHECK_OUTPUT);
    return (from == 0 ? "" : "... ") + line.substring(from);
  }

  /**
   * Redacts lines of a task's log like the error in {@link #forInspection}. Returns an empty string
   * if a secret or config has changed since the task was created.
   */
  public static String output(State state, Task task, String lines) {
    return withoutFiles(state, task, lines, Redactor::ofTaskErrors);
  }

  /**
   * Redacts output that the agent reports unchanged. Returns an empty string if a secret or config
   * has changed since the task was created, because the output could then quote content that is no
   * longer known.
   */
  private static String withoutFiles(
      State state, Task task, String output, Function<ServiceSpec, Redactor> ofSpec) {
    Service service = state.service(task.serviceId());
    ServiceSpec spec = service == null ? null : service.specAt(task.specVersion());
    if (service == null || spec == null) {
      return "";
    }
    Redactor redactor = ofSpec.apply(spec);
    for (PayloadReference reference : spec.task().container().payloads()) {
      VersionedPayload file = VersionedNames.payload(state.in(service.scope()), reference);
      if (file == null || file.meta().version() > task.generation()) {
        return "";
      } else if (reference.isSecret()) {
        redactor.hide("secret " + file.which().name(), file.data());
      } else {
        redactor.hideValue(
            "config " + file.which().name(),
            new String(file.data().bytes(), StandardCharsets.UTF_8));
      }
    }
    return withParameters(redactor, service, task).redact(output);
  }

  private static TaskStatus redacted(
      State state, Task task, Function<ServiceSpec, Redactor> ofSpec) {
    TaskStatus status = task.status();
    if (!Disclosure.hasRuntimeText(status)) {
      return status;
    }
    Service service = state.service(task.serviceId());
    ServiceSpec spec = service == null ? null : service.specAt(task.specVersion());
    if (service == null || spec == null) {
      return Disclosure.summary(status);
    }
    Redactor redactor = ofSpec.apply(spec);
    for (SecretReference reference : spec.task().container().secrets()) {
      VersionedPayload secret = VersionedNames.payload(state.in(service.scope()), reference);
      if (secret == null || !wasGiven(secret, task)) {
        return Disclosure.summary(status);
      }
      redactor.hide("secret " + secret.which().name(), secret.data());
    }
    return withParameters(redactor, service, task).redact(status);
  }

  private static Redactor withParameters(Redactor redactor, Service service, Task task) {
    JobStatus job = service.job();
    JobRun run = job == null ? null : job.run(task.iteration());
    return run == null ? redactor : redactor.hideVariables(run.parameters());
  }

  /**
   * Returns whether the task received the content that is now stored in {@code secret}. If the
   * secret was written later, the task received older content under the same name.
   */
  private static boolean wasGiven(VersionedPayload secret, Task task) {
    TaskStatus.ContainerStatus container = task.status().container();
    boolean inPlace = container != null && container.payloads().contains(secret.which());
    return secret.meta().version() <= (inPlace ? task.meta().version() : task.generation());
  }
}
