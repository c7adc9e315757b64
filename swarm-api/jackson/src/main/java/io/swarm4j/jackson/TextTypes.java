package io.swarm4j.jackson;

import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ConfigId;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.SecretId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UsageAccountId;
import io.swarm4j.model.VolumeId;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Converts the types that are represented as JSON strings: ids, addresses, payloads, durations and
 * instants.
 */
final class TextTypes {
  private static final Map<Class<?>, Function<String, Object>> PARSERS =
      Map.ofEntries(
          Map.entry(ClusterId.class, ClusterId::parse),
          Map.entry(ConfigId.class, ConfigId::parse),
          Map.entry(NetworkId.class, NetworkId::parse),
          Map.entry(RecordId.class, RecordId::parse),
          Map.entry(UsageAccountId.class, UsageAccountId::parse),
          Map.entry(NodeId.class, NodeId::parse),
          Map.entry(ScopeId.class, ScopeId::parse),
          Map.entry(VolumeId.class, VolumeId::parse),
          Map.entry(SecretId.class, SecretId::parse),
          Map.entry(ServiceId.class, ServiceId::parse),
          Map.entry(TaskId.class, TaskId::parse),
          Map.entry(Ip.class, Ip::parse),
          Map.entry(Subnet.class, Subnet::parse),
          Map.entry(Payload.class, text -> new Payload(Base64.getDecoder().decode(text))),
          Map.entry(Duration.class, Duration::parse),
          Map.entry(Instant.class, Instant::parse),
          Map.entry(InetSocketAddress.class, TextTypes::address));

  private TextTypes() {}

  static boolean has(Class<?> type) {
    return PARSERS.containsKey(type);
  }

  static String write(Object value) {
    if (value instanceof Payload payload) {
      return Base64.getEncoder().encodeToString(payload.bytes());
    }
    if (value instanceof InetSocketAddress address) {
      return address.getHostString() + ":" + address.getPort();
    }
    return value.toString();
  }

  /**
   * Parses {@code text} as a value of the given type. If the text is malformed, the exception of
   * that type's parser is propagated.
   */
  static Object read(Class<?> type, String text) {
    return Objects.requireNonNull(PARSERS.get(type)).apply(text);
  }

  private static Object address(String text) {
    int colon = text.lastIndexOf(':');
    String host = text.substring(0, colon);
    return new InetSocketAddress(host, Integer.parseInt(text.substring(colon + 1)));
  }
}
