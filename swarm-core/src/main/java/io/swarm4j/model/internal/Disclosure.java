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
 * Decides which values may appear in the history, errors, warnings, explanations and logs, and on
 * the monitor port.
 *
 * <p>All lists in this class are allow-lists, so text that is not listed is hidden. A new field is
 * therefore safe by default, at the cost of less informative messages until it is listed. Numbers,
 * durations, enum constants, addresses, ids and map keys are always shown. The class is stateless
 * and can be used from any thread.
 */
public final class Disclosure {

  /** The text that replaces a hidden value. */
  public static final String HIDDEN = "(hidden)";

  /**
   * The label that marks a service as part of a test. Error messages and explanations normally hide
   * values from a service's spec, such as those of environment variables. For a service with this
   * label, they hide only secrets.
   */
  public static final String TEST_LABEL = "io.swarm4j.test";

  /**
   * The record components whose text may be shown everywhere. A type name without a component
   * covers all components of that type.
   */
  private static final Set<String> SHOWN =
      Set.of(
          "ServiceSpec.name",
          "ServiceSpec.leftOut",
          "ContainerSpec.image",
          "ContainerSpec.platform",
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
          "FieldChange.path",
          "ServicePlan.remark",
          "Run.member",
          "Run.error",
          "ExecSpec.actor",
          "Access.actor",
          "Access.taskName",
          // The following types may be shown, because explanations of scheduling decisions quote
          // them.
          "Constraint",
          "SpreadPreference",
          "Platform",
          "Affinity",
          "TopologyLimit",
          "Discrete",
          "Named",
          "NodeSpec.name",
          "NodeSpec.labels",
          // These fields are names of other objects.
          "EngineOptions.networkMode",
          "EngineOptions.ipc",
          "EngineOptions.pid",
          "EngineOptions.volumesFrom",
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
          // The following fields appear in events. They are safe to show, because Swarm4J generates
          // their text.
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
   * The spec fields whose values may appear in a task's error message, in addition to those in
   * {@link #SHOWN}. A client receives the error together with the task's spec, so it sees these
   * values anyway. The error would be of little use without them, for example without the path that
   * the runtime did not find.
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
          "Hook.user",
          "Hook.workingDir",
          "Callback.name");

  /**
   * Matches the keys of a compose file whose values may be shown, including all keys nested below
   * them.
   */
  private static final Pattern SHOWN_KEYS =
      Pattern.compile(
          "version|name|profiles|services|services\\.[^.]+\\.(image|ports|expose|depends_on|restart|stop_signal"
              + "|container_name|scale|links|external_links|network_mode|profiles|platform"
              + "|pull_policy|volumes_from|shm_size|mem_limit|memswap_limit|cpus|cap_add|cap_drop"
              + "|stop_grace_period|healthcheck\\.(interval|timeout|retries|start_period"
              + "|start_interval)|deploy\\.(mode|replicas|endpoint_mode|placement|resources"
              + "|restart_policy|update_config|rollback_config))([.\\[].*)?");

  /** Matches the warnings about a compose file that name only keys, and never quote a value. */
  private static final Pattern ABOUT_KEYS =
      Pattern.compile(
          "dropped: (unknown key|the key is misspelled or misplaced"
              + "|mount option '[a-zA-Z]+' is not known in a swarm|the entry duplicates|the variable has no name|CMD-SHELL takes one).*"
              + "|a dollar sign that does not start a variable.*|mount option '[a-zA-Z]+' has no effect.*|nothing is built, because .*");

  /**
   * Matches a variable that selects a locale or a time zone, as {@code NAME=value}, if the value
   * has the form of such a name.
   */
  private static final Pattern LOCALE_OR_ZONE =
      Pattern.compile(
          "(LANG|LANGUAGE|LC_[A-Z]+)=(C|POSIX|[a-z]{2,3}_[A-Z]{2})(\\.(?i:utf-?8|iso-?8859-?\\d+))?"
              + "|(PG)?TZ=(UTC|(Africa|America|Asia|Atlantic|Australia|Etc|Europe|Pacific)/[A-Za-z_/]+)");

  /**
   * Matches well-known phrases in the error messages of runtimes. These phrases contain nothing
   * specific to a task, so they are safe to show.
   */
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

  /** Matches join tokens, unlock keys, backup keys and private keys, even if they are truncated. */
  private static final Pattern CREDENTIALS =
      Pattern.compile(
          "(SWMTKN|SWMKEY)-[0-9]+-[0-9A-Za-z+/][0-9A-Za-z+/=_-]*"
              + "|\\b[0-9a-z]{50}-[0-9a-z]{25}\\b"
              + "|(-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----)\\s*[^-\\s][^-]*",
          Pattern.CASE_INSENSITIVE);

  private Disclosure() {}

  /**
   * Returns whether the text in a component of a Java record may appear unredacted in all output,
   * such as the history, errors and logs.
   */
  static boolean shows(RecordComponent field) {
    return isIn(SHOWN, field);
  }

  /** Returns whether the value of a spec field may appear unredacted in a task's error message. */
  static boolean quotes(RecordComponent field) {
    return shows(field) || isIn(QUOTED_IN_TASK_ERRORS, field);
  }

  /** Returns whether the value of an environment variable may appear in a task's error message. */
  static boolean quotesVariable(String name, String value) {
    return LOCALE_OR_ZONE.matcher(name + "=" + value).matches();
  }

  private static boolean isIn(Set<String> list, RecordComponent field) {
    String type = field.getDeclaringRecord().getSimpleName();
    return list.contains(type) || list.contains(type + "." + field.getName());
  }

  /**
   * Returns whether the value of a compose file key, such as {@code services.web.image}, may be
   * shown.
   */
  public static boolean showsComposeKey(String path) {
    return SHOWN_KEYS.matcher(path).matches();
  }

  /**
   * Redacts a warning about a compose file, so that users other than the one who deploys the file
   * may see it.
   *
   * <p>The message is returned unchanged if it quotes no value, or if the value of the compose key
   * at {@code path} is safe to show. Otherwise only the category of the warning remains. Even the
   * name of an unset variable is hidden, because it may be part of a password that contains a
   * dollar sign.
   */
  public static String warningAt(String path, String message) {
    // A message that begins with its own key is the fixed advice for that key.
    String key = path.substring(path.lastIndexOf('.') + 1);
    if (showsComposeKey(path)
        || message.startsWith("dropped: " + key + " ")
        || ABOUT_KEYS.matcher(message).matches()) {
      return message;
    }
    String kind =
        message.startsWith("dropped")
            ? "dropped"
            : message.startsWith("variable ") ? "a variable has no value" : "may be a mistake";
    return kind + "; the details could reveal a password, so only the deployment's result has them";
  }

  /**
   * Returns the well-known failure phrases in an error message, which are safe to show in any
   * context.
   */
  static List<MatchResult> knownCauses(String text) {
    return KNOWN_CAUSES.matcher(text).results().toList();
  }

  /**
   * Returns whether a status may contain text from a runtime, a task or a health check, as opposed
   * to only text that the managers wrote.
   */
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
   * Returns a redacted copy of a task status, for users who may not read specs or task output. Of
   * an error message that comes from a runtime, only well-known phrases such as "non-zero exit" are
   * kept.
   *
   * <p>The redaction does not search for the task's sensitive values. It is therefore safe even if
   * the task's spec or secrets no longer exist.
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
          (reason instanceof Reason.Image
                  ? "the task's image is not available"
                  : "the runtime could not run the task")
              + " (run 'docker service ps' to see the error)";
    }
    String text = causes;
    return withoutCheckOutput(Redactor.withTexts(status, _ -> text));
  }

  /** Returns a copy of the status whose reason does not contain the output of a health check. */
  public static TaskStatus withoutCheckOutput(TaskStatus status) {
    return status.reason() instanceof Reason.Unhealthy unhealthy
        ? status.because(new Reason.Unhealthy(unhealthy.failures(), ""), status.err())
        : status;
  }

  /** Returns the text with all join tokens and keys replaced by {@link #HIDDEN}. */
  public static String withoutCredentials(String text) {
    return CREDENTIALS
        .matcher(text)
        .replaceAll(found -> (found.group(1) == null ? "$2" : "$1-") + HIDDEN);
  }
}
