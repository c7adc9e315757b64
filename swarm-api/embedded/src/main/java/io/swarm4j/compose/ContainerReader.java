package io.swarm4j.compose;

import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.ContainerSpec.DnsConfig;
import io.swarm4j.model.ContainerSpec.Ulimit;
import io.swarm4j.model.ContainerSpecBuilder;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.HostAddress;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Privileges;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.internal.Template;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys of a service that describe its container, such as {@code image}, {@code command}
 * and {@code environment}.
 */
final class ContainerReader {
  static final Vocabulary ULIMIT = Vocabulary.of("soft hard");

  /**
   * A special address in {@code extra_hosts} that the runtime replaces with the address of the
   * node.
   */
  private static final String HOST_GATEWAY = "host-gateway";

  private final MountReader mounts;
  private final GrantReader grants;

  ContainerReader(Definitions definitions) {
    mounts = new MountReader(definitions);
    grants = new GrantReader(definitions);
  }

  @Nullable ContainerSpec read(ComposeFields service) {
    ReadContext reading = service.section().reading();
    List<Placed<Mount>> mounted = mounts.read(service);
    List<Placed<SecretReference>> secrets = grants.secrets(service);
    List<Placed<ConfigReference>> configs = grants.configs(service);
    List<Placed<Ulimit>> ulimits = ulimits(service);
    EnvironmentReader.Variables variables = EnvironmentReader.read(service);
    ContainerSpecBuilder builder =
        ContainerSpec.builder()
            .image(image(service))
            .command(words(service, "entrypoint"))
            .args(words(service, "command"))
            .env(reading.isProject() ? literal(variables.values(), reading) : variables.values())
            .hiddenEnv(List.copyOf(variables.hidden()))
            .labels(Definition.labels(service))
            .groups(service.texts("group_add"))
            .tty(service.bool("tty"))
            .openStdin(service.bool("stdin_open"))
            .readOnly(service.bool("read_only"))
            .mounts(Placed.specs(mounted))
            .secrets(Placed.specs(secrets))
            .configs(Placed.specs(configs))
            .exposedPorts(PortReader.exposed(service))
            .sysctls(service.textMap("sysctls"))
            .privileges(
                new Privileges(
                    service.bool("privileged"),
                    capabilities(service, "cap_add"),
                    capabilities(service, "cap_drop"),
                    service.texts("devices")))
            .ulimits(Placed.specs(ulimits));
    service.ifPresent("hostname", Value::textIfAny, builder::hostname);
    service.ifPresent("working_dir", Value::textIfAny, builder::workingDir);
    service.ifPresent("user", Value::textIfAny, builder::user);
    service.ifPresent("init", Value::bool, builder::init);
    service.ifPresent("stop_signal", Value::textIfAny, builder::stopSignal);
    service.ifPresent("stop_grace_period", Value::duration, builder::stopGracePeriod);
    service.ifPresent("oom_score_adj", value -> value.within(-1000, 1000), builder::oomScoreAdj);
    service.ifPresent("healthcheck", HealthReader::read, health -> health.addTo(builder));
    dns(service).ifPresent(builder::dns);
    Origins origins =
        Origins.at(service.section())
            .put("env", service, "environment")
            .putAll("mounts", Placed.places(mounted))
            .putAll("secrets", Placed.places(secrets))
            .putAll("configs", Placed.places(configs))
            .putAll("ulimits", Placed.places(ulimits));
    List<HostAddress> hosts = hosts(service);
    return origins.build(() -> builder.build().withHostAddresses(hosts));
  }

  /**
   * Escapes the braces in variables, because Compose has no templates. Outside of tests, a valid
   * template of the swarm is left as it is.
   */
  private static Map<String, String> literal(Map<String, String> variables, ReadContext reading) {
    Map<String, String> escaped = new LinkedHashMap<>(variables);
    escaped.replaceAll((name, value) ->
        !value.contains("{{")
                || (!reading.options().containers() && Template.of(value).faults(name).isEmpty())
            ? value
            : value.replace("{{", "{{\"{{\"}}"));
    return escaped;
  }

  private static List<String> capabilities(ComposeFields service, String key) {
    return service.texts(key).stream().map(name -> name.toUpperCase(Locale.ROOT)).toList();
  }

