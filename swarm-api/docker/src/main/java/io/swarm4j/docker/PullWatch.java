package io.swarm4j.docker;

import io.swarm4j.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Tells a slow pull from one whose registry hangs: an engine waits for a manifest or a layer for as
 * long as the connection stays open. Thread-safe.
 */
final class PullWatch {
  private static final int CHECKS_PER_LIMIT = 10;

  private final Time time;
  private final Duration forManifest;
  private final Duration forLayers;

  /** Of any pull, because an engine lets layers wait while it downloads others. */
  private volatile Instant lastBytes = Instant.MIN;

  /**
   * For the pulls of one engine.
   *
   * @param answerLimit how long the engine may take for one answer
   */
  PullWatch(Time time, Duration answerLimit) {
    this.time = time;
    this.forManifest = answerLimit.dividedBy(2);
    this.forLayers = answerLimit.multipliedBy(2);
  }

  /** Some pull has received or unpacked bytes. */
  void advanced() {
    lastBytes = time.now();
  }

  /**
   * Waits for the end of a pull; throws what went wrong.
   *
   * @return the limit that its registry's silence has exceeded; empty if the pull has ended
   */
  Optional<Duration> await(PullProgress pull) throws InterruptedException {
    while (!pull.await(forManifest.dividedBy(CHECKS_PER_LIMIT))) {
      Instant heard = pull.lastHeard();
      boolean layers = pull.hasLayers();
      Duration limit = layers ? forLayers : forManifest;
      Instant since = layers && lastBytes.isAfter(heard) ? lastBytes : heard;
      if (time.now().isAfter(since.plus(limit))) {
        return Optional.of(limit);
      }
    }
    return Optional.empty();
  }
}
