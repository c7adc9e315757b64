package io.swarm4j.compose;

import io.swarm4j.internal.EngineLabels;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.internal.ComposeProject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Moves the keys that only a container engine understands into {@link EngineLabels}, for a file
 * that is read with {@link ComposeOptions#containers}. Examples are {@code build}, {@code
 * network_mode} and the subnets of networks. A service with {@code x-program} is left unchanged.
 */
record ContainerTranslation(Map<String, Yaml> services, ReadContext reading) {
  /** Matches a build context that is neither a URL nor an absolute path. */
  static final String RELATIVE_CONTEXT = "(?!.*://|git@)[^/~].*";

  private static final int SMALLEST_RANGE = 28;
  private static final String BUILD = "build";
  private static final String NETWORK_MODE = "network_mode";
  private static final String PULL_POLICIES =
      "always|never|missing|if_not_present|build|refresh|daily|weekly|every_\\w+";
  private static final List<String> TEXTS =
      List.of("platform", "pull_policy", "cgroup", "cpuset", "runtime", "domainname");
  private static final List<String> SIZES = List.of("shm_size", "mem_reservation");
  private static final List<String> BUILD_TEXTS =
      List.of("dockerfile", "dockerfile_inline", "target", "network");
  private static final Vocabulary BUILD_KEYS =
      Vocabulary.of(
              "context",
              "dockerfile",
              "dockerfile_inline",
              "target",
              "network",
              "args",
              "labels",
              "no_cache",
              "pull")
          .unsupported(
              "additional_contexts",
              "cache_from",
              "cache_to",
              "entitlements",
              "extra_hosts",
              "isolation",
              "platforms",
              "privileged",
              "secrets",
              "shm_size",
              "ssh",
              "tags",
              "ulimits");

  /**
   * Writes {@code build: PATH} in its long form, so that the key can be merged with other files.
   */
  static Yaml withLongBuilds(Yaml file) {
    return Tree.withEach(
        file,
        "services",
        (name, service) ->
            Tree.get(service, BUILD) instanceof Yaml.Scalar path
                ? Tree.with(service, Tree.with(Tree.mapping(path.mark()), path, "context"), BUILD)
                : service);
  }

  Yaml service(String name, Yaml service) {
    if (isProgram(service)) {
      return service;
    }
    Map<String, Value> keys =
        service instanceof Yaml.Mapping
            ? new Value(reading, service, "services." + name).mapping()
            : Map.of();
    Map<String, @Nullable Object> settings = new TreeMap<>();
    Yaml rest = service;
    for (Map.Entry<String, Value> entry : keys.entrySet()) {
      if (read(entry.getKey(), entry.getValue(), settings)) {
        rest = Tree.without(rest, entry.getKey());
      }
    }
    if (keys.containsKey(BUILD)) {
      build(keys.get(BUILD), settings);
      if (!keys.containsKey("image")) {
        settings.put("pull_policy", BUILD);
      }
    }
    String owner = SharedNamespaces.networkOwner(service, reading);
    if (settings.containsKey(NETWORK_MODE) && !owner.isEmpty()) {
      rest = SharedNamespaces.dependingOn(rest, owner, service.mark());
    }
    if ("host".equals(settings.get(NETWORK_MODE))) {
      // Compose ignores these ports too. Publishing one would take the container's own port.
      rest = Tree.without(rest, "ports");
    }
    return withLabels(fixedAddresses(name, rest, settings), settings, "deploy", "labels");
  }

  private static boolean isProgram(@Nullable Yaml service) {
    return Tree.get(service, ProgramReader.KEY) != null;
  }

  /** Adds a key to the settings, and returns false if the engine cannot take the key. */
  private boolean read(String key, Value value, Map<String, @Nullable Object> settings) {
    String text = reading.interpolateQuietly(value.node());
    if (key.equals("pull_policy") && !text.isEmpty() && !text.matches(PULL_POLICIES)) {
      // This is a warning in strict mode too, because released programs run with such files.
      value.warn(
          "the pull policy '"
              + Value.shorten(text)
              + "' is unknown; write always, never, missing or build");
    } else if (TEXTS.contains(key)
        || (key.matches("ipc|pid") && text.matches("host|private|shareable"))) {
      settings.put(key, value.text());
    } else if (SIZES.contains(key)) {
      settings.put(key, value.bytes());
    } else if (key.equals("cpu_shares")) {
      settings.put(key, value.count(Integer.MAX_VALUE));
    } else if (key.equals("tmpfs")) {
      for (String entry : value.textsOrOne()) {
        String[] parts = entry.split(":", 2);
        settings.put(key + "." + parts[0], parts.length > 1 ? parts[1] : "");
      }
    } else if (key.equals("entrypoint") && isEmpty(value)) {
      settings.put(key, "none");
    } else if (key.equals("security_opt")) {
      value.texts().forEach(option -> settings.put(key + "." + settings.size(), option));
    } else if (key.equals(NETWORK_MODE) && !text.startsWith("service:")) {
      settings.put(key, value.text());
    } else if (key.equals(NETWORK_MODE)) {
      String owner = text.substring("service:".length());
      if (!services.containsKey(owner) || isProgram(services.get(owner))) {
        return false;
      }
      String stack = reading.options().stackName();
      settings.put(key, "service:" + stack + "_" + ComposeProject.serviceName(owner));
    } else {
      return false;
    }
    return true;
  }

  private static boolean isEmpty(Value value) {
    return value.isScalar()
        ? Tree.text(value.node()).isEmpty()
        : value.node() instanceof Yaml.Sequence list && list.items().isEmpty();
  }

