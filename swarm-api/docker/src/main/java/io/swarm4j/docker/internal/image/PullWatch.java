package io.swarm4j.docker.internal.image;

import io.swarm4j.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Detects image pulls whose registry hangs, without failing pulls that are merely slow. This is
 * needed because the engine waits for a manifest or layer for as long as the connection stays open.
 * This class is thread-safe.
 */
final class PullWatch {
  private static final int CHECKS_PER_LIMIT = 10;
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);

  private final Time time;
  private final Duration forManifest;
  private final Duration forLayers;

  /**
   * The time at which any pull last made progress. It is shared by all pulls, because the engine
   * queues some layers while it downloads others.
   */
  private volatile Instant lastBytes = Instant.MIN;

  /**
   * Creates a watch that detects stalled image pulls on one engine.
   *
   * @param answerLimit the engine's response timeout. A pull may make no progress for half of this
   *     time until the registry has listed the image's layers. Once the layers are listed, it may
   *     make no progress for twice this time
   */
  PullWatch(Time time, Duration answerLimit) {
    this.time = time;
    this.forManifest = answerLimit.dividedBy(2);
    this.forLayers = answerLimit.multipliedBy(2);
  }

  /** Records that a pull has downloaded or extracted more bytes. */
  void advanced() {
    lastBytes = time.now();
  }

  /**
   * Blocks until a pull ends or its registry has been silent for too long. If the pull's stream
   * fails, its error is thrown.
   *
   * @param meanwhile is called at least twice a second while the pull runs
   * @return the time limit that was exceeded, or an empty result if the pull has ended
   */
  Optional<Duration> await(PullProgress pull, Runnable meanwhile) throws InterruptedException {
    Duration pause =
        Collections.min(List.of(LONGEST_PAUSE, forManifest.dividedBy(CHECKS_PER_LIMIT)));
    while (!pull.await(pause)) {
      meanwhile.run();
      Instant heard = pull.lastMessageAt();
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
