package io.swarm4j.server.internal;

import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.model.internal.HostNames;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.SwarmNodeBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Picocli converters that validate option values, so that an invalid value is rejected before the
 * node starts.
 */
final class Readers {
  private Readers() {}

  /** Parses a node role, ignoring case. */
  static final class Role implements ITypeConverter<NodeRole> {
    @Override
    public NodeRole convert(String text) {
      try {
        return NodeRole.valueOf(text.toUpperCase(Locale.ROOT));
      } catch (IllegalArgumentException unknown) {
        throw new TypeConversionException("'" + text + "' is neither manager nor worker");
      }
    }
  }

  /** Validates a value that is either {@code on} or {@code off}. */
  static final class Switch implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      if (!text.equals("on") && !text.equals("off")) {
        throw new TypeConversionException("'" + text + "' is neither on nor off");
      }
      return text;
    }
  }

  /** Validates a listen or advertise address. */
  static final class Address implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      return checked(text, () -> SwarmNode.builder(Path.of("")).listen(text));
    }
  }

  /** Parses the addresses of all members, separated by commas or white space. */
  static final class Members implements ITypeConverter<Consumer<SwarmNodeBuilder>> {
    @Override
    public Consumer<SwarmNodeBuilder> convert(String text) {
      return tried(text, builder -> builder.members(List.of(text.strip().split("[,\\s]+"))));
    }
  }

  /** Parses {@code COUNT@NAME[:PORT]}, which gives the number of members and their DNS name. */
  static final class NamedMembers implements ITypeConverter<Consumer<SwarmNodeBuilder>> {
    @Override
    public Consumer<SwarmNodeBuilder> convert(String text) {
      Matcher parts = Pattern.compile("([0-9]{1,3})@(.+)").matcher(text);
      if (!parts.matches()) {
        throw new TypeConversionException(
            "'" + text + "' is not COUNT@NAME[:PORT], such as 3@managers.example.com");
      }
      return tried(
          text, builder -> builder.members(parts.group(2), Integer.parseInt(parts.group(1))));
    }
  }

  static final class Cluster implements ITypeConverter<Consumer<SwarmNodeBuilder>> {
    @Override
    public Consumer<SwarmNodeBuilder> convert(String text) {
      return tried(text, builder -> builder.clusterId(text));
    }
  }

  private static Consumer<SwarmNodeBuilder> tried(String text, Consumer<SwarmNodeBuilder> setting) {
    checked(text, () -> setting.accept(SwarmNode.builder(Path.of(""))));
    return setting;
  }

  /** Validates an address or interface name that must not have a port. */
  static final class Host implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      if (text.matches("[^:]*:\\d+|\\[.*]:\\d+")) {
        throw new TypeConversionException(
            "'" + text + "' has a port; specify the address without a port");
      }
      return new Address().convert(text);
    }
  }

  /** Validates the name of a node. */
  static final class Name implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      return checked(text, () -> HostNames.require(text));
    }
  }

  /** Validates the address of a Docker Engine. */
  static final class Engine implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      return checked(text, () -> EngineAddress.of(text));
    }
  }

  /** Parses the time for which the managers wait for a restarting node. */
  static final class RestartWait implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      Duration time =
          text.matches("[0-9]{1,6}[smh]") ? new ImageAge().convert(text) : Duration.ZERO;
      if (time.isZero() || time.compareTo(RestartNotice.MAX_WAIT) > 0) {
        throw new TypeConversionException(
            "expected a time from 1s to 1h, such as 90s or 5m, not '" + text + "'");
      }
      return time;
    }
  }

  /** Parses a duration in whole seconds. */
  static final class Seconds implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      if (!text.matches("[0-9]{1,9}")) {
        throw new TypeConversionException(
            "'" + text + "' is not a whole number of seconds, such as 60");
      }
      return Duration.ofSeconds(Long.parseLong(text));
    }
  }

  private static String checked(String text, Runnable reading) {
    try {
      reading.run();
      return text;
    } catch (SwarmException | IllegalArgumentException wrong) {
      throw new TypeConversionException(wrong.getMessage());
    }
  }

  /** Parses a failover time with a unit, such as {@code 5s} or {@code 2500ms}. */
  static final class Failover implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      Duration time = FailoverTiming.parse(text);
      if (time == null || !FailoverTiming.isPossible(time)) {
        throw new TypeConversionException(
            "expected a time from 2s to 10m, such as 5s or 2500ms, not '" + text + "'");
      }
      return time;
    }
  }

  /** Parses an election timeout in milliseconds. */
  static final class ElectionTimeout implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      int millis = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
      if (millis < 100 || millis > 60_000) {
        throw new TypeConversionException(
            "expected milliseconds from 100 to 60000, such as 1000, not '" + text + "'");
      }
      return Duration.ofMillis(millis);
    }
  }

  static final class Pull implements ITypeConverter<PullPolicy> {
    @Override
    public PullPolicy convert(String text) {
      for (PullPolicy policy : PullPolicy.values()) {
        if (policy.name().equalsIgnoreCase(text)) {
          return policy;
        }
      }
      throw new TypeConversionException("'" + text + "' is not one of always, missing, never");
    }
  }

  /**
   * Parses the option that sets how long unneeded images are kept. The value is a duration such as
   * {@code 24h}, or {@code off}.
   */
  static final class ImageAge implements ITypeConverter<Duration> {
    static final Duration OFF = Duration.ofSeconds(Long.MAX_VALUE);

    @Override
    public Duration convert(String text) {
      Matcher parts = Pattern.compile("([0-9]{1,6})([smhd])").matcher(text);
      if (text.equals("off")) {
        return OFF;
      } else if (!parts.matches()) {
        throw new TypeConversionException(
            "expected a time such as 30m, 24h or 7d, or off, not '" + text + "'");
      }
      long count = Long.parseLong(parts.group(1));
      return switch (parts.group(2)) {
        case "s" -> Duration.ofSeconds(count);
        case "m" -> Duration.ofMinutes(count);
        case "h" -> Duration.ofHours(count);
        default -> Duration.ofDays(count);
      };
    }
  }

  /** Parses a percentage from 1 to 100, with an optional trailing {@code %}. */
  static final class Percent implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      if (!text.matches("([1-9][0-9]?|100)%?")) {
        throw new TypeConversionException(
            "expected a percentage from 1 to 100, such as 85, not '" + text + "'");
      }
      return Integer.valueOf(text.replace("%", ""));
    }
  }
}
