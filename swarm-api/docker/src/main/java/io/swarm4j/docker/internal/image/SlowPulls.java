package io.swarm4j.docker.internal.image;

import io.swarm4j.time.Time;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the progress of the pulls of tasks every five seconds. A quick pull logs nothing, and the
 * tasks that pull the same image share one line. This class is thread-safe.
 */
final class SlowPulls {
  private static final Logger LOG = LoggerFactory.getLogger(SlowPulls.class);
  private static final Duration PERIOD = Duration.ofSeconds(5);

  private final Time time;

  /** The time before which each recently logged image gets no further line. */
  private final Map<String, MonotonicTime> quietUntil = new HashMap<>();

  SlowPulls(Time time) {
    this.time = time;
  }

  /** Notes that a pull is still running, and logs its progress if a line is due. */
  synchronized void note(String image, MonotonicTime begun, String progress) {
    MonotonicTime now = MonotonicTime.now(time);
    quietUntil.values().removeIf(end -> !now.isBefore(end));
    if (!now.isBefore(begun.plus(PERIOD))
        && quietUntil.putIfAbsent(image, now.plus(PERIOD)) == null) {
      LOG.info("still pulling {} after {} s: {}", image, begun.until(now).toSeconds(), progress);
    }
  }
}
