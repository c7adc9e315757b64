package io.swarm4j.compose;

import io.swarm4j.internal.EngineLabels;
import io.swarm4j.internal.EngineOptions;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.internal.ComposeProject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Moves the keys that only a container engine understands into {@link EngineLabels}, for a file
 * that is read with {@link ComposeOptions#containers}. Examples are {@code build}, {@code
 * network_mode} and the subnets of networks. A service with {@code x-program} is left unchanged.
 */
record ContainerTranslation(
    Map<String, Yaml> services, Map<String, Yaml> secrets, ReadContext reading) {
  /** Matches a build context that is neither a URL nor an absolute path. */
  static final String RELATIVE_CONTEXT = "(?!.*://|git@)[^/~].*";

  private static final int SMALLEST_RANGE = 28;
  private static final String BUILD = "build";
  private static final String NETWORK_MODE = "network_mode";
  private static final String SERVICE = "service:";
  private static final List<String> NAMESPACES = List.of(NETWORK_MODE, "ipc", "pid");
  private static final Pattern SECCOMP_FILE =
      Pattern.compile("seccomp[=:](?!unconfined$|builtin$|\\s*\\{)(.+)");
  private static final Vocabulary HOOK_KEYS =
      Vocabulary.of("command", "user", "working_dir", "environment").unsupported("privileged");
  private static final String PULL_POLICIES =
      "always|never|missing|if_not_present|build|refresh|daily|weekly|every_\\w+";
  private static final List<String> TEXTS =
      List.of(
          "platform", "pull_policy", "cgroup", "cpuset", "runtime", "domainname", "mac_address");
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
              "secrets",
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

  Yaml service(String name, Yaml written) {
    if (isProgram(written)) {
      return written;
    }
    Yaml service = SwarmOnlyKeys.relax(written, reading);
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
    for (String key : NAMESPACES) {
      String mode = reading.interpolateQuietly(service, key);
      if (settings.containsKey(key) && mode.startsWith(SERVICE)) {
        rest = SharedNamespaces.dependingOn(rest, mode.substring(SERVICE.length()), service.mark());
      }
    }
    rest = Tree.withLabel(rest, ComposeProject.CONTAINER_LABEL, "", "deploy", "labels");
    if ("host".equals(settings.get(NETWORK_MODE))) {
      // Compose ignores these ports too. Publishing one would take the container's own port.
      rest = Tree.without(rest, "ports");
    }
    return withLabels(fixedAddresses(name, rest, settings), settings, "deploy", "labels");
  }

  static boolean isProgram(@Nullable Yaml service) {
    return Tree.get(service, ProgramReader.KEY) != null;
  }

  /** Adds a key to the settings, and returns false if the engine cannot take the key. */
  boolean read(String key, Value value, Map<String, @Nullable Object> settings) {
    String text = reading.interpolateQuietly(value.node());
    if (key.equals("pull_policy") && !text.isEmpty() && !text.matches(PULL_POLICIES)) {
      // This is a warning in strict mode too, because released programs run with such files.
      value.warn(
          "the pull policy '"
              + Value.shorten(text)
              + "' is unknown; write always, never, missing or build");
    } else if (TEXTS.contains(key)
        || (key.matches("ipc|pid") && text.matches("host|private|shareable|container:.+"))
        || (key.equals("ipc") && text.equals("none"))) {
      settings.put(key, value.text());
    } else if (SIZES.contains(key)) {
      settings.put(key, value.bytes());
    } else if (key.equals("cpu_shares")) {
      settings.put(key, value.count(Integer.MAX_VALUE));
    } else if (key.matches("cpu_quota|cpu_period")) {
      settings.put(key, value.integer());
    } else if (key.equals("post_start")) {
      List<Value> hooks = value.list();
      for (int i = 0; i < hooks.size(); i++) {
        hook(hooks.get(i), key + "." + i + ".", settings);
      }
    } else if (key.equals("tmpfs")) {
      for (String entry : value.textsOrOne()) {
        String[] parts = entry.split(":", 2);
        settings.put(key + "." + parts[0], parts.length > 1 ? parts[1] : "");
      }
    } else if (key.equals("entrypoint") && isEmpty(value)) {
      settings.put(key, "none");
    } else if (key.equals("security_opt")) {
      value
          .list()
          .forEach(
              each -> settings.put(key + "." + settings.size(), each.parse(this::securityOption)));
    } else if (key.equals(NETWORK_MODE) && !text.startsWith(SERVICE)) {
      settings.put(key, value.text());
    } else if (NAMESPACES.contains(key) && text.startsWith(SERVICE)) {
      String owner = text.substring(SERVICE.length());
      if (!services.containsKey(owner) || isProgram(services.get(owner))) {
        return false;
      }
      String stack = reading.options().stackName();
      settings.put(key, SERVICE + stack + "_" + ComposeProject.serviceName(owner));
    } else {
      return false;
    }
    return true;
  }

  /** Replaces the path of a seccomp profile by the profile, because the engine takes no path. */
  String securityOption(String option) {
    Matcher profile = SECCOMP_FILE.matcher(option);
    if (!profile.matches()) {
      return option;
    }
    Files files = reading.files();
    return "seccomp=" + files.text(files.resolve(profile.group(1), reading.variables())).strip();
  }

  private void hook(Value section, String prefix, Map<String, @Nullable Object> settings) {
    ComposeFields fields = ComposeFields.of(section, HOOK_KEYS);
    List<String> words = ContainerReader.words(fields, "command");
    if (words.isEmpty() || words.get(0).isBlank()) {
      section.drop(Code.MISSING, "", "the hook has no command; write one, or remove the hook");
    }
    for (int i = 0; i < words.size() && !words.get(0).isBlank(); i++) {
      settings.put(prefix + "command." + i, words.get(i));
    }
    List.of("user", "working_dir").forEach(key -> settings.put(prefix + key, fields.text(key)));
    variables(fields, "environment", prefix, settings);
  }

  /** Adds the variables under a key. A variable without a value is taken from the environment. */
  private void variables(
      ComposeFields fields, String key, String prefix, Map<String, @Nullable Object> settings) {
    for (Value.Pair variable : fields.has(key) ? fields.at(key).pairs() : List.<Value.Pair>of()) {
      settings.put(
          prefix + key + "." + variable.name(),
          variable.text() != null
              ? variable.text()
              : reading.variables(variable.at().mark()).get(variable.name()));
    }
  }

  private static boolean isEmpty(Value value) {
    return value.isScalar()
        ? Tree.text(value.node()).isEmpty()
        : value.node() instanceof Yaml.Sequence list && list.items().isEmpty();
  }

  void build(Value section, Map<String, @Nullable Object> settings) {
    ComposeFields fields = ComposeFields.optional(section, BUILD_KEYS);
    Value context =
        fields.has("context")
            ? fields.at("context")
            : new Value(reading, Tree.scalar(section.mark(), "."), section.path());
    settings.put(
        "build.context",
        context.parse(path ->
            path.matches(".*://.*|git@.*")
                ? path
                : reading.files().resolve(path, reading.variables())));
    BUILD_TEXTS.forEach(key -> settings.put("build." + key, fields.text(key)));
    for (String key : List.of("no_cache", "pull")) {
      settings.put("build." + key, fields.bool(key) ? true : null);
    }
    fields.textMap("labels").forEach((name, value) -> settings.put("build.labels." + name, value));
    variables(fields, "args", "build.", settings);
    fields.list("secrets").forEach(item -> buildSecret(item, settings));
    if (fields.has("dockerfile") && fields.has("dockerfile_inline")) {
      // This is a warning in strict mode too, because released programs run with such files.
      fields
          .at("dockerfile")
          .warn(
              "the key is ignored, because the build also has dockerfile_inline, and Compose refuses that; remove one of the two keys");
    }
  }

  /**
   * Adds the name of a build's secret. The content stays out of the labels, which are not secret.
   */
  private void buildSecret(Value item, Map<String, @Nullable Object> settings) {
    ComposeFields fields = item.isMapping() ? ComposeFields.of(item, GrantReader.LONG) : null;
    String source =
        fields == null ? item.text() : fields.required("source", "write the name of a secret");
    if (source == null) {
      return;
    }
    Yaml secret = secrets.get(source);
    if (secret == null
        || (Tree.get(secret, "file") == null && Tree.get(secret, "environment") == null)
        || ServiceSelection.lacksContent(secret, reading)) {
      item.drop(
          Code.UNKNOWN_REFERENCE,
          source,
          "the secret '"
              + Value.shorten(source)
              + "' has no content; define it under the top-level key secrets, with a file that exists or a variable that is set");
      return;
    }
    String target = fields == null ? null : fields.text("target");
    String name = reading.interpolateQuietly(secret, "name");
    settings.put(
        "build.secrets." + (target == null ? source : target),
        name.isEmpty() ? reading.options().stackName() + "_" + source : name);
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
    Yaml result = node;
    for (Map.Entry<String, @Nullable Object> setting : settings.entrySet()) {
      if (setting.getValue() != null) {
        String name = EngineLabels.PREFIX + setting.getKey();
        result = Tree.withLabel(result, name, setting.getValue().toString(), path);
      }
    }
    return result;
  }

  /** Parses the settings that {@link #read} and {@link #build} have collected. */
  static EngineOptions optionsOf(Map<String, @Nullable Object> settings) {
    Map<String, String> labels = new TreeMap<>();
    settings.forEach((key, value) -> {
      if (value != null) {
        labels.put(EngineLabels.PREFIX + key, value.toString());
      }
    });
    return EngineOptions.of(labels);
  }
}
