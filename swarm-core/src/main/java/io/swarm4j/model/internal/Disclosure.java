package io.swarm4j.model.internal;

import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Decides which values may be shown in the history, errors, warnings, explanations, logs and on the
 * monitor port. All its lists are allow-lists: text that is not listed here is hidden.
 *
 * <p>Numbers, durations, constants, addresses, ids and the keys of maps are always shown.
 */
public final class Disclosure {

  /** What stands in place of a value. */
  public static final String HIDDEN = "(hidden)";

  /** The label of a service in a test, whose errors and explanations hide only secrets. */
  public static final String TEST_LABEL = "io.swarm4j.test";

  /** Fields whose text is shown everywhere; a type alone stands for all its fields. */
  private static final Set<String> SHOWN =
      Set.of(
          "ServiceSpec.name",
          "ServiceSpec.leftOut",
          "ContainerSpec.image",
          "ContainerSpec.stopSignal",
          "ContainerSpec.hiddenEnv",
          "ContainerSpec.envOrder",
          "Ulimit.name",
          "Mount.target",
          "Mount.driver",
          "Mount.propagation",
          "LogDriver.name",
          "Privileges.capabilitiesAdd",
          "Privileges.capabilitiesDrop",
          "SecretReference.secret",
          "ConfigReference.config",
          "FileTarget.name",
          "NetworkAttachmentSpec.network",
          "PortSpec.name",
          "PortSpec.bind",
          "Dependency.service",
          "UpdatePolicy.before",
          "JobSchedule.cron",
          "JobSchedule.zone",
          "JobPolicy.required",
          "JobRun.message",
          // Explanations of placement consist of these.
          "Constraint",
          "SpreadPreference",
          "Platform",
          "Affinity",
          "TopologyLimit",
          "Discrete",
          "Named",
          "NodeSpec.name",
          "NodeSpec.labels",
          // Names of other things.
          "SecretSpec.name",
          "ConfigSpec.name",
          "NetworkSpec.name",
          "NetworkSpec.driver",
          "ClusterSpec.name",
          "Meta.scope",
          "Scope.name",
          "Volume.name",
          "Volume.hostname",
          "Quota",
          // What the swarm itself says in events.
          "TaskStatus.message",
          "UpdateStatus.message",
          "NodeDescription.hostname",
          "NodeStatus.address",
          "Stopped",
          "NodeLost",
          "Result.check",
          "ExecStarted.actor",
          "ExecStarted.taskName");

  /**
   * Fields that the error of a task may also quote. That error goes to clients that get the task's
   * spec in the same answer, and is of little use without the path that a runtime did not find.
   */
  private static final Set<String> QUOTED_IN_TASK_ERRORS =
      Set.of(
          "ContainerSpec.workingDir",
          "ContainerSpec.user",
          "ContainerSpec.groups",
          "ContainerSpec.hostname",
          "Mount.source",
          "Mount.subpath",
          "Privileges.devices",
          "Callback.name");

  /** Keys of a compose file whose values are shown, with all keys below them. */
  private static final Pattern SHOWN_KEYS =
      Pattern.compile(
          "version|services\\.[^.]+\\.(image|ports|expose|depends_on|restart|stop_signal"
              + "|stop_grace_period|healthcheck\\.(interval|timeout|retries|start_period"
              + "|start_interval)|deploy\\.(mode|replicas|endpoint_mode|placement|resources"
              + "|restart_policy|update_config|rollback_config))([.\\[].*)?");

  /** What runtimes say of failures in words that do not depend on the task. */
  private static final Pattern KNOWN_CAUSES =
      Pattern.compile(
          String.join(
              "|",
              List.of(
                  "task: non-zero exit \\(-?[0-9]{1,10}\\)",
                  "(?-i:\\b(java|javax|io\\.swarm4j)(\\.[a-z]+){1,4}\\.[A-Za-z]+(Exception|Error)\\b)",
                  "unhealthy container",
                  "out of memory",
                  "no such (image|command|file or directory|host|device)",
                  "executable file not found",
                  "exec format error",
                  "permission denied",
                  "operation not permitted",
                  "read-only file system",
                  "no space left on device",
                  "(is|not) a directory",
                  "bind source path does not exist",
                  "invalid mount config",
                  "failed to mount local volume",
                  "working directory",
                  "unable to find (user|group)",
                  "invalid environment variable",
                  "contains a NUL character",
                  "address already in use",
                  "port is already allocated",
                  "pull access denied",
                  "authentication required",
                  "unauthorized",
                  "manifest unknown",
                  "no matching manifest",
                  "toomanyrequests",
                  "not found",
                  "does not exist",
                  "is not supported",
                  "connection refused",
                  "timed out",
                  "the container was removed from the engine")),
          Pattern.CASE_INSENSITIVE);