  /**
   * Returns the service's image. If the image is missing, records an error and returns a
   * placeholder, because a {@link ContainerSpec} cannot be built without an image.
   */
  private static String image(ComposeFields service) {
    boolean extending = Tree.get(service.section().node(), "extends") != null;
    String image =
        service.required(
            "image",
            extending
                ? ServiceKeys.NO_EXTENDS + ServiceKeys.OR_COMPOSE
                : "write a reference such as nginx:1.27"
                    + (Tree.get(service.section().node(), "build") == null
                        ? ""
                        : ServiceKeys.OR_COMPOSE + " to build the image"));
    return image == null ? "missing" : image;
  }

  static List<String> words(ComposeFields service, String key) {
    Value value = service.get(key);
    if (value == null) {
      return List.of();
    }
    if (!value.isScalar()) {
      return value.texts();
    }
    // Each word will be an object, so the spaces are counted before the text is split.
    value
        .reading()
        .countGenerated(
            value,
            value
                    .reading()
                    .interpolateQuietly(value.node())
                    .chars()
                    .filter(Character::isWhitespace)
                    .count()
                * Limits.PER_OBJECT);
    List<String> words = value.parse(Words::split);
    return words == null ? List.of() : words;
  }

  private static List<HostAddress> hosts(ComposeFields service) {
    List<HostAddress> hosts = new ArrayList<>();
    Value section = service.get("extra_hosts");
    if (section == null) {
      return hosts;
    }
    if (section.isMapping()) {
      section
          .mapping()
          .forEach((name, value) ->
              value.listOrOne().forEach(each -> host(hosts, name, each.text(), each)));
      return hosts;
    }
    for (Value item : section.list()) {
      String text = item.text();
      if (text == null) {
        continue;
      }
      int end = text.indexOf('=') > 0 ? text.indexOf('=') : text.indexOf(':');
      if (end <= 0) {
        item.rejectInProject(
            Code.INVALID,
            text,
            "'"
                + Value.shorten(text)
                + "' is not a host entry; write name=address or name:address");
      } else {
        host(hosts, text.substring(0, end), text.substring(end + 1), item);
      }
    }
    return hosts;
  }

  private static void host(
      List<HostAddress> hosts, String name, @Nullable String address, Value at) {
    if (address == null) {
      return;
    }
    String bare = address.strip().replaceFirst("^\\[(.*)]$", "$1");
    if (bare.equals(HOST_GATEWAY) || NetworkReader.isIp(bare)) {
      hosts.add(new HostAddress(name, bare));
    } else {
      at.rejectInProject(
          Code.INVALID,
          address,
          "'"
              + Value.shorten(address)
              + "' is not an address; write an IPv4 or IPv6 address, or host-gateway for the node");
    }
  }

  private static Optional<DnsConfig> dns(ComposeFields service) {
    List<String> servers = new ArrayList<>();
    Value section = service.get("dns");
    if (section != null) {
      for (Value item : section.listOrOne()) {
        String server = item.text();
        if (server != null && NetworkReader.isIp(server)) {
          servers.add(Ip.parse(server).toString());
        } else if (server != null) {
          item.rejectInProject(
              Code.INVALID,
              server,
              "'"
                  + Value.shorten(server)
                  + "' is invalid; write an IPv4 or IPv6 address such as 10.0.1.2 or fd00::2");
        }
      }
    }
    List<String> search = service.textsOrOne("dns_search");
    List<String> options = service.textsOrOne("dns_opt");
    return servers.isEmpty() && search.isEmpty() && options.isEmpty()
        ? Optional.empty()
        : Optional.of(new DnsConfig(servers, search, options));
  }

  private static List<Placed<Ulimit>> ulimits(ComposeFields service) {
    List<Placed<Ulimit>> ulimits = new ArrayList<>();
    service
        .mapping("ulimits")
        .forEach((name, value) -> {
          ComposeFields both = value.isMapping() ? ComposeFields.of(value, ULIMIT) : null;
          if (both != null) {
            both.required("soft", "write the soft limit");
            both.required("hard", "write the hard limit");
          }
          Long soft = both == null ? value.integer() : both.map("soft", Value::integer);
          Long hard = both == null ? soft : both.map("hard", Value::integer);
          if (soft != null && hard != null) {
            Ulimit ulimit = value.build(() -> new Ulimit(name, soft, hard));
            if (ulimit != null) {
              ulimits.add(new Placed<>(ulimit, value));
            }
          }
        });
    return ulimits;
  }
}
