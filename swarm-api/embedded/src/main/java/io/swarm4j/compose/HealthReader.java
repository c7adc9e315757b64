package io.swarm4j.compose;

import io.swarm4j.model.ContainerSpecBuilder;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheckBuilder;
import io.swarm4j.model.HealthTimes;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads the {@code healthcheck} section of a service. */
final class HealthReader {
  static final Vocabulary KEYS =
      Vocabulary.of("test interval timeout retries start_period start_interval disable");

  private HealthReader() {}

  /**
   * The result of reading {@code healthcheck}: either the service's own check, or timing settings
   * that override those of the image's check.
   */
  record Health(@Nullable HealthCheck check, @Nullable HealthTimes times) {
    void addTo(ContainerSpecBuilder container) {
      if (check != null) {
        container.health(check);
      }
      if (times != null) {
        container.healthTimes(times);
      }
    }
  }

  static @Nullable Health read(Value section) {
    ComposeFields fields = ComposeFields.of(section, KEYS);
    if (section.isMapping() && !hasTest(fields) && !fields.bool("disable")) {
      HealthTimes times = times(fields);
      return times == null || times.isEmpty() ? null : new Health(null, times);
    }
    HealthCheck check = check(fields);
    return check == null ? null : new Health(check, null);
  }

  /**
   * Returns whether the section defines a {@code test}. An empty list counts as absent, so the
   * image's check is used.
   */
  private static boolean hasTest(ComposeFields fields) {
    return fields.has("test")
        && !(fields.at("test").node() instanceof Yaml.Sequence list && list.items().isEmpty());
  }

  private static @Nullable HealthTimes times(ComposeFields fields) {
    Integer retries = fields.map("retries", Value::count);
    return fields
        .section()
        .build(() ->
            new HealthTimes(
                time(fields, "interval"),
                time(fields, "timeout"),
                retries == null ? 0 : retries,
                time(fields, "start_period"),
                time(fields, "start_interval")));
  }

  /**
   * Reads a duration. Returns null if the key is absent or its value is 0, both of which select the
   * default.
   */
  private static @Nullable Duration time(ComposeFields fields, String key) {
    Duration time = fields.duration(key);
    return time == null || time.isZero() ? null : time;
  }

  private static @Nullable HealthCheck check(ComposeFields fields) {
    HealthCheck.Probe probe = fields.map("test", HealthReader::probe);
    HealthTimes times = times(fields);
    if (fields.bool("disable")) {
      if (fields.has("test")) {
        fields
            .at("disable")
            .fault(Code.CONTRADICTION, "true", "test and disable exclude each other; remove one");
      }
      return HealthCheck.DISABLED;
    }
    if (probe == null || probe instanceof HealthCheck.Probe.Disabled) {
      return probe == null ? null : HealthCheck.DISABLED;
    }
    HealthCheck check = HealthCheckBuilder.builder().probe(probe).build();
    return times == null ? check : times.applyTo(check);
  }

  private static HealthCheck.@Nullable Probe probe(Value test) {
    if (test.isScalar()) {
      String line = test.text();
      return line == null ? null : shell(test, line);
    }
    List<String> words = test.texts();
    if (words.isEmpty()) {
      return null; // All items were invalid, and their errors have been recorded.
    }
    List<String> rest = words.subList(1, words.size());
    return switch (words.getFirst().toUpperCase(Locale.ROOT)) {
      case "NONE" -> new HealthCheck.Probe.Disabled();
      case "CMD" -> test.build(() -> new HealthCheck.Probe.Exec(rest));
      case "CMD-SHELL" -> {
        if (rest.size() == 1) {
          yield shell(test, rest.getFirst());
        }
        test.drop(
            Code.INVALID, "", "CMD-SHELL takes one command line; write it as a single string");
        yield shell(test, String.join(" ", rest));
      }
      default -> {
        test.fault(
            Code.INVALID,
            words.getFirst(),
            "a list must begin with NONE, CMD or CMD-SHELL, not '"
                + Value.shorten(words.getFirst())
                + "'");
        yield null;
      }
    };
  }

  private static HealthCheck.@Nullable Probe shell(Value test, String line) {
    return test.build(() -> new HealthCheck.Probe.Shell(line));
  }
}
