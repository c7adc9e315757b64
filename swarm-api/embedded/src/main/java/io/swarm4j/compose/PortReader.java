package io.swarm4j.compose;

import static io.swarm4j.compose.Vocabulary.Treatment.IGNORED;
import static io.swarm4j.compose.Vocabulary.Treatment.REFUSED;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.PortSpec.PublishMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code ports} key of a service, in both the short and the long syntax, and its {@code
 * expose} key.
 */
final class PortReader {
  static final Vocabulary LONG =
      Vocabulary.of("target published protocol mode name host_ip")
          .treat(
              REFUSED,
              IGNORED,
              "app_protocol",
              "app_protocol is not supported, because ports are balanced per connection; remove the"
                  + " key");
  private static final Map<String, Protocol> PROTOCOLS = Value.words(Protocol.class);
  private static final Map<String, PublishMode> MODES = Value.words(PublishMode.class);
  private static final int LAST = 65535;
  private static final String RANGE = "([0-9]{1,5})(?:-([0-9]{1,5}))?";
  private static final Pattern SHORT =
      Pattern.compile(
          "(?:(?:(?<ip>[0-9.]*|\\[[0-9a-fA-F:.]+\\]):)?(?<published>[0-9-]*):)?"
              + "(?<target>[0-9-]+)(?:/(?<protocol>[a-zA-Z]*))?");
  private static final Pattern PORTS = Pattern.compile(RANGE);
  private static final List<String> EVERYWHERE = List.of("0.0.0.0", "::");

  private PortReader() {}

  /** An inclusive range of ports. */
  private record Range(int first, int last) {
    int size() {
      return last - first + 1;
    }
  }

  static List<Placed<PortSpec>> published(ComposeFields service) {
    List<Placed<PortSpec>> ports = new ArrayList<>();
    for (Value item : service.list("ports")) {
      if (item.isMapping()) {
        PortSpec port = longForm(item);
        if (port != null) {
          ports.add(new Placed<>(port, item));
        }
      } else {
        List<PortSpec> several = item.parse(text -> shortForm(text, item.reading()));
        if (several != null) {
          item.reading().countGenerated(item, several.size() * Limits.PER_OBJECT);
          several.forEach(port -> ports.add(new Placed<>(port, item)));
        }
      }
    }
    return service.section().reading().isProject() ? merged(ports) : ports;
  }

  /**
   * Merges the ports that differ only in their bind address. A compose file needs one item for each
   * address to publish a port on several addresses, such as 127.0.0.1 and ::1.
   */
  private static List<Placed<PortSpec>> merged(List<Placed<PortSpec>> ports) {
    Map<Object, Placed<PortSpec>> merged = new LinkedHashMap<>();
    for (Placed<PortSpec> port : ports) {
      PortSpec spec = port.spec();
      Object key = spec.published() == 0 ? new Object() : withBind(spec, List.of());
      merged.merge(
          key,
          port,
          (first, _) -> {
            Set<String> addresses = new LinkedHashSet<>(first.spec().bind());
            addresses.addAll(spec.bind());
            boolean everywhere = first.spec().bind().isEmpty() || spec.bind().isEmpty();
            // A wildcard covers the other addresses, beside which it could not be opened.
            List<String> bind =
                Stream.of("::", "0.0.0.0")
                    .filter(addresses::contains)
                    .findFirst()
                    .map(List::of)
                    .orElse(everywhere ? List.of() : List.copyOf(addresses));
            return new Placed<>(withBind(spec, bind), first.at());
          });
    }
    return List.copyOf(merged.values());
  }

  private static PortSpec withBind(PortSpec port, List<String> bind) {
    return new PortSpec(
        port.name(), port.protocol(), port.target(), port.published(), port.publishMode(), bind);
  }

  /**
   * Returns the TCP ports that are listed under {@code expose}. Ports of other protocols are
   * ignored, because they need not be declared.
   */
  static List<Integer> exposed(ComposeFields service) {
    Set<Integer> ports = new LinkedHashSet<>();
    for (Value item : service.list("expose")) {
      List<PortSpec> several = item.parseOrDrop(text -> shortForm(text, item.reading()));
      if (several == null) {
        continue;
      }
      item.reading().countGenerated(item, several.size() * Limits.PER_OBJECT);
      for (PortSpec port : several) {
        if (port.protocol() == Protocol.TCP) {
          ports.add(port.target());
        }
      }
    }
    return List.copyOf(ports);
  }

