package platform;

import io.swarm4j.model.Usage;
import java.time.Duration;
import java.time.Instant;

/**
 * The resources that a tenant has used since sign-up.
 *
 * @param until the time of the last usage sample
 */
record Bill(Instant until, long cpuMillis, long connections, double gibSeconds) {

  static Bill empty(Instant now) {
    return new Bill(now, 0, 0, 0);
  }

  /**
   * Returns this bill updated with a new usage sample. The swarm reports CPU time and connections
   * as running totals, but memory only as a current value, so this method accumulates memory over
   * time.
   */
  Bill with(Usage usage, Instant now) {
    double seconds = Duration.between(until, now).toMillis() / 1000.0;
    double memory = gibSeconds + seconds * usage.memoryBytes() / (1L << 30);
    return new Bill(now, usage.cpu().toMillis(), usage.connections(), memory);
  }

  /**
   * Returns the price in cents: 4 per CPU hour, 0.5 per GiB hour and 20 per million connections.
   */
  double cents() {
    return cpuMillis * 4 / 3.6e6 + gibSeconds * 0.5 / 3600 + connections * 20 / 1e6;
  }
}
