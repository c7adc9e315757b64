package io.swarm4j.internal.runtime;

import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.EngineOptions;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Mount;
import io.swarm4j.model.MountBuilder;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.Privileges;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.internal.ComposeProject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the labels in which versions before 0.13.0 stored the settings of a test's containers and
 * networks. A label's name is a prefix followed by the path of the compose key.
 */
public final class FormerEngineLabels {

  private static final String PREFIX = "io.swarm4j.engine.";

  private FormerEngineLabels() {}

  public static boolean areIn(Map<String, String> labels) {
    return !under(labels, PREFIX).isEmpty();
  }

  private static Map<String, String> under(Map<String, String> all, String prefix) {
    Map<String, String> found = new TreeMap<>();
    all.forEach((name, value) ->
        found.compute(
            name.replaceFirst("^" + Pattern.quote(prefix), ""),
            (_, other) -> name.startsWith(prefix) ? value : other));
    return found;
  }

  /** Returns the spec with the settings of its labels. An image that was built is never pulled. */
  public static ServiceSpec applyTo(ServiceSpec spec, List<NetworkSpec> networks) {
    Map<String, String> values = under(spec.labels(), PREFIX);
    if (values.isEmpty()) {
      return spec;
    }
    ToLongFunction<String> number = key -> Long.parseLong(values.getOrDefault(key, "0"));
    Map<String, List<Ip>> addresses = new TreeMap<>();
    for (NetworkSpec network : networks) {
      Stream.ofNullable(values.get("ipv4_address." + network.labels().get(PREFIX + "key")))
          .forEach(ip -> addresses.put(network.name(), List.of(Ip.parse(ip))));
    }
    List<EngineOptions.Hook> hooks = new ArrayList<>();
    while (values.containsKey("post_start." + hooks.size() + ".command.0")) {
      Map<String, String> hook = under(values, "post_start." + hooks.size() + ".");
      hooks.add(
          new EngineOptions.Hook(
              IntStream.iterate(0, i -> hook.containsKey("command." + i), i -> i + 1)
                  .mapToObj(i -> hook.getOrDefault("command." + i, ""))
                  .toList(),
              text(hook, "user"),
              text(hook, "working_dir"),
              under(hook, "environment.")));
    }
    ContainerSpec container = spec.task().container();
    List<Mount> mounts = new ArrayList<>(container.mounts());
    Map<String, String> tmpfs = under(values, "tmpfs.");
    mounts.removeIf(mount -> tmpfs.containsKey(mount.target()));
    tmpfs.forEach((path, options) ->
        mounts.add(
            MountBuilder.builder()
                .type(Mount.MountType.TMPFS)
                .target(path)
                .options(Stream.of(options.split(",", -1)).filter(each -> !each.isEmpty()).toList())
                .build()));
    if (number.applyAsLong("shm_size") > 0
        && mounts.stream().noneMatch(mount -> mount.target().equals("/dev/shm"))) {
      mounts.add(ComposeProject.sharedMemory(number.applyAsLong("shm_size")));
    }
    Privileges other = container.privileges();
    return spec.withTask(
        spec.task()
            .withContainer(
                container
                    .withMounts(mounts)
                    .withPlatform(text(values, "platform"))
                    .withPull(
                        (values.containsKey("build.context")
                                || "never".equals(values.get("pull_policy")))
                            ? false
                            : null)
                    .withPrivileges(
                        new Privileges(
                            other.privileged(),
                            other.capabilitiesAdd(),
                            other.capabilitiesDrop(),
                            other.devices(),
                            List.copyOf(under(values, "security_opt.").values())))
                    .withEngine(
                        new EngineOptions(
                            text(values, "network_mode"),
                            text(values, "ipc"),
                            text(values, "pid"),
                            text(values, "cgroup"),
                            text(values, "runtime"),
                            text(values, "cpuset"),
                            (int) number.applyAsLong("cpu_shares"),
                            number.applyAsLong("cpu_quota"),
                            number.applyAsLong("cpu_period"),
                            number.applyAsLong("mem_reservation"),
                            text(values, "domainname"),
                            text(values, "mac_address"),
                            addresses,
                            values.containsKey("entrypoint"),
                            Stream.ofNullable(values.get("volumes_from"))
                                .flatMap(Pattern.compile(",")::splitAsStream)
                                .toList(),
                            hooks))));
  }

  /** Returns the spec with the settings of its labels. */
  public static NetworkSpec applyTo(NetworkSpec spec) {
    Map<String, String> values = under(spec.labels(), PREFIX);
    Function<String, Optional<String>> value = key -> Optional.ofNullable(text(values, key));
    List<IpPool> pools =
        value.apply("subnet").stream()
            .map(subnet ->
                new IpPool(
                    Subnet.parse(subnet),
                    value.apply("ip_range").map(Subnet::parse).orElse(null),
                    value.apply("gateway").map(Ip::parse).orElse(null),
                    Map.of()))
            .toList();
    return values.isEmpty()
        ? spec
        : spec.withEngine(
            new NetworkSpec.OnEngine(text(values, "external"), Map.of(), false, pools, Map.of()));
  }

  private static @Nullable String text(Map<String, String> values, String key) {
    return values.getOrDefault(key, "").isEmpty() ? null : values.get(key);
  }
}
