package io.swarm4j.compose;

import io.swarm4j.compose.Project.Need;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.ContainerSpecBuilder;
import io.swarm4j.model.EngineOptions;
import io.swarm4j.model.EngineOptionsBuilder;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Privileges;
import io.swarm4j.model.internal.ComposeProject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys of a service that only Compose's meaning has, and that take effect on a container
 * engine. With the meaning of a stack file, these keys are absent.
 */
final class EngineReader {

  private static final String SERVICE = "service:";
  private static final String SHARED_MEMORY = "/dev/shm";
  private static final Pattern SECCOMP_FILE =
      Pattern.compile("seccomp[=:](?!unconfined$|builtin$|\\s*\\{)(.+)");
  static final Vocabulary HOOK =
      Vocabulary.of("command user working_dir environment").unsupported("privileged");

  private final ComposeFields service;
  private final ReadContext reading;
  private final Set<String> names;

  /**
   * Creates a reader for one service.
   *
   * @param names the names of all services in the file, without the stack's prefix
   */
  EngineReader(ComposeFields service, Set<String> names) {
    this.service = service;
    this.reading = service.section().reading();
    this.names = names;
  }

  /**
   * Returns the container with the settings for its engine.
   *
   * @param addresses the fixed addresses by the name of the network
   */
  ContainerSpec addTo(ContainerSpec container, Map<String, List<Ip>> addresses) {
    EngineOptionsBuilder options = EngineOptionsBuilder.builder().addresses(addresses);
    read("network_mode", this::namespace, options::networkMode);
    read("ipc", this::namespace, options::ipc);
    read("pid", this::namespace, options::pid);
    read("cgroup", value -> value.oneOf(Value.words("host", "private")), options::cgroup);
    read("runtime", Value::text, options::runtime);
    read("cpuset", Value::text, options::cpuset);
    read("cpu_shares", Value::count, options::cpuShares);
    read("cpu_quota", Value::integer, options::cpuQuota);
    read("cpu_period", Value::integer, options::cpuPeriod);
    read("mem_reservation", Value::bytes, options::memoryReservation);
    read("domainname", Value::text, options::domainname);
    read("mac_address", EngineReader::macAddress, options::macAddress);
    read("post_start", value -> all(value, EngineReader::hook), options::postStart);
    read("volumes_from", value -> all(value, this::volumesFrom), options::volumesFrom);
    options.clearsEntrypoint(service.has("entrypoint") && container.command().isEmpty());

    ContainerSpecBuilder spec = ContainerSpecBuilder.builder(container).engine(options.build());
    read("platform", value -> platform(value, container), spec::platform);
    read("shm_size", value -> withSharedMemory(container.mounts(), value.bytes()), spec::mounts);
    Privileges other = container.privileges();
    read(
        "security_opt",
        value -> all(value, EngineReader::securityOption),
        security ->
            spec.privileges(
                new Privileges(
                    other.privileged(),
                    other.capabilitiesAdd(),
                    other.capabilitiesDrop(),
                    other.devices(),
                    security)));
    return spec.build();
  }

  private <T> void read(String key, Function<Value, @Nullable T> conversion, Consumer<T> target) {
    Value value = service.at(key);
    T result =
        service.has(key) && !value.isUnset()
            ? reading.forEngine(
                key.equals("security_opt") ? Need.SECURITY : Need.UNSUPPORTED,
                () -> conversion.apply(value))
            : null;
    if (result != null) {
      target.accept(result);
    }
  }

  private static <T> List<T> all(Value list, Function<Value, @Nullable T> conversion) {
    return list.list().stream().map(conversion).filter(Objects::nonNull).toList();
  }

  private @Nullable String namespace(Value value) {
    String mode = value.text();
    String owner = EngineOptions.serviceOf(mode);
    boolean isNetwork = value.path().endsWith(".network_mode");
    if (owner != null && isNetwork) {
      value.needs(
          Need.SHARED_NETWORK,
          "localhost in the command, the variables and the mounted scripts of this service means "
              + owner
              + ", but the service keeps an address of its own; pass the host to a program that calls localhost by default, and reach this service by its own name");
      return other(value, owner, SERVICE);
    } else if (mode != null && isNetwork) {
      value.needs(
          mode.matches("host|none|bridge") ? Need.CONTAINER : Need.ONE_ENGINE,
          ServiceReader.KEYS.rule("network_mode").remedy());
    } else if (owner != null) {
      value.needs(
          Need.ONE_ENGINE,
          "a namespace can be shared only on one engine; run both programs in one container");
      return other(value, owner, SERVICE);
    }
    return mode;
  }

  private static @Nullable String macAddress(Value value) {
    value.needs(Need.ONE_ENGINE, "the swarm's networks choose the MAC addresses; remove the key");
    return value.text();
  }

  private @Nullable String volumesFrom(Value item) {
    String[] parts = Objects.requireNonNullElse(item.text(), "").split(":", 2);
    String owner = other(item, parts[0], "");
    return owner != null && parts.length > 1 && parts[1].equals("ro") ? owner + ":ro" : owner;
  }

  /** Returns the full name of another service after a prefix, or null after recording an error. */
  private @Nullable String other(Value at, String name, String prefix) {
    if (names.contains(ComposeProject.serviceName(name))) {
      return prefix + reading.fullName(name);
    }
    at.fault(
        Code.UNKNOWN_REFERENCE,
        name,
        "'"
            + Value.shorten(name)
            + "' is not enabled or not defined; name a service of this project");
    return null;
  }

  private static EngineOptions.@Nullable Hook hook(Value section) {
    ComposeFields fields = ComposeFields.of(section, HOOK);
    List<String> words = ContainerReader.words(fields, "command");
    return section.build(() ->
        new EngineOptions.Hook(
            words,
            fields.map("user", Value::textIfAny),
            fields.map("working_dir", Value::textIfAny),
            EnvironmentReader.withValues(fields, "environment")));
  }

  private static @Nullable String platform(Value value, ContainerSpec container) {
    ContainerSpec checked = value.build(() -> container.withPlatform(value.text()));
    return checked == null ? null : checked.platform();
  }

  /**
   * Returns an option in the notation of the Engine API, which takes a profile instead of its path.
   */
  private static @Nullable String securityOption(Value item) {
    return item.parse(option -> {
      Matcher profile = SECCOMP_FILE.matcher(option);
      if (profile.matches()) {
        ReadContext reading = item.reading();
        String text =
            reading
                .files()
                .text(reading.files().resolve(null, profile.group(1), reading.variables()));
        reading.countGenerated(item, text.length());
        return "seccomp=" + text.strip();
      } else if (option.matches("systempaths[=:]unconfined")) {
        item.needs(Need.UNSUPPORTED, "the paths of the system stay masked; remove the option");
        return null;
      }
      return option
          .replaceFirst("^([\\w-]+):", "$1=")
          .replaceFirst("^no-new-privileges$", "$0=true");
    });
  }

  private static List<Mount> withSharedMemory(List<Mount> mounts, @Nullable Long bytes) {
    if (bytes == null
        || bytes == 0
        || mounts.stream().anyMatch(mount -> mount.target().matches(SHARED_MEMORY + "/?"))) {
      return mounts;
    }
    return Stream.concat(mounts.stream(), Stream.of(ComposeProject.sharedMemory(bytes))).toList();
  }
}
