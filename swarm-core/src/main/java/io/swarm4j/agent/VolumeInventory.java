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
 * Periodically lists the volumes on a node, and tracks whether the leader has received the latest
 * list. This class is confined to the agent's loop.
 */
final class VolumeInventory {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeInventory.class);
  private static final Duration REFRESH = Duration.ofMinutes(1);

  /**
   * How long the agent waits for the first list of volumes before it registers without one. This
   * prevents a hanging volume plugin from keeping the node out of the swarm.
   */
  private static final Duration FIRST_LIST_LIMIT = Duration.ofSeconds(5);

  /**
   * The maximum number of volumes that are reported to the leader. This keeps the report far below
   * the transport's limit on the message size.
   */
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
   * Lists the node's volumes for the first time. Runs {@code next} exactly once, when the listing
   * has finished or {@link #FIRST_LIST_LIMIT} has passed.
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

  /**
   * Returns the volumes to report when the node registers with the leader, or null if they have not
   * been listed yet.
   */
  @Nullable List<Volumes.Held> forRegistration() {
    sent = latest;
    confirmed = latest;
    return latest;
  }

  /**
   * Returns the volumes to report in the next heartbeat, or null if the leader already has the
   * latest list. Also starts a new listing if one is due.
   *
   * @param outdated whether a volume was just deleted, in which case a new listing starts
   *     immediately
   */
  @Nullable List<Volumes.Held> forHeartbeat(boolean outdated) {
    boolean due = listedAt.until(MonotonicTime.now(loop)).compareTo(REFRESH) >= 0;
    if (!listing && (outdated || due || latest == null)) {
      var unused = list();
    }
    sent = latest;
    return Objects.equals(latest, confirmed) ? null : latest;
  }

  /**
   * Records that the leader has acknowledged a heartbeat, and has therefore received the list of
   * volumes that was sent last.
   */
  void confirm() {
    confirmed = sent;
  }
}
