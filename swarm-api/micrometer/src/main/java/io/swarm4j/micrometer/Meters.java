package io.swarm4j.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Registers meters in a registry and remembers them, so that {@link #close} can remove all of them.
 * This class is not thread-safe.
 */
final class Meters implements AutoCloseable {
  private static final Duration[] BUCKETS = {
    Duration.ofMillis(100),
    Duration.ofMillis(500),
    Duration.ofSeconds(1),
    Duration.ofSeconds(5),
    Duration.ofSeconds(15),
    Duration.ofMinutes(1),
    Duration.ofMinutes(5)
  };

  private final MeterRegistry registry;
  private final Set<Meter> all = new LinkedHashSet<>();

  Meters(MeterRegistry registry) {
    this.registry = registry;
  }

  private <M extends Meter> M keep(M meter) {
    all.add(meter);
    return meter;
  }

  Gauge gauge(String name, Tags tags, String description, Supplier<Number> value) {
    return keep(Gauge.builder(name, value).tags(tags).description(description).register(registry));
  }

  /** Registers a gauge whose unit is seconds. */
  Gauge seconds(String name, Tags tags, String description, Supplier<Number> value) {
    return keep(
        Gauge.builder(name, value)
            .tags(tags)
            .description(description)
            .baseUnit("seconds")
            .register(registry));
  }

  /** Registers an untagged gauge whose unit is bytes. */
  void bytes(String name, String description, Supplier<Number> value) {
    bytes(name, Tags.empty(), description, value);
  }

  Gauge bytes(String name, Tags tags, String description, Supplier<Number> value) {
    return keep(
        Gauge.builder(name, value)
            .tags(tags)
            .baseUnit("bytes")
            .description(description)
            .register(registry));
  }

  Counter counter(String name, Tags tags, String description) {
    return keep(Counter.builder(name).tags(tags).description(description).register(registry));
  }

  <T> FunctionCounter count(
      String name,
      Tags tags,
      @Nullable String unit,
      String description,
      T source,
      ToDoubleFunction<T> value) {
    return keep(
        FunctionCounter.builder(name, source, value)
            .tags(tags)
            .baseUnit(unit)
            .description(description)
            .register(registry));
  }

  Timer timer(String name, String description) {
    return keep(
        Timer.builder(name)
            .description(description)
            .serviceLevelObjectives(BUCKETS)
            .register(registry));
  }

  /** Registers a timer without a histogram. */
  Timer timer(String name, Tags tags, String description) {
    return keep(Timer.builder(name).tags(tags).description(description).register(registry));
  }

  <T> void time(
      String name,
      String description,
      T source,
      ToLongFunction<T> count,
      ToDoubleFunction<T> nanos) {
    keep(
        FunctionTimer.builder(name, source, count, nanos, TimeUnit.NANOSECONDS)
            .description(description)
            .register(registry));
  }

  /** Removes the given meters from the registry, and keeps all other meters. */
  void remove(List<? extends Meter> gone) {
    gone.forEach(registry::remove);
    gone.forEach(all::remove);
  }

  @Override
  public void close() {
    all.forEach(registry::remove);
    all.clear();
  }
}
