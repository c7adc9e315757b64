package io.swarm4j.internal;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a compose file's service for which specs have no field. They are stored in {@link
 * EngineLabels}, and only this record parses them. A component has the name of its compose key. A
 * setting that the file omits is empty, false or null.
 *
 * @param clearsEntrypoint whether the file removes the entrypoint of the image
 * @param tmpfs the mount options by path
 * @param ipv4Addresses the fixed addresses by the {@linkplain OfNetwork#key key} of their network
 * @param volumesFrom the full names of services, each followed by {@code :ro} if its volumes are
 *     mounted read-only
 */
public record EngineOptions(
    String platform,
    String pullPolicy,
    @Nullable Build build,
    String networkMode,
    String domainname,
    Map<String, String> ipv4Addresses,
    Map<String, String> tmpfs,
    boolean clearsEntrypoint,
    List<String> securityOpt,
    @Nullable Long shmSize,
    @Nullable Long memReservation,
    @Nullable Integer cpuShares,
    @Nullable String cpuset,
    @Nullable String cgroup,
    @Nullable String runtime,
    @Nullable String ipc,
    @Nullable String pid,
    @Nullable Long cpuQuota,
    @Nullable Long cpuPeriod,
    String macAddress,
    List<Hook> postStart,
    List<String> volumesFrom) {

  /** Parses the labels of a service. */
  public static EngineOptions of(Map<String, String> serviceLabels) {
    EngineLabels labels = EngineLabels.in(serviceLabels);
    Map<String, String> values = labels.values();
    return new EngineOptions(
        labels.get("platform"),
        labels.get("pull_policy"),
        labels.has("build.context") ? Build.of(labels.under("build")) : null,
        labels.get("network_mode"),
        labels.get("domainname"),
        labels.under("ipv4_address").values(),
        labels.under("tmpfs").values(),
        labels.has("entrypoint"),
        List.copyOf(labels.under("security_opt").values().values()),
        labels.has("shm_size") ? Long.valueOf(labels.get("shm_size")) : null,
        labels.has("mem_reservation") ? Long.valueOf(labels.get("mem_reservation")) : null,
        labels.has("cpu_shares") ? Integer.valueOf(labels.get("cpu_shares")) : null,
        values.get("cpuset"),
        values.get("cgroup"),
        values.get("runtime"),
        values.get("ipc"),
        values.get("pid"),
        labels.has("cpu_quota") ? Long.valueOf(labels.get("cpu_quota")) : null,
        labels.has("cpu_period") ? Long.valueOf(labels.get("cpu_period")) : null,
        labels.get("mac_address"),
        Hook.all(labels.under("post_start")),
        labels.has("volumes_from")
            ? List.of(labels.get("volumes_from").split(",", -1))
            : List.of());
  }

  /** A command of {@code post_start}. */
  public record Hook(
      List<String> command, String user, String workingDir, Map<String, String> environment) {

    /** Returns a description without the arguments and variables, which can hold secrets. */
    @Override
    public String toString() {
      return "Hook[" + command.get(0) + "]";
    }

    private static List<Hook> all(EngineLabels hooks) {
      return hooks.values().keySet().stream()
          .filter(key -> key.matches("\\d{1,9}\\.command\\.0"))
          .map(key -> Integer.valueOf(key.substring(0, key.indexOf('.'))))
          .sorted()
          .map(index -> of(hooks.under(index.toString())))
          .toList();
    }

    private static Hook of(EngineLabels hook) {
      EngineLabels words = hook.under("command");
      return new Hook(
          IntStream.range(0, words.values().size())
              .mapToObj(index -> words.get(Integer.toString(index)))
              .toList(),
          hook.get("user"),
          hook.get("working_dir"),
          hook.under("environment").values());
    }
  }

  /**
   * The {@code build} section of a service.
   *
   * @param secrets the name of the stack's secret for each id that the Dockerfile can mount
   */
  public record Build(
      String context,
      String dockerfile,
      String dockerfileInline,
      String target,
      String network,
      Map<String, String> args,
      Map<String, String> labels,
      Map<String, String> secrets,
      boolean noCache,
      boolean pull) {
    /** Returns a description without the arguments, which can hold secrets. */
    @Override
    public String toString() {
      return "Build[" + dockerfile + "]";
    }

    private static Build of(EngineLabels build) {
      return new Build(
          build.get("context"),
          build.values().getOrDefault("dockerfile", "Dockerfile"),
          build.get("dockerfile_inline"),
          build.get("target"),
          build.get("network"),
          build.under("args").values(),
          build.under("labels").values(),
          build.under("secrets").values(),
          build.has("no_cache"),
          build.has("pull"));
    }
  }

  /**
   * The settings of a compose file's network.
   *
   * @param key the network's key in the file
   * @param external the name of the engine's network that this network stands for
   */
  public record OfNetwork(
      String key,
      String external,
      String subnet,
      @Nullable String gateway,
      @Nullable String ipRange) {
    /** Parses the labels of a network. */
    public static OfNetwork of(Map<String, String> networkLabels) {
      EngineLabels labels = EngineLabels.in(networkLabels);
      return new OfNetwork(
          labels.get("key"),
          labels.get("external"),
          labels.get("subnet"),
          labels.values().get("gateway"),
          labels.values().get("ip_range"));
    }
  }
}
