package platform;

import io.swarm4j.model.Usage;
import java.time.Duration;
import java.time.Instant;

/** What a tenant has used from sign-up until the last sample. */
record Bill(Instant until, long cpuMillis, long connections, double gibSeconds) {

  static Bill empty(Instant now) {
    return new Bill(now, 0, 0, 0);
  }

  /** The swarm sums CPU time and connections itself. Memory is a level, and is summed here. */
  Bill with(Usage usage, Instant now) {
    double seconds = Duration.between(until, now).toMillis() / 1000.0;
    double memory = gibSeconds + seconds * usage.memoryBytes() / (1L << 30);
    return new Bill(now, usage.cpu().toMillis(), usage.connections(), memory);
  }

  /** At 4 cents for a CPU hour, 0.5 for a GiB hour, and 20 for a million connections. */
  double cents() {
    return cpuMillis * 4 / 3.6e6 + gibSeconds * 0.5 / 3600 + connections * 20 / 1e6;
  }
}
