package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.internal.RecordText;
import io.swarm4j.model.internal.StoredText;
import io.swarm4j.model.internal.Template;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Describes the program that a task runs and the environment of that program. Depending on the
 * node's runtime, the program runs as a container, as a process or as Java code.
 *
 * <p>Instances are immutable and can be shared between threads. Start with {@link #of}, and derive
 * a spec with the {@code with} methods. Only the image is required. Lists and maps are empty by
 * default, and flags are false.
 *
 * @param image the image reference in the form {@code name[:tag][@digest]}, which the node's
 *     runtime resolves
 * @param command the command that replaces the image's entry point, or an empty list to keep the
 *     entry point
 * @param args the arguments that replace those of the image, or an empty list to keep them
 * @param env the environment variables, whose values may be {@linkplain Template templates}
 * @param labels the labels of the container, which are separate from those of the service
 * @param hostname the host name inside the task, which may be a template, or null for the default
 * @param workingDir the working directory inside the task, or null for the default
 * @param user the name or id of the user, optionally as {@code user:group}, or null for the default
 * @param groups the supplementary groups of the user
 * @param tty whether a terminal is allocated
 * @param openStdin whether standard input stays open
 * @param readOnly whether the root file system is read-only
 * @param init whether a small init process reaps child processes, or null for the runtime's default
 * @param stopSignal the name or number of the signal that asks the task to stop, or null for the
 *     image's signal or SIGTERM
 * @param stopGracePeriod the time between the stop signal and the forced kill, or null for 10
 *     seconds
 * @param health the Docker-style health check, or null to use the image's check. A task receives
 *     traffic only while it is healthy, and is replaced when it becomes unhealthy
 * @param probes separate startup, readiness and liveness checks in addition to {@code health}, or
 *     null for none
 * @param mounts the mounts, which must have distinct targets
 * @param secrets the secrets that the task can read
 * @param configs the configs that the task can read
 * @param hosts extra entries for the task's hosts file, from host name to address. See {@link
 *     #hostAddresses()}
 * @param dns the DNS resolver settings, or null for those of the swarm
 * @param exposedPorts the TCP ports that the program listens on, in addition to those that its
 *     image declares
 * @param sysctls the kernel parameters to set in the task's namespaces
 * @param privileges the capabilities, devices and other privileges of the task, or null for none.
 *     The admission policy must allow them
 * @param ulimits the process resource limits, which must have distinct names
 * @param moreHosts additional addresses for host names that occur in {@code hosts}
 * @param healthTimes overrides for the timing of the image's health check, or null for none. They
 *     apply only if {@code health} is null
 * @param hiddenEnv the names of the image's environment variables that the task must not receive
 * @param envOrder the names of the environment variables in the order of the request, or an empty
 *     list for alphabetical order. The order is kept for clients that compare specs
 * @param oomScoreAdj the adjustment of the kernel's out-of-memory score, from -1000 to 1000. A task
 *     with a higher value is killed sooner, and the default is 0
 * @param platform the platform for which a container's image is pulled and run, such as {@code
 *     linux/amd64}, or null for that of the engine. Since 0.12.0
 * @param pull true to pull the image before each task, false never to pull it, or null to leave
 *     that to the node. A node whose pull policy is {@code NEVER} pulls nothing. Since 0.12.0
 * @param engine the settings that only a container engine has, or null for none. Since 0.13.0
 */
