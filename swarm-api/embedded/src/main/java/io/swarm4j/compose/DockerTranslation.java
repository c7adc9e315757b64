package io.swarm4j.compose;

import io.swarm4j.internal.DockerReading;
import io.swarm4j.internal.EngineOptions;
import io.swarm4j.internal.ImageSource;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Mount;
import io.swarm4j.model.MountBuilder;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.Privileges;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.internal.ComposeProject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys of a file for Compose that take effect only on a swarm with {@code docker()}, and
 * makes the {@link DockerReading} of that file. The keys are removed before {@link StackReader}
 * reads a service, and are then added to the service's spec, where admission sees them.
 *
 * <p>Other swarms drop these keys, so files with mistakes in them are in use. Such a mistake causes
 * only a warning, unless it concerns security. An instance belongs to one pass over the files.
 */
final class DockerTranslation {

  private static final String SHARED_MEMORY = "/dev/shm";
  private static final String NETWORK_MODE = "network_mode";
  private static final String LIMIT_CPUS = "limit the processor time with the key cpus";
  private static final String OWN_NAMESPACE =
      "each container has its own namespace; run programs that must share one in one container";

  /** The advice for those keys whose usual advice helps only on a swarm of several machines. */
  private static final Map<String, String> REMEDIES =
      Map.of(
          NETWORK_MODE,
          "only host, none and service:NAME work; remove the key to use the stack's network",
          "runtime",
          "set default-runtime in the engine's daemon.json",
          "userns_mode",
          "set userns-remap in the engine's daemon.json",
          "gpus",
          "list the GPU's device files under devices, and allow them in the AdmissionPolicy",
          "cpu_shares",
          LIMIT_CPUS,
          "cpu_quota",
          LIMIT_CPUS,
          "cpuset",
          LIMIT_CPUS,
          "ipc",
          OWN_NAMESPACE,
          "pid",
          OWN_NAMESPACE);

  private final Map<String, UnaryOperator<TaskSpec>> changes = new HashMap<>();
  private final Map<String, ImageSource> images = new LinkedHashMap<>();
  private final Set<String> folders = new LinkedHashSet<>();
  private final Set<String> written = new HashSet<>();
  private final Set<Mark> rebased = new HashSet<>();

  /** Records the services of the files, before profiles and selections leave some out. */
  void noteServices(Set<String> names, ReadContext reading) {
    names.forEach(name -> written.add(fullName(name, reading)));
  }

  /** Records that a relative path of an imported file has been made absolute. */
  void noteRebased(Mark path) {
    rebased.add(path);
  }

  /** Records the source of a bind mount, which is created if its path was written as relative. */
  void noteBindSource(Mark place, boolean isRelative, String path) {
    if (isRelative || rebased.contains(place)) {
      folders.add(path);
    }
  }

  private static String fullName(String name, ReadContext reading) {
    return reading.options().stackName() + "_" + ComposeProject.serviceName(name);
  }

  /** Takes the keys from a service, and returns the rest of the service. */
  Yaml service(String name, Yaml service, ContainerTranslation parsers) {
    ReadContext reading = parsers.reading();
    if (ContainerTranslation.isProgram(service) || !(service instanceof Yaml.Mapping)) {
      return service;
    }
    Map<String, Value> keys = new Value(reading, service, "services." + name).mapping();
    keys.values().removeIf(Value::isNull);
    ImageSource source = imageSource(keys, parsers);
    if (source.build() != null || source.refreshes()) {
      images.put(fullName(name, reading), source);
    }
    boolean neverPulls = reading.interpolateQuietly(service, "pull_policy").matches("never|build");
    String platform = parsed(keys.get("platform"), DockerTranslation::platform);
    Long shmSize = parsed(keys.get("shm_size"), Quantities::bytes);
    List<String> security = securityOptions(keys.get("security_opt"), parsers);
    String owner = SharedNamespaces.networkOwner(service, reading);
    String mode =
        reading.interpolateQuietly(parsers.services().getOrDefault(owner, service), NETWORK_MODE);
    boolean onOwnNetwork = mode.matches("host|none");
    changes.put(
        fullName(name, reading),
        task ->
            task.withNetworks(
                    onOwnNetwork ? List.of(NetworkAttachmentSpec.of(mode)) : task.networks())
                .withContainer(
                    withSecurity(withSharedMemory(task.container(), shmSize), security)
                        .withPlatform(platform)
                        .withPull(neverPulls ? false : null)));
    Yaml rest = Tree.without(service, "platform", "shm_size", "security_opt");
    if (onOwnNetwork) {
      // Compose ignores these ports too. Publishing one would take the container's own port.
      rest = Tree.without(rest, NETWORK_MODE, "ports");
      rest = owner.isEmpty() ? rest : SharedNamespaces.dependingOn(rest, owner, service.mark());
    }
    for (Map.Entry<String, String> remedy : REMEDIES.entrySet()) {
      String key = remedy.getKey();
      if (keys.containsKey(key)
          && !(key.equals(NETWORK_MODE) && (onOwnNetwork || !owner.isEmpty()))) {
        keys.get(key)
            .drop(Code.UNSUPPORTED, key, key + " has no effect here: " + remedy.getValue());
        rest = Tree.without(rest, key);
      }
    }
    return rest;
  }

