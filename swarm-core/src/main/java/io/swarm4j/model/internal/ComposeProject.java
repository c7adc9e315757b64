package io.swarm4j.model.internal;

import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.Mount;
import io.swarm4j.model.MountBuilder;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Quota;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskHealth;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Defines the label that marks a service as following Docker Compose semantics instead of swarm
 * semantics. A service gets the label when its compose file is read with those semantics. The label
 * enables behavior for which a spec has no field.
 *
 * <p>A task of such a service is not stopped for being unhealthy, and does not have to open all its
 * ports. The tasks share volumes and find each other by name as if they were containers on one
 * machine.
 */
public final class ComposeProject {
  /**
   * The label that lists, one in each line, the copied folders that a confined file has mounted
   * writable.
   */
  public static final String COPIES_LABEL = "io.swarm4j.compose.copies";

  private static final String COPY = "_file-";

  /**
   * The service label that enables Docker Compose semantics. Its value is one of the {@code
   * RESTART_} constants.
   */
  public static final String LABEL = "io.swarm4j.compose";

  /** The value of {@link #LABEL} for a service whose compose file specifies a restart policy. */
  public static final String RESTART_GIVEN = "restart-given";

  /**
   * The value of the label {@value #LABEL} for a service whose compose file specifies no restart
   * policy. The tasks of such a service are replaced only if an injected fault has killed them.
   */
  public static final String RESTART_UNSET = "restart-unset";

  /**
   * The value of {@link #LABEL} for a service that runs in a test and has no restart policy in its
   * compose file. A task of such a service is replaced only if it is killed, for example by an
   * injected fault.
   */
  public static final String RESTART_KILLED = "restart-killed";

  /**
   * The environment variable that tells a sidecar which service's network it shares through {@code
   * network_mode}. Its value is the name of that service.
   *
   * <p>The variable's name ends in {@code HOST} on purpose. For a program that runs outside a
   * container, the runtime replaces a service name in such a variable with the service's address.
   */
  public static final String NETWORK_HOST = "SWARM_NETWORK_HOST";

  /** The label of a service that was read to run as a container in a test. It has no value. */
  public static final String CONTAINER_LABEL = LABEL + ".container";

  /**
   * The label that lists the dependencies with {@code required: false}. Its value has the names of
   * those services, separated by commas.
   */
  public static final String OPTIONAL_LABEL = LABEL + ".optional";

  private static final Pattern LOCALHOST =
      Pattern.compile("(?<![\\w.-])(localhost|127\\.0\\.0\\.1)(?![\\w.-])");

  private static final int KILLED = 137;

  /**
   * The prefix of the name of a port that a test publishes for itself, in addition to the file's.
   */
  public static final String TEST_PORT = "swarm4j-test-";

  private ComposeProject() {}

  /** Returns whether the service runs with Docker Compose semantics. */
  public static boolean includes(ServiceSpec service) {
    return service.labels().containsKey(LABEL);
  }

  /** Returns whether the service was read from a compose file to run as a container in a test. */
  public static boolean isContainer(ServiceSpec service) {
    return includes(service) && service.labels().containsKey(CONTAINER_LABEL);
  }

  /** Returns whether a service starts even if the given dependency fails. */
  public static boolean isOptional(ServiceSpec dependent, Dependency dependency) {
    String names = dependent.labels().get(OPTIONAL_LABEL);
    return names != null && List.of(names.split(",", -1)).contains(dependency.service());
  }

  /** Returns whether a task is unhealthy, and keeps running without ever having been healthy. */
  public static boolean startsUnhealthy(Task task) {
    TaskHealth health = task.status().health();
    return task.state() == TaskState.STARTING
        && task.isDesiredAlive()
        && health != null
        && health.state() == TaskHealth.State.UNHEALTHY;
  }

  /**
   * Returns whether a finished task must be replaced although its restart policy says otherwise.
   * This is the case if an injected fault has killed a task without a policy. With the label value
   * {@link #RESTART_KILLED}, any kill counts, except after a failed health check.
   */
  public static boolean replaces(ServiceSpec service, Task ended) {
    Reason reason = ended.status().reason();
    TaskStatus.ContainerStatus container = ended.status().container();
    // An agent that finds an exited container at its start reports the exit code only in the
    // reason.
    boolean killed =
        (reason instanceof Reason.Exited exit && exit.exitCode() == KILLED)
            || (container != null && Integer.valueOf(KILLED).equals(container.exitCode()));
    return ended.status().marks().contains(TaskStatus.Mark.KILLED_BY_FAULT)
        || FormerTexts.wasKilledByFault(ended.status())
        || (RESTART_KILLED.equals(service.labels().get(LABEL))
            && killed
            && !(reason instanceof Reason.Unhealthy));
  }

  /** Returns whether only an injected fault lets the swarm replace a task of the service. */
  public static boolean lacksRestartPolicy(ServiceSpec service) {
    return RESTART_UNSET.equals(service.labels().get(LABEL));
  }

  /** Replaces {@code localhost} and {@code 127.0.0.1} in a text by a host name. */
  public static String withLocalhostAs(String host, String text) {
    return LOCALHOST.matcher(text).replaceAll(Matcher.quoteReplacement(host));
  }

  /**
   * Returns the name that a service of a compose file has in a stack, where names cannot contain
   * dots.
   */
  public static String serviceName(String inFile) {
    return inFile.replace('.', '-');
  }

  /** Returns the mount that stands for the key {@code shm_size}. */
  public static Mount sharedMemory(long bytes) {
    return MountBuilder.builder()
        .type(Mount.MountType.TMPFS)
        .target("/dev/shm")
        .tmpfsBytes(bytes)
        .tmpfsMode(Integer.parseInt("1777", 8))
        .build();
  }

  /** Checks whether a mount stands for the key {@code shm_size}. */
  public static boolean isSharedMemory(Mount mount) {
    return mount.tmpfsBytes() > 0 && mount.equals(sharedMemory(mount.tmpfsBytes()));
  }

  /**
   * Checks whether a mount of a stack's service names a volume that the file declares as external.
   * The reader gives every other named volume the label of its stack.
   */
  public static boolean isExternal(Mount mount) {
    return mount.type() == Mount.MountType.VOLUME
        && mount.source() != null
        && !mount.source().isEmpty()
        && !mount.labels().containsKey(Quota.NAMESPACE);
  }

  /**
   * Returns the name of the config that is a stack's copy of a mounted file. The name follows from
   * the config's content.
   */
  public static String copyName(String stack, Payload data, boolean templated) {
    String content = stack + "/" + templated + "/" + HexFormat.of().formatHex(data.bytes());
    return stack.substring(0, Math.min(stack.length(), 26))
        + COPY
        + UUID.nameUUIDFromBytes(content.getBytes(StandardCharsets.UTF_8))
            .toString()
            .replace("-", "");
  }

  /** Checks whether a config is a stack's copy of a mounted file. */
  public static boolean isCopy(String stack, ConfigSpec config) {
    return config.name().contains(COPY)
        && config.name().equals(copyName(stack, config.data(), config.templated()));
  }
}