@RecordBuilder
public record ContainerSpec(
    String image,
    List<String> command,
    List<String> args,
    Map<String, String> env,
    Map<String, String> labels,
    @Nullable String hostname,
    @Nullable String workingDir,
    @Nullable String user,
    List<String> groups,
    boolean tty,
    boolean openStdin,
    boolean readOnly,
    @Nullable Boolean init,
    @Nullable String stopSignal,
    @Nullable Duration stopGracePeriod,
    @Nullable HealthCheck health,
    @Nullable Probes probes,
    List<Mount> mounts,
    List<SecretReference> secrets,
    List<ConfigReference> configs,
    Map<String, String> hosts,
    @Nullable DnsConfig dns,
    List<Integer> exposedPorts,
    Map<String, String> sysctls,
    Privileges privileges,
    List<Ulimit> ulimits,
    List<HostAddress> moreHosts,
    @Nullable HealthTimes healthTimes,
    List<String> hiddenEnv,
    List<String> envOrder,
    int oomScoreAdj,
    @Nullable String platform,
    @Nullable Boolean pull,
    @SinceLevel(13) @Nullable EngineOptions engine)
    implements ContainerSpecBuilder.With {

  /**
   * The default time between the stop signal and the forced kill, which is 10 seconds as in Docker.
   */
  public static final Duration DEFAULT_STOP_GRACE = Duration.ofSeconds(10);

  private static final int MAX_IMAGE_LENGTH = 512;
  private static final Pattern IMAGE =
      Pattern.compile(
          // registry host, port and repository path
          "[a-zA-Z0-9][a-zA-Z0-9._-]*(:[0-9]+)?(/[a-zA-Z0-9][a-zA-Z0-9._-]*)*"
              + "(:[A-Za-z0-9_][A-Za-z0-9_.-]{0,127})?" // tag
              + "(@[a-z0-9]+(?:[.+_-][a-z0-9]+)*:[0-9a-fA-F]{32,})?"); // digest
  private static final Pattern ENV_NAME = Pattern.compile("[^=\\x00]+");
  private static final Pattern SIGNAL = Pattern.compile("(SIG)?[A-Z][A-Z0-9+-]*|[0-9]{1,2}");

  /**
   * Creates and validates a container spec. Null lists and maps are treated as empty.
   *
   * @param image the image reference in the form {@code name[:tag][@digest]}, which the node's
   *     runtime resolves
   * @param command the command that replaces the image's entry point, or an empty list to keep the
   *     entry point
   * @param args the arguments that replace those of the image, or an empty list to keep them
   * @param env the environment variables, whose values may be {@linkplain Template templates}
   * @param labels the labels of the container, which are separate from those of the service
   * @param hostname the host name inside the task, which may be a template, or null for the default
   * @param workingDir the working directory inside the task, or null for the default
   * @param user the name or id of the user, optionally as {@code user:group}, or null for the
   *     default
   * @param groups the supplementary groups of the user
   * @param tty whether a terminal is allocated
   * @param openStdin whether standard input stays open
   * @param readOnly whether the root file system is read-only
   * @param init whether a small init process reaps child processes, or null for the runtime's
   *     default
   * @param stopSignal the name or number of the signal that asks the task to stop, or null for the
   *     image's signal or SIGTERM
   * @param stopGracePeriod the time between the stop signal and the forced kill, or null for 10
   *     seconds
   * @param health the Docker-style health check, or null to use the image's check
   * @param probes separate startup, readiness and liveness checks in addition to {@code health}, or
   *     null for none
   * @param mounts the mounts, which must have distinct targets
   * @param secrets the secrets that the task can read
   * @param configs the configs that the task can read
   * @param hosts extra entries for the task's hosts file, from host name to address
   * @param dns the DNS resolver settings, or null for those of the swarm
   * @param exposedPorts the TCP ports that the program listens on, in addition to those that its
   *     image declares
   * @param sysctls the kernel parameters to set in the task's namespaces
   * @param privileges the capabilities, devices and other privileges of the task, or null for none
   * @param ulimits the process resource limits, which must have distinct names
   * @param moreHosts additional addresses for host names that occur in {@code hosts}
   * @param healthTimes overrides for the timing of the image's health check, or null for none
   * @param hiddenEnv the names of the image's environment variables that the task must not receive
   * @param envOrder the names of the environment variables in the order of the request, or an empty
   *     list for alphabetical order
   * @param oomScoreAdj the adjustment of the kernel's out-of-memory score, from -1000 to 1000
   * @param platform the platform of the image, or null for that of the engine
   * @param pull whether to pull the image before each task, or null to leave that to the node
   * @param engine the settings that only a container engine has, or null for none
   * @throws InvalidSpecException if the image is missing or malformed, another value is invalid, or
   *     a list contains duplicates
   * @since 0.12.0
   */
  public ContainerSpec {
    command = Copies.list(command);
    args = Copies.list(args);
    env = Copies.map(env);
    labels = Copies.map(labels);
    groups = Copies.list(groups);
    stopSignal = stopSignal == null ? null : stopSignal.toUpperCase(Locale.ROOT);
    mounts = Copies.list(mounts);
    secrets = Copies.list(secrets);
    configs = Copies.list(configs);
    hosts = Copies.map(hosts);
    exposedPorts = Copies.list(exposedPorts);
    sysctls = Copies.map(sysctls);
    privileges = Copies.or(privileges, Privileges.NONE);
    ulimits = Copies.list(ulimits);
    moreHosts = Copies.list(moreHosts);
    hiddenEnv = Copies.list(hiddenEnv);
    envOrder = Copies.list(envOrder);
    engine = EngineOptions.NONE.equals(engine) ? null : engine;
    Check check = Check.of("ContainerSpec");
    check
        .that(
            image != null && !image.isEmpty(),
            Fault.Code.MISSING,
            "image",
            image,
            "an image reference such as nginx or registry:5000/team/app:1.2")
        .that(
            image == null
                || image.isEmpty()
                || (image.length() <= MAX_IMAGE_LENGTH && IMAGE.matcher(image).matches()),
            "image",
            image,
            "a valid repository/tag: name[:tag][@digest]")
        .duration(stopGracePeriod, "stopGracePeriod")
        .that(
            stopSignal == null || SIGNAL.matcher(stopSignal).matches(),
            "stopSignal",
            stopSignal,
            "a signal name such as SIGTERM, or its number")
        .unique(mounts, Mount::target, "mounts")
        .unique(secrets, SecretReference::path, "secrets")
        .unique(configs, ConfigReference::path, "configs")
        .unique(ulimits, Ulimit::name, "ulimits");
    for (String name : env.keySet()) {
      check.that(ENV_NAME.matcher(name).matches(), "env", name, "a variable name without '='");
    }
    Set<?> envNames = StoredText.ofKeys(env.keySet());
    for (String name : hiddenEnv) {
      check.that(
          ENV_NAME.matcher(name).matches() && !envNames.contains(StoredText.of(name)),
          "hiddenEnv",
          name,
          "a variable name that contains no '=' and is not also set in env");
    }
    check.that(
        oomScoreAdj >= -1000 && oomScoreAdj <= 1000, "oomScoreAdj", oomScoreAdj, "-1000 to 1000");
    check.that(
        platform == null || platform.matches("[\\w.-]{1,32}(/[\\w.-]{1,32}){0,2}"),
        "platform",
        platform,
        "a platform such as linux/amd64");
    for (int port : exposedPorts) {
      check.that(port >= 1 && port <= 65535, "exposedPorts", port, "1 to 65535");
    }
    check.orThrow();
  }

  /**
   * {@return a spec that runs the given image with default settings}
   *
   * @param image the image reference, such as {@code nginx:1.27}
   * @throws InvalidSpecException if the image reference is missing or malformed
   */
  public static ContainerSpec of(String image) {
    return ContainerSpecBuilder.builder().image(image).build();
  }

  /** {@return a new builder with default values, on which only the image must be set} */
  public static ContainerSpecBuilder builder() {
    return ContainerSpecBuilder.builder();
  }

  /**
   * {@return the time between the stop signal and the forced kill, which is {@link
   * #DEFAULT_STOP_GRACE} if this spec sets none}
   */
  public Duration effectiveStopGrace() {
    return Copies.or(stopGracePeriod, DEFAULT_STOP_GRACE);
  }

  /**
   * {@return the settings for a container engine, which are {@link EngineOptions#NONE} by default}
   *
   * @since 0.13.0
   */
  public EngineOptions effectiveEngine() {
    return Copies.or(engine, EngineOptions.NONE);
  }

  /**
   * Returns the health check that applies to a task. A check in this spec takes precedence.
   * Otherwise the image's check applies, with the timing overrides in {@link #healthTimes()}.
   *
   * @param ofImage the image's health check, or null if the image has none
   * @return the health check, or an empty optional if neither this spec nor the image has one
   * @since 0.2.0
   */
  public Optional<HealthCheck> effectiveHealth(@Nullable HealthCheck ofImage) {
    if (health != null || ofImage == null) {
      return Optional.ofNullable(health);
    }
    return Optional.of(healthTimes == null ? ofImage : healthTimes.applyTo(ofImage));
  }

  /**
   * {@return all extra entries for the task's hosts file} The addresses of each host name are
   * adjacent, in the order in which they were given.
   *
   * @since 0.2.0
   */
  public List<HostAddress> hostAddresses() {
    List<HostAddress> lines = new ArrayList<>();
    hosts.forEach((name, address) -> {
      lines.add(new HostAddress(name, address));
      moreHosts.stream().filter(more -> more.name().equals(name)).forEach(lines::add);
    });
    return lines;
  }

  /**
   * {@return a copy of this spec with the given extra entries for the task's hosts file}
   *
   * @param lines the entries that replace the current ones. A host name may occur with several
   *     addresses
   * @since 0.2.0
   */
  public ContainerSpec withHostAddresses(List<HostAddress> lines) {
    if (lines.isEmpty() && hosts.isEmpty()) {
      return this;
    }
    Map<String, String> first = new LinkedHashMap<>();
    List<HostAddress> more =
        lines.stream()
            .distinct()
            .filter(line -> first.putIfAbsent(line.name(), line.address()) != null)
            .toList();
    return withHosts(first).withMoreHosts(more);
  }

  /** {@return the references to all secrets and configs that the task can read, secrets first} */
  public List<PayloadReference> payloads() {
    List<PayloadReference> all = new ArrayList<>(secrets);
    all.addAll(configs);
    return all;
  }

  /**
   * {@return the probes of all health checks in this spec, keyed by their field paths} A path such
   * as {@code health.probe} is used to report validation faults.
   */
  public Map<String, HealthCheck.Probe> probesByPath() {
    Map<String, HealthCheck.Probe> all = new LinkedHashMap<>();
    add(all, "health", health);
    if (probes != null) {
      add(all, "probes.startup", probes.startup());
      add(all, "probes.readiness", probes.readiness());
      add(all, "probes.liveness", probes.liveness());
    }
    return all;
  }

  private static void add(
      Map<String, HealthCheck.Probe> all, String path, @Nullable HealthCheck check) {
    if (check != null && check.probe() != null) {
      all.put(path + ".probe", check.probe());
    }
  }

  /**
   * A resource limit of the task's process, as set by {@code ulimit}.
   *
   * @param name the name of the limit, such as {@code nofile}
   * @param soft the soft limit, which must not exceed the hard limit
   * @param hard the hard limit, or -1 for unlimited
   */
  public record Ulimit(String name, long soft, long hard) {
    /**
     * Creates and validates a resource limit.
     *
     * @param name the name of the limit, such as {@code nofile}
     * @param soft the soft limit, which must not exceed the hard limit
     * @param hard the hard limit, or -1 for unlimited
     * @throws InvalidSpecException if the name is blank, or the soft limit exceeds the hard limit
     */
    public Ulimit {
      Check.of("Ulimit")
          .that(!name.isBlank(), Fault.Code.MISSING, "name", name, "a limit such as nofile")
          .that(hard == -1 || soft <= hard, "soft", soft, "at most the hard limit " + hard)
          .orThrow();
    }
  }

  /**
   * The DNS resolver settings of a task, which correspond to the entries of {@code resolv.conf}.
   *
   * @param nameservers the addresses of the name servers
   * @param search the search domains
   * @param options the resolver options, such as {@code ndots:2}
   */
  public record DnsConfig(List<String> nameservers, List<String> search, List<String> options) {
    /**
     * Creates resolver settings. Null lists are treated as empty.
     *
     * @param nameservers the addresses of the name servers
     * @param search the search domains
     * @param options the resolver options, such as {@code ndots:2}
     */
    public DnsConfig {
      nameservers = Copies.list(nameservers);
      search = Copies.list(search);
      options = Copies.list(options);
    }

    /** {@return a description that hides the values which could be passwords, as events do} */
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /** {@return a description that hides the values which could be passwords, as events do} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