  /** Parses a value. An empty value counts as absent, because it comes from an unset variable. */
  private static <T> @Nullable T parsed(@Nullable Value value, Function<String, T> parser) {
    List<T> result = new ArrayList<>();
    if (value != null) {
      value
          .reading()
          .leniently(() -> {
            if (value.textIfAny() != null) {
              Optional.ofNullable(value.parse(parser)).ifPresent(result::add);
            }
          });
    }
    return result.isEmpty() ? null : result.get(0);
  }

  private static String platform(String text) {
    try {
      ContainerSpec.of("image").withPlatform(text);
      return text;
    } catch (InvalidSpecException malformed) {
      throw new IllegalArgumentException(
          "is not a platform; write one such as linux/amd64", malformed);
    }
  }

  private static ImageSource imageSource(Map<String, Value> keys, ContainerTranslation parsers) {
    ReadContext reading = parsers.reading();
    Map<String, @Nullable Object> settings = new TreeMap<>();
    Value policy = keys.get("pull_policy");
    if (policy != null) {
      reading.leniently(() -> parsers.read("pull_policy", policy, settings));
    }
    Value build = keys.get("build");
    if (build != null && reading.options().selfContained()) {
      build.warn(
          "a self-contained file builds nothing; build the image first, and name it in image");
    } else if (build != null && !reading.leniently(() -> parsers.build(build, settings))) {
      settings.remove("build.context");
    }
    EngineOptions options = ContainerTranslation.optionsOf(settings);
    // The default name of a built image must not be looked up in a registry.
    boolean isLocal = !keys.containsKey("image") && !options.pullPolicy().equals("build");
    return new ImageSource(isLocal ? "never" : options.pullPolicy(), options.build());
  }

  private static List<String> securityOptions(@Nullable Value list, ContainerTranslation parsers) {
    List<String> options = new ArrayList<>();
    for (Value item : list == null ? List.<Value>of() : list.list()) {
      String option = item.parse(parsers::securityOption);
      if (option != null && option.matches("systempaths[=:]unconfined")) {
        item.drop(
            Code.UNSUPPORTED, option, "the paths of the system stay masked; remove the option");
      } else if (option != null) {
        options.add(
            option
                .replaceFirst("^([\\w-]+):", "$1=")
                .replaceFirst("^no-new-privileges$", "$0=true"));
      }
    }
    return options;
  }

  private static ContainerSpec withSecurity(ContainerSpec spec, List<String> options) {
    Privileges other = spec.privileges();
    return spec.withPrivileges(
        new Privileges(
            other.privileged(),
            other.capabilitiesAdd(),
            other.capabilitiesDrop(),
            other.devices(),
            options));
  }

  private static ContainerSpec withSharedMemory(ContainerSpec spec, @Nullable Long bytes) {
    if (bytes == null
        || bytes == 0
        || spec.mounts().stream().anyMatch(mount -> mount.target().matches(SHARED_MEMORY + "/?"))) {
      return spec;
    }
    List<Mount> mounts = new ArrayList<>(spec.mounts());
    mounts.add(
        MountBuilder.builder()
            .type(Mount.MountType.TMPFS)
            .target(SHARED_MEMORY)
            .tmpfsBytes(bytes)
            .tmpfsMode(Quantities.mode("01777"))
            .build());
    return spec.withMounts(mounts);
  }

  /** Returns the reading, given the stack that was read without the keys. */
  DockerReading complete(Stack read) {
    List<ServiceSpec> services = new ArrayList<>(read.services());
    services.replaceAll(spec ->
        spec.withTask(
            changes.getOrDefault(spec.name(), UnaryOperator.identity()).apply(spec.task())));
    services.forEach(spec -> written.remove(spec.name()));
    Stack stack =
        new Stack(
            read.name(),
            services,
            read.networks(),
            read.secrets(),
            read.configs(),
            read.externals(),
            read.warnings());
    return new DockerReading(stack, List.of(), images, folders, written, "");
  }
}
