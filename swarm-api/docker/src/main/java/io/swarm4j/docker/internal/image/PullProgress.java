package io.swarm4j.docker.internal.image;

import com.github.dockerjava.api.model.PullResponseItem;
import com.github.dockerjava.api.model.ResponseItem.ProgressDetail;
import io.swarm4j.docker.internal.client.EngineStream;
import io.swarm4j.model.Reason;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives the engine's progress messages for one image pull. It reports the progress at most once
 * a second, and records any error.
 */
final class PullProgress extends EngineStream<PullResponseItem> {
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final double MEGABYTE = 1e6;
  private static final String DIGEST = "Digest: ";

  private final String image;
  private final Time time;
  private final PullWatch watch;
  private final Consumer<Reason> progress;
  private final Map<String, ProgressDetail> layers = new TreeMap<>();
  private Instant next = Instant.MIN;
  private volatile Instant lastMessageAt;
  private volatile String latest = "no layer has arrived yet";
  private volatile boolean hasLayers;
  private volatile boolean hasBegun;
  private volatile boolean hasSucceeded;
  private volatile @Nullable String digest;
  private volatile @Nullable String failure;

  PullProgress(String image, Time time, PullWatch watch, Consumer<Reason> progress) {
    this.watch = watch;
    this.lastMessageAt = time.now();
    this.image = image;
    this.time = time;
    this.progress = progress;
  }

  @Override
  public void onNext(PullResponseItem item) {
    lastMessageAt = time.now();
    if (item.isErrorIndicated()) {
      failure =
          item.getErrorDetail() == null ? item.getError() : item.getErrorDetail().getMessage();
      return;
    }
    hasBegun = true;
    String status = Objects.requireNonNullElse(item.getStatus(), "");
    if (status.startsWith(DIGEST)) {
      digest = status.substring(DIGEST.length());
    }
    hasSucceeded |= status.startsWith("Status: ");
    ProgressDetail detail = item.getProgressDetail();
    if (detail != null) {
      hasLayers = true;
    }
    if (item.getId() == null || detail == null || detail.getTotal() == null) {
      return;
    }
    watch.advanced();
    layers.put(item.getId(), detail);
    Instant now = time.now();
    if (!now.isBefore(next)) {
      next = now.plus(PERIOD);
      latest = text();
      progress.accept(new Reason.Image(image, "pulling: " + latest));
    }
  }

  private String text() {
    return String.format(
        Locale.ROOT,
        "%.1f of %.1f MB of %d layers",
        sum(true) / MEGABYTE,
        sum(false) / MEGABYTE,
        layers.size());
  }

  private long sum(boolean present) {
    return layers.values().stream()
        .map(layer -> present ? layer.getCurrent() : layer.getTotal())
        .mapToLong(bytes -> bytes == null ? 0 : bytes)
        .sum();
  }

  /** Describes how much of the image has arrived. */
  String latest() {
    return latest;
  }

  /** Returns the time of the engine's latest message about this pull. */
  Instant lastMessageAt() {
    return lastMessageAt;
  }

  /** Returns whether the registry has already listed the image's layers. */
  boolean hasLayers() {
    return hasLayers;
  }

  /** Returns whether the engine has sent any message other than an error. */
  boolean hasBegun() {
    return hasBegun;
  }

  /** Returns whether Docker's final message of a successful pull has arrived. Podman sends none. */
  boolean hasSucceeded() {
    return hasSucceeded;
  }

  /** Returns the digest of the manifest that was pulled, if the engine has reported it. */
  Optional<String> digest() {
    return Optional.ofNullable(digest);
  }

  /**
   * Returns the error that the engine reported for this pull, if any. Call this method after the
   * stream has ended.
   */
  Optional<String> failure() {
    return Optional.ofNullable(failure);
  }
}
