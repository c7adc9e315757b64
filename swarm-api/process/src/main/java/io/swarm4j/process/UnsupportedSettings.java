package io.swarm4j.process;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.Check;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Privileges;
import io.swarm4j.model.internal.ComposeProject;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects tasks with container settings that a plain process cannot have, instead of silently
 * running them without those settings.
 */
final class UnsupportedSettings {
  private static final Logger LOG = LoggerFactory.getLogger(UnsupportedSettings.class);
  private static final Pattern VOLUME_NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]*");

  private UnsupportedSettings() {}

  /**
   * Checks that the process runtime supports all settings and mounts of a task.
   *
   * <p>The check is more lenient for a program that runs in place of a container from a Docker
   * Compose file. Its unsupported settings are ignored with a warning, and only unsupported mounts
   * are errors.
   *
   * @param program whether the task runs a {@code Program}. A program supports more kinds of
   *     mounts, because its mount paths are translated
   * @throws io.swarm4j.model.InvalidSpecException if any settings are unsupported. The exception
   *     lists all of them
   */
  static void check(TaskContext task, boolean program) {
    ContainerSpec spec = task.service().task().container();
    Check check = Check.of("task.container");
    checkSettings(spec, check);
    if (program && ComposeProject.includes(task.service())) {
      try {
        check.orThrow();
      } catch (InvalidSpecException lacking) {
        LOG.warn(
            "task={} runs as a program instead of a container, so these settings are ignored: {}",
            task.name(),
            lacking.faults().stream().map(Fault::path).toList());
        check = Check.of("task.container");
      }
    }
    warnOfIgnoredNames(task, spec, program);
    for (Mount mount : spec.mounts()) {
      unless(
          check,
          isOwnPath(mount) || isFolder(mount) || (program && isSupportedForProgram(mount)),
          "mounts",
          mount.target(),
          program
              ? "bind mounts, tmpfs, and local volumes without options"
              : "writable named volumes without options, which are folders below SWARM_VOLUMES_DIR,"
                  + " and bind mounts whose source equals their target, because a process sees"
                  + " the host's file system");
    }
    check.orThrow();
    spec.mounts().forEach(mount -> warnOfIgnoredRestrictions(task, mount, program));
  }

  /**
   * Warns instead of refusing the task, because earlier versions have run such tasks. Programs
   * stand in for containers whose files are routinely mounted read-only, so they get no warning for
   * that.
   */
  private static void warnOfIgnoredRestrictions(TaskContext task, Mount mount, boolean program) {
    if ((mount.readOnly() && !program) || !mount.options().isEmpty()) {
      LOG.warn(
          "task={} runs as a process, so its mount at {} is writable and has no mount options; run it as a container if it needs these restrictions",
          task.name(),
          mount.target());
    }
  }

  /** Warns instead of refusing the task, because earlier versions have run such tasks. */
  private static void warnOfIgnoredNames(TaskContext task, ContainerSpec spec, boolean program) {
    if (spec.dns() != null) {
      LOG.warn(
          "task={} runs as a process, so its DNS settings are ignored; run it as a container if it"
              + " needs them",
          task.name());
    }
    if (!program && !spec.hostAddresses().isEmpty()) {
      LOG.warn(
          "task={} runs as a host process, so its extra hosts are ignored; run it as a program or a"
              + " container if it needs them",
          task.name());
    }
  }

  private static boolean isSupportedForProgram(Mount mount) {
    return mount.type() == Mount.MountType.BIND
        || mount.type() == Mount.MountType.TMPFS
        || (mount.type() == Mount.MountType.VOLUME && mount.source() == null)
        || (mount.isLocalData()
            && VOLUME_NAME.matcher(String.valueOf(mount.source())).matches()
            && mount.driverOptions().isEmpty());
  }

  private static void checkSettings(ContainerSpec spec, Check check) {
    unless(
        check,
        isOwnUser(spec.user()),
        "user",
        spec.user(),
        "no user, or the user of this JVM, which is " + self());
    unless(check, spec.groups().isEmpty(), "groups", spec.groups(), "no additional groups");
    unless(check, !spec.tty(), "tty", spec.tty(), "no terminal");
    unless(
        check,
        !spec.readOnly(),
        "readOnly",
        spec.readOnly(),
        "false, because a process shares the host's file system");
    unless(check, spec.sysctls().isEmpty(), "sysctls", spec.sysctls(), "no sysctls");
    unless(check, spec.ulimits().isEmpty(), "ulimits", spec.ulimits(), "no ulimits");
    unless(check, spec.engine() == null, "engine", "set", "no settings for a container engine");
    unless(check, spec.oomScoreAdj() == 0, "oomScoreAdj", spec.oomScoreAdj(), "0");
    unless(
        check,
        spec.privileges().equals(Privileges.NONE),
        "privileges",
        spec.privileges(),
        "no privilege settings, because a process has the privileges of this JVM");
  }

  private static boolean isOwnPath(Mount mount) {
    return mount.type() == Mount.MountType.BIND && Objects.equals(mount.source(), mount.target());
  }

  private static boolean isFolder(Mount mount) {
    return mount.isLocalData()
        && VOLUME_NAME.matcher(String.valueOf(mount.source())).matches()
        && !mount.readOnly()
        && mount.subpath() == null
        && mount.driverOptions().isEmpty();
  }

  /**
   * Returns whether the requested user is null or the user of this JVM, as which all processes of
   * tasks run.
   */
  static boolean isOwnUser(@Nullable String user) {
    return user == null || user.equals(self());
  }

  private static String self() {
    return System.getProperty("user.name", "");
  }

  private static void unless(
      Check check, boolean ok, String component, @Nullable Object value, String accepted) {
    check.that(ok, Fault.Code.UNSUPPORTED, component, value, "on the process runtime: " + accepted);
  }
}
