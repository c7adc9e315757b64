package io.swarm4j.compose;

import static io.swarm4j.compose.Vocabulary.Treatment.READ;
import static io.swarm4j.compose.Vocabulary.Treatment.REFUSED;

import io.swarm4j.compose.Project.Need;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Subnet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads one network of the top-level {@code networks} section. */
final class NetworkReader {
  private static final String ENCRYPTED = "encrypted";
  private static final int MAX_SUBNETS = 64;
  static final Vocabulary IPAM_CONFIG = Vocabulary.of("subnet gateway ip_range aux_addresses");
  static final Vocabulary IPAM =
      Vocabulary.of("driver config")
          .treat(
              REFUSED,
              READ,
              "options",
              "options of IPAM drivers are not supported; remove the key");
  static final Vocabulary KEYS =
      Vocabulary.of("driver driver_opts attachable internal enable_ipv6 labels ipam external name")
          .treat(
              REFUSED,
              READ,
              "enable_ipv4",
              "enable_ipv4 is not supported in a swarm; remove the key")
          .section("ipam", IPAM);

  private NetworkReader() {}

  static Definition<NetworkSpec> read(Value value, String key) {
    ComposeFields fields = ComposeFields.optional(value, KEYS);
    Definition.Naming naming = Definition.naming(fields, key, "network");
    NetworkSpec spec = naming.external() ? null : spec(fields, naming.name());
    return new Definition<>(naming.name(), naming.external(), value.mark(), spec);
  }

  private static @Nullable NetworkSpec spec(ComposeFields fields, String name) {
    Map<String, String> options = new LinkedHashMap<>(fields.textMap("driver_opts"));
    String encrypted = options.remove(ENCRYPTED);
    ComposeFields ipam = fields.child("ipam", IPAM);
    ipam.ifPresent("driver", driver -> driver.oneOf(Map.of("default", true)), _ -> {});
    List<Placed<NetworkSpec.IpPool>> pools = pools(ipam);
    NetworkSpecBuilder builder =
        NetworkSpecBuilder.builder()
            .name(name)
            .labels(Definition.labels(fields))
            .options(options)
            .attachable(fields.bool("attachable"))
            .internal(fields.bool("internal"))
            .ipv6(fields.bool("enable_ipv6"))
            .encrypted(encrypted != null && !encrypted.equals("false"))
            .pools(Placed.specs(pools));
    fields.ifPresent("driver", Value::text, builder::driver);
    if (fields.section().reading().isProject()) {
      addEngine(fields, ipam, builder);
    }
    Value named = fields.has("name") ? fields.at("name") : fields.section();
    Origins origins =
        Origins.at(fields.section()).put("name", named).putAll("pools", Placed.places(pools));
    return origins.build(builder::build);
  }

  /** Adds the settings with which Compose would create a bridge network on the engine. */
  private static void addEngine(
      ComposeFields fields, ComposeFields ipam, NetworkSpecBuilder builder) {
    String driver = Objects.requireNonNullElse(fields.text("driver"), "bridge");
    if (fields.has("enable_ipv4") && !fields.bool("enable_ipv4")) {
      fields
          .at("enable_ipv4")
          .needs(
              Need.UNSUPPORTED,
              "enable_ipv4 cannot be false, because tasks need IPv4; remove the key");
    }
    boolean isBridge = driver.equals("bridge");
    var engine =
        new NetworkSpec.OnEngine(
            null,
            isBridge ? builder.options() : Map.of(),
            builder.ipv6(),
            builder.pools(),
            ipam.textMap("options"));
    if (!engine.options().isEmpty()) {
      fields
          .at("driver_opts")
          .needs(Need.ONE_ENGINE, "driver_opts of a bridge need a single engine; remove the key");
    }
    if (!engine.ipamOptions().isEmpty()) {
      ipam.at("options").needs(Need.ONE_ENGINE, IPAM.rule("options").remedy());
    }
    if (isBridge && fields.has("driver")) {
      builder.driver("overlay").options(Map.of());
    } else if (!isBridge && !driver.equals("overlay")) {
      fields
          .at("driver")
          .needs(
              Need.DATA_PLANE,
              "driver "
                  + Value.shorten(driver)
                  + " is not supported on one engine; create the network with docker network create, and declare it as external");
    }
    builder.engine(engine.equals(NetworkSpec.OnEngine.DEFAULT) ? null : engine);
  }

  private static List<Placed<NetworkSpec.IpPool>> pools(ComposeFields ipam) {
    List<Placed<NetworkSpec.IpPool>> pools = new ArrayList<>();
    List<Value> items = ipam.list("config");
    if (items.size() > MAX_SUBNETS) {
      ipam.at("config")
          .fault(
              Code.INVALID,
              "",
              "the network has more than " + MAX_SUBNETS + " subnets; remove some of them");
      return pools;
    }
    for (Value item : items) {
      ComposeFields config = ComposeFields.of(item, IPAM_CONFIG);
      if (config.required("subnet", "write one such as 10.1.0.0/24") == null) {
        continue;
      }
      Subnet subnet = config.map("subnet", value -> value.build(Subnet::parse));
      Subnet range = config.map("ip_range", value -> value.build(Subnet::parse));
      Ip gateway = config.map("gateway", NetworkReader::ip);
      Map<String, Ip> reserved = new LinkedHashMap<>();
      config
          .mapping("aux_addresses")
          .forEach((name, address) -> {
            Ip ip = ip(address);
            if (ip != null) {
              reserved.put(name, ip);
            }
          });
      if (subnet != null) {
        Origins origins =
            Origins.at(item)
                .put("range", config, "ip_range")
                .put("reserved", config, "aux_addresses");
        NetworkSpec.IpPool pool =
            origins.build(() -> new NetworkSpec.IpPool(subnet, range, gateway, reserved));
        if (pool != null) {
          pools.add(new Placed<>(pool, item));
        }
      }
    }
    return pools;
  }

  static boolean isIp(String text) {
    try {
      Ip.parse(text);
      return true;
    } catch (InvalidSpecException none) {
      return false;
    }
  }

  /** Reads an IP address. If the value is not an address, records an error and returns null. */
  static @Nullable Ip ip(Value value) {
    return value.build(Ip::parse);
  }
}
