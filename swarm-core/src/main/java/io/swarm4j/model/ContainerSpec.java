package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The program of a task and its environment. It is a container, a process or Java code, depending
 * on the node's runtime.
 *
 * @param image reference {@code name[:tag][@digest]}; resolved by the runtime
 * @param command replaces the image's entry point; empty keeps it
 * @param args replaces the image's arguments; empty keeps them
 * @param env environment variables; values can contain placeholders, see {@link Template}
 * @param labels labels of the container itself
 * @param hostname host name inside the task; can contain placeholders
 * @param workingDir working directory inside the task
 * @param user user name or id, optionally {@code user:group}
 * @param groups supplementary groups
 * @param tty whether a terminal is allocated
 * @param openStdin whether standard input stays open
 * @param readOnly whether the root file system is read-only
 * @param init whether a small init process reaps children; null leaves it to the runtime
 * @param stopSignal name of the signal that asks the task to stop; null for that of the image, or
 *     SIGTERM
 * @param stopGracePeriod time between that signal and the kill; null for 10 s
 * @param health Docker's health check: a task gets traffic only when it is healthy, and is replaced
 *     when it is unhealthy; null for that of the image
 * @param probes startup, readiness and liveness checks beyond {@code health}
 * @param mounts mounts, each with another target
 * @param secrets secrets that the task can read
 * @param configs configs that the task can read
 * @param hosts extra lines {@code name -> address} for host look-ups; see {@link #hostAddresses}
 * @param dns resolver settings; null for those of the swarm
 * @param exposedPorts TCP ports that the program listens on, beyond those that its image declares
 * @param sysctls kernel parameters of the task's namespaces
 * @param privileges capabilities, privileged mode and devices, if the admission policy allows them
 * @param ulimits resource limits by name
 * @param moreHosts more addresses for the names in {@code hosts}
 * @param healthTimes other times for the image's health check, if {@code health} is null
 * @param hiddenEnv variables of the image that the task does not get; nodes of version 0.1.0, which
 *     took them for left out, pass them on
 * @param envOrder the order of the variables' names in the request, for clients that compare specs;
 *     empty for alphabetical order
 * @param oomScoreAdj how likely the kernel kills the task when memory runs out, -1000 to 1000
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
    @SinceLevel(2) List<HostAddress> moreHosts,
    @SinceLevel(2) @Nullable HealthTimes healthTimes,
    List<String> hiddenEnv,
    List<String> envOrder,
    @SinceLevel(2) int oomScoreAdj)
    implements ContainerSpecBuilder.With {

  /** Default time between stop signal and kill, the same as in Docker. */
  public static final Duration DEFAULT_STOP_GRACE = Duration.ofSeconds(10);

  private static final int MAX_IMAGE_LENGTH = 512;
  private static final Pattern IMAGE =
      Pattern.compile(
          "[a-zA-Z0-9][a-zA-Z0-9._-]*(:[0-9]+)?(/[a-zA-Z0-9][a-zA-Z0-9._-]*)*" // host, port and
              // path
              + "(:[A-Za-z0-9_][A-Za-z0-9_.-]{0,127})?" // tag
              + "(@[a-z0-9]+(?:[.+_-][a-z0-9]+)*:[0-9a-fA-F]{32,})?"); // digest
  private static final Pattern ENV_NAME = Pattern.compile("[^=\\x00]+");
  private static final Pattern SIGNAL = Pattern.compile("(SIG)?[A-Z][A-Z0-9+-]*|[0-9]{1,2}");

  /** With one address for each extra host, and without changes to the image's health check. */
  public ContainerSpec(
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
      List<Ulimit> ulimits) {
    this(
        image,
        command,
        args,
        env,
        labels,
        hostname,
        workingDir,
        user,
        groups,
        tty,
        openStdin,
        readOnly,
        init,
        stopSignal,
        stopGracePeriod,
        health,
        probes,
        mounts,
        secrets,
        configs,
        hosts,
        dns,
        exposedPorts,
        sysctls,
        privileges,
        ulimits,
        List.of(),
        null,
        List.of(),
        List.of(),
        0);
  }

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
    for (String name : hiddenEnv) {
      check.that(
          ENV_NAME.matcher(name).matches() && !env.containsKey(name),
          "hiddenEnv",
          name,
          "a variable name without '=' that env does not set");
    }
    check.that(
        oomScoreAdj >= -1000 && oomScoreAdj <= 1000, "oomScoreAdj", oomScoreAdj, "-1000 to 1000");
    for (int port : exposedPorts) {
      check.that(port >= 1 && port <= 65535, "exposedPorts", port, "1 to 65535");
    }
    check.orThrow();
  }

  /** This image with default values. */
  public static ContainerSpec of(String image) {
    return ContainerSpecBuilder.builder().image(image).build();
  }

  /** Returns a builder with default values. */
  public static ContainerSpecBuilder builder() {
    return ContainerSpecBuilder.builder();
  }

  /** The time between stop signal and kill that is in force. */
  public Duration effectiveStopGrace() {
    return Copies.or(stopGracePeriod, DEFAULT_STOP_GRACE);
  }

  /**
   * The health check that is in force.
   *
   * @param ofImage the health check of the image; null if it has none
   */
  public Optional<HealthCheck> effectiveHealth(@Nullable HealthCheck ofImage) {
    if (health != null || ofImage == null) {
      return Optional.ofNullable(health);
    }
    return Optional.of(healthTimes == null ? ofImage : healthTimes.applyTo(ofImage));
  }

  /** All extra lines for host look-ups: the addresses of one name follow each other in order. */
  public List<HostAddress> hostAddresses() {
    List<HostAddress> lines = new ArrayList<>();
    hosts.forEach(
        (name, address) -> {
          lines.add(new HostAddress(name, address));
          moreHosts.stream().filter(more -> more.name().equals(name)).forEach(lines::add);
        });
    return lines;
  }

  /** The same with other extra lines for host look-ups; a name can have several addresses. */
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

  /** The secrets and configs that the task can read. */
  public List<PayloadReference> payloads() {
    List<PayloadReference> all = new ArrayList<>(secrets);
    all.addAll(configs);
    return all;
  }

  /** Its probes, by the path at which a fault of one is told, such as {@code health.probe}. */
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

  /** A resource limit of the process, soft and hard. */
  public record Ulimit(String name, long soft, long hard) {
    public Ulimit {
      Check.of("Ulimit")
          .that(!name.isBlank(), Fault.Code.MISSING, "name", name, "a limit such as nofile")
          .that(hard == -1 || soft <= hard, "soft", soft, "at most the hard limit " + hard)
          .orThrow();
    }
  }

  /** Resolver settings of a task. */
  public record DnsConfig(List<String> nameservers, List<String> search, List<String> options) {
    public DnsConfig {
      nameservers = Copies.list(nameservers);
      search = Copies.list(search);
      options = Copies.list(options);
    }
  }
}
