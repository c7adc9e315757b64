package io.swarm4j.agent;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the list of a node's volumes current, and knows whether the leader has received it. For use
 * on the agent's loop only.
 */
final class VolumeInventory {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeInventory.class);
  private static final Duration REFRESH = Duration.ofMinutes(1);

  /** A volume plugin that hangs must not keep the node out of the swarm. */
  private static final Duration FIRST_LIST_LIMIT = Duration.ofSeconds(5);

  /** Keeps the message far below the limit of the transport. */
  private static final int MAX_VOLUMES = 10_000;

  private final Runtime runtime;
  private final Loop loop;
  private @Nullable List<Volumes.Held> latest;
  private @Nullable List<Volumes.Held> sent;
  private @Nullable List<Volumes.Held> confirmed;
  private MonotonicTime listedAt;
  private boolean listing;

  VolumeInventory(Runtime runtime, Loop loop) {
    this.runtime = runtime;
    this.loop = loop;
    this.listedAt = MonotonicTime.now(loop);
  }

  /**
   * Lists the volumes for the first time, and runs {@code next} once, when that is over or late.
   */
  void begin(Runnable next) {
    CompletableFuture<Boolean> listed = list();
    if (listed.isDone()) {
      next.run();
      return;
    }
    Timer limit = loop.schedule(FIRST_LIST_LIMIT, () -> listed.complete(false));
    var unused =
        listed.thenRunAsync(
            () -> {
              limit.cancel();
              next.run();
            },
            loop);
  }

  private CompletableFuture<Boolean> list() {
    listing = true;
    listedAt = MonotonicTime.now(loop);
    CompletableFuture<List<Volumes.Held>> volumes = runtime.heldVolumes().toCompletableFuture();
    return volumes.isDone()
        ? volumes.handle(this::listed)
        : volumes.handleAsync(this::listed, loop).copy();
  }

  private boolean listed(@Nullable List<Volumes.Held> volumes, @Nullable Throwable failure) {
    listing = false;
    if (volumes == null) {
      LOG.debug("The volumes of this node could not be listed.", failure);
      return false;
    }
    latest =
        volumes.stream()
            .distinct()
            .sorted(
                Comparator.comparing((Volumes.Held volume) -> volume.scope() == null)
                    .thenComparing(Volumes.Held::toString))
            .limit(MAX_VOLUMES)
            .toList();
    return true;
  }

  /** Returns the list for a registration, or null if there is none yet. */
  @Nullable List<Volumes.Held> forRegistration() {
    sent = latest;
    confirmed = latest;
    return latest;
  }

  /**
   * Returns the list for a heartbeat, or null if the leader has it already.
   *
   * @param outdated whether a volume was just deleted, so that the list is read again at once
   */
  @Nullable List<Volumes.Held> forHeartbeat(boolean outdated) {
    boolean due = listedAt.until(MonotonicTime.now(loop)).compareTo(REFRESH) >= 0;
    if (!listing && (outdated || due || latest == null)) {
      var unused = list();
    }
    sent = latest;
    return Objects.equals(latest, confirmed) ? null : latest;
  }

  /** Notes that the leader has answered a heartbeat. */
  void confirm() {
    confirmed = sent;
  }
}