  private void build(Value section, Map<String, @Nullable Object> settings) {
    ComposeFields fields = ComposeFields.optional(section, BUILD_KEYS);
    Value context =
        fields.has("context")
            ? fields.at("context")
            : new Value(reading, Tree.scalar(section.mark(), "."), section.path());
    settings.put(
        "build.context",
        context.parse(
            path ->
                path.matches(".*://.*|git@.*")
                    ? path
                    : reading.files().resolve(path, reading.variables())));
    BUILD_TEXTS.forEach(key -> settings.put("build." + key, fields.text(key)));
    for (String key : List.of("no_cache", "pull")) {
      settings.put("build." + key, fields.bool(key) ? true : null);
    }
    fields.textMap("labels").forEach((name, value) -> settings.put("build.labels." + name, value));
    for (Value.Pair argument :
        fields.has("args") ? fields.at("args").pairs() : List.<Value.Pair>of()) {
      settings.put(
          "build.args." + argument.name(),
          argument.text() != null
              ? argument.text()
              : reading.variables(argument.at().mark()).get(argument.name()));
    }
  }

  private Yaml fixedAddresses(String name, Yaml service, Map<String, @Nullable Object> settings) {
    return Tree.withEach(
        service,
        "networks",
        (network, attachment) -> {
          Yaml address = Tree.get(attachment, "ipv4_address");
          if (address != null) {
            String path = "services." + name + ".networks." + network + ".ipv4_address";
            settings.put(
                "ipv4_address." + network, NetworkReader.ip(new Value(reading, address, path)));
          }
          return Tree.without(attachment, "ipv4_address");
        });
  }

  /**
   * Translates a network. An external network becomes a network of the stack that stands for the
   * engine's network of that name.
   */
  Yaml network(String key, Yaml network) {
    Map<String, @Nullable Object> settings = new LinkedHashMap<>();
    settings.put("key", key);
    Yaml external = Tree.get(network, "external");
    if (external instanceof Yaml.Mapping || reading.interpolateQuietly(external).equals("true")) {
      String name =
          reading.interpolateQuietly(network, "name")
              + reading.interpolateQuietly(external, "name");
      settings.put("external", name.isEmpty() ? key : name);
      return withLabels(Tree.mapping(network.mark()), settings, "labels");
    }
    List<Yaml> pools = Tree.items(Tree.get(network, "ipam", "config"));
    for (Yaml pool : pools) {
      Value at = new Value(reading, pool, "networks." + key + ".ipam.config");
      String subnet = reading.interpolateQuietly(pool, "subnet");
      if (subnet.contains(":") || settings.containsKey("subnet")) {
        at.drop(
            Code.UNSUPPORTED, subnet, "containers of a test get one IPv4 subnet for each network");
      } else {
        ComposeFields fields = ComposeFields.of(at, NetworkReader.IPAM_CONFIG);
        List.of("subnet", "gateway", "ip_range")
            .forEach(part -> settings.put(part, fields.text(part)));
      }
    }
    if (settings.get("subnet") instanceof String subnet && settings.get("ip_range") == null) {
      reserveFixedAddresses(key, subnet, settings);
    }
    return withLabels(Tree.without(network, "ipam", "enable_ipv6"), settings, "labels");
  }

  /**
   * Limits the addresses that the engine assigns to a range without fixed addresses. Containers do
   * not get their addresses in the order of their dependencies, so one could take another's
   * address.
   */
  private void reserveFixedAddresses(
      String key, String text, Map<String, @Nullable Object> settings) {
    List<Ip> taken = new ArrayList<>();
    for (Yaml service : services.values()) {
      String address = reading.interpolateQuietly(service, "networks", key, "ipv4_address");
      if (NetworkReader.isIp(address)) {
        taken.add(Ip.parse(address));
      }
    }
    if (taken.isEmpty()
        || !text.matches("[0-9.]+/([1-9]|1[0-9]|2[0-7])")
        || !NetworkReader.isIp(text.split("/", -1)[0])) {
      return;
    }
    Subnet subnet = Subnet.parse(text);
    for (int prefix = subnet.prefix() + 1; prefix <= SMALLEST_RANGE; prefix++) {
      long size = 1L << (Integer.SIZE - prefix);
      for (long offset = subnet.size() - size; offset > 0; offset -= size) {
        Subnet range = new Subnet(subnet.first().plus(offset), prefix);
        if (taken.stream().noneMatch(range::contains)) {
          settings.put("ip_range", range);
          settings.computeIfAbsent("gateway", unset -> subnet.first().plus(1));
          return;
        }
      }
    }
  }

  /**
   * Adds the settings that are not null to the labels at a path, which may be a list or a mapping.
   */
  private static Yaml withLabels(
      Yaml node, Map<String, @Nullable Object> settings, String... path) {
    Yaml written = Tree.get(node, path);
    Yaml labels = written == null ? Tree.mapping(node.mark()) : written;
    Yaml result = node;
    for (Map.Entry<String, @Nullable Object> setting : settings.entrySet()) {
      if (setting.getValue() == null) {
        continue;
      }
      String name = EngineLabels.PREFIX + setting.getKey();
      String value = setting.getValue().toString().replace("$", "$$");
      if (labels instanceof Yaml.Sequence list) {
        List<Yaml> items = new ArrayList<>(list.items());
        items.add(Tree.scalar(node.mark(), name + "=" + value));
        labels = Tree.sequence(list.mark(), items);
      } else {
        labels = Tree.with(labels, Tree.scalar(node.mark(), value), name);
      }
      result = Tree.with(node, labels, path);
    }
    return result;
  }
}