  private static final int MAX_CAUSES = 4;

  /** Join tokens, unlock and backup keys, and private keys, also where they are cut short. */
  private static final Pattern CREDENTIALS =
      Pattern.compile(
          "(SWMTKN|SWMKEY)-[0-9]+-[0-9A-Za-z+/][0-9A-Za-z+/=_-]*"
              + "|\\b[0-9a-z]{50}-[0-9a-z]{25}\\b"
              + "|(-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----)\\s*[^-\\s][^-]*",
          Pattern.CASE_INSENSITIVE);

  private Disclosure() {}

  /** Whether the text in a field is shown. */
  static boolean shows(RecordComponent field) {
    return isIn(SHOWN, field);
  }

  /** Whether the error of a task may quote the text in a field. */
  static boolean quotes(RecordComponent field) {
    return shows(field) || isIn(QUOTED_IN_TASK_ERRORS, field);
  }

  private static boolean isIn(Set<String> list, RecordComponent field) {
    String type = field.getDeclaringRecord().getSimpleName();
    return list.contains(type) || list.contains(type + "." + field.getName());
  }

  /** Whether the value at a key of a compose file, such as {@code services.web.image}, is shown. */
  public static boolean showsComposeKey(String path) {
    return SHOWN_KEYS.matcher(path).matches();
  }

  /**
   * The warning about a key of a compose file, for others than the one who deploys it. Even the
   * name of a variable that is not set may be a part of a password with a dollar sign.
   */
  public static String warningAt(String path, String message) {
    if (showsComposeKey(path)) {
      return message;
    }
    String kind =
        message.startsWith("dropped")
            ? "dropped"
            : message.startsWith("variable ") ? "a variable has no value" : "may be a mistake";
    return kind + "; details are shown only to the client that deploys";
  }

  /** The parts of a text that are harmless whatever surrounds them. */
  static List<MatchResult> knownCauses(String text) {
    return KNOWN_CAUSES.matcher(text).results().toList();
  }

  /** Whether a status has text from a runtime, a task or a check, and not only from managers. */
  public static boolean hasRuntimeText(TaskStatus status) {
    Reason reason = status.reason();
    if (reason instanceof Reason.NodeLost
        || reason instanceof Reason.ConstraintViolated
        || reason instanceof Reason.NoSuitableNode
        || reason instanceof Reason.Allocation
        || reason instanceof Reason.Quota) {
      return false;
    }
    return status.state() == TaskState.FAILED
        || status.state() == TaskState.REJECTED
        || (reason instanceof Reason.AwaitingHealth && !status.err().isEmpty());
  }

  /**
   * A status for those who may not read specs or output: of a runtime's text only the known causes
   * remain. It needs neither the spec nor the secrets, so it is also safe for tasks of the past.
   */
  public static TaskStatus summary(TaskStatus status) {
    if (!hasRuntimeText(status)) {
      return status;
    }
    if (status.reason() instanceof Reason.AwaitingHealth) {
      return status.withErr("");
    }
    String causes =
        knownCauses(status.err()).stream()
            .map(MatchResult::group)
            .distinct()
            .limit(MAX_CAUSES)
            .collect(Collectors.joining(": "));
    Reason reason = status.reason();
    if (reason instanceof Reason.ForeignPlatform foreign) {
      causes = foreign.text();
    } else if (causes.isEmpty() && !status.err().isEmpty()) {
      causes =
          (reason instanceof Reason.Image ? "its image is not available" : "its runtime failed")
              + " ('docker service ps' has the error)";
    }
    String text = causes;
    return withoutCheckOutput(Redactor.withTexts(status, any -> text));
  }

  /** The same status without what a health check wrote. */
  public static TaskStatus withoutCheckOutput(TaskStatus status) {
    return status.reason() instanceof Reason.Unhealthy unhealthy
        ? status.because(new Reason.Unhealthy(unhealthy.failures(), ""), status.err())
        : status;
  }

  /** A text without the join tokens and keys in it. */
  public static String withoutCredentials(String text) {
    return CREDENTIALS
        .matcher(text)
        .replaceAll(found -> (found.group(1) == null ? "$2" : "$1-") + HIDDEN);
  }
}