  private static @Nullable PortSpec longForm(Value item) {
    ComposeFields fields = ComposeFields.of(item, LONG);
    fields.required("target", "write the port that the task listens on");
    Integer target = fields.map("target", value -> value.within(0, LAST));
    Integer published = fields.map("published", PortReader::single);
    Protocol protocol = fields.map("protocol", value -> value.oneOfIfAny(PROTOCOLS));
    PublishMode mode = fields.map("mode", value -> value.oneOfIfAny(MODES));
    String name = fields.text("name");
    List<String> bind =
        fields.has("host_ip") ? bind(fields.text("host_ip"), item.reading()) : List.of();
    if (fields.has("host_ip")) {
      fields.map("host_ip", NetworkReader::ip);
    }
    if (target == null) {
      return null;
    }

    return item.build(() ->
        new PortSpec(
            name == null ? "" : name,
            protocol == null ? Protocol.TCP : protocol,
            target,
            published == null ? 0 : published,
            mode == null ? PublishMode.INGRESS : mode,
            bind));
  }

  /**
   * Reads the {@code published} key of the long port syntax, which must be a single port and not a
   * range.
   */
  private static @Nullable Integer single(Value value) {
    String text =
        value.parse(given -> {
          if (given.indexOf('-') > 0 && PORTS.matcher(given).matches()) {
            throw new IllegalArgumentException(
                "is a range; leave the key out to get a free port, or write the range in short"
                    + " form, such as 3000-3010:3000");
          }
          return given;
        });
    return text == null ? null : value.within(0, LAST);
  }

  private static List<PortSpec> shortForm(String text, ReadContext reading) {
    Matcher match = SHORT.matcher(text);
    if (text.length() > Limits.QUOTED || !match.matches()) {
      throw new IllegalArgumentException(
          "is not a port; write [[address:]published:]target[/protocol], such as 8080:80 or"
              + " 53:53/udp");
    }
    String protocolName = match.group("protocol");
    Protocol protocol =
        protocolName == null || protocolName.isEmpty()
            ? Protocol.TCP
            : PROTOCOLS.get(lower(protocolName));
    if (protocol == null) {
      throw new IllegalArgumentException("has an unknown protocol; write tcp, udp or sctp");
    }
    Range target = range(match.group("target"));
    String publishedText = match.group("published");
    Range published =
        publishedText == null || publishedText.chars().allMatch(digit -> digit == '0')
            ? null
            : range(publishedText);
    if (published != null && target.size() != published.size() && target.size() != 1) {
      throw new IllegalArgumentException(
          "has ranges of different sizes: " + published.size() + " and " + target.size());
    }
    String ip = match.group("ip");
    List<String> bind = bind(ip == null ? null : ip.replaceAll("[\\[\\]]", ""), reading);
    bind.forEach(PortReader::checkAddress);
    int count = published == null ? target.size() : published.size();
    List<PortSpec> ports = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ports.add(
          new PortSpec(
              "",
              protocol,
              target.first() + (target.size() == 1 ? 0 : i),
              published == null ? 0 : published.first() + i,
              PublishMode.INGRESS,
              bind));
    }
    return ports;
  }

  private static Range range(String text) {
    Matcher match = PORTS.matcher(text);
    if (match.matches()) {
      int first = Integer.parseInt(match.group(1));
      int last = match.group(2) == null ? first : Integer.parseInt(match.group(2));
      if (first >= 1 && first <= last && last <= LAST) {
        return new Range(first, last);
      }
    }
    throw new IllegalArgumentException(
        "has a port or range outside 1 to " + LAST + ": " + Value.shorten(text));
  }

  /**
   * Returns the addresses of a port. An empty list means the swarm's default. A wildcard is kept
   * with Compose's meaning, because the default of {@code docker()} is 127.0.0.1. A socket for ::
   * also accepts IPv4.
   */
  private static List<String> bind(@Nullable String address, ReadContext reading) {
    return address == null
            || address.isEmpty()
            || (EVERYWHERE.contains(address) && !reading.isProject())
        ? List.of()
        : List.of(address);
  }

  private static void checkAddress(String address) {
    try {
      Ip.parse(address);
    } catch (InvalidSpecException refused) {
      throw new IllegalArgumentException("has no valid address: " + address, refused);
    }
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
