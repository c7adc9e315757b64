package io.swarm4j.agent.internal;

import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.Volumes;
import io.swarm4j.model.Payload;
import io.swarm4j.store.internal.Encoded;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the volumes on a node periodically and on request, compares them with the records, and
 * tracks whether the leader has received the latest list. This class is confined to the agent's
 * loop.
 */
final class VolumeInventory {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeInventory.class);
  private static final Duration REFRESH = Duration.ofSeconds(15);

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
  private final Runnable heartbeat;
  private final RecordedVolumes records;
  private List<VolumeManifest.Probe> probes = List.of();
  private long listingMark;
  private boolean unlisted;

  private @Nullable List<Volumes.Held> latest;
  private @Nullable List<Volumes.Held> sent;
  private @Nullable List<Volumes.Held> confirmed;
  private MonotonicTime listedAt;
  private boolean listing;
  private @Nullable CompletableFuture<Boolean> nextListing;
  private @Nullable Set<Volumes.Held> held;
  private List<VolumeReport.Answer> answers = List.of();
  private @Nullable VolumeReport sentReport;
  private @Nullable VolumeReport confirmedReport;

  /**
   * Creates an inventory that runs {@code heartbeat} when the leader should get its list at once.
   */
  VolumeInventory(Runtime runtime, Loop loop, Runnable heartbeat) {
    this.heartbeat = heartbeat;
    this.runtime = runtime;
    this.loop = loop;
    this.records = RuntimeWithRecords.recordsOf(runtime);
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
    var _ =
        listed.thenRunAsync(
            () -> {
              limit.cancel();
              next.run();
            },
            loop);
  }

  RecordedVolumes records() {
    return records;
  }

  /**
   * Checks whether the latest listing has a volume. One that no listing can show counts as present.
   */
  boolean holds(Volumes.Held volume) {
    return unlisted
        || EngineVolumeNames.isFolder(volume.name())
        || (held != null && held.contains(volume));
  }

  /** Takes over the leader's manifest. */
  void receive(VolumeManifest manifest) {
    records.receive(manifest);
    probes = manifest.probes();
    List<Volumes.Held> removed = manifest.removed();
    boolean released = removed != null && !removed.isEmpty();
    if (released) {
      confirmed = null; // The leader does not know which of those volumes the node still has.
      sent = null;
    }
    if (released || !probes.isEmpty()) {
      report();
    } else if (removed == null && !manifest.entries().isEmpty()) {
      var _ = list();
    }
  }

  /**
   * Lists the volumes and sends the result at once, because a task or a user may be waiting for it.
   */
  void report() {
    var _ = list().thenRun(heartbeat);
  }

  /**
   * Lists the volumes, after the end of any listing that is in progress. The result completes on
   * the loop, with whether the runtime has answered.
   */
  CompletableFuture<Boolean> list() {
    if (listing) {
      nextListing = nextListing == null ? new CompletableFuture<>() : nextListing;
      return nextListing.copy();
    }
    listing = true;
    listedAt = MonotonicTime.now(loop);
    List<VolumeManifest.Probe> asked = probes;
    long mark = records.mark();
    BiFunction<@Nullable List<Volumes.Held>, @Nullable Throwable, Boolean> end =
        (volumes, failure) -> {
          if (volumes == null) {
            LOG.debug("The volumes of this node could not be listed.", failure);
          } else {
            listed(volumes, asked);
            listingMark = mark;
          }
          listNext();
          return volumes != null;
        };
    CompletableFuture<List<Volumes.Held>> volumes = runtime.heldVolumes().toCompletableFuture();
    return volumes.isDone() ? volumes.handle(end) : volumes.handleAsync(end, loop).copy();
  }

  private void listNext() {
    listing = false;
    CompletableFuture<Boolean> queued = nextListing;
    nextListing = null;
    if (queued != null) {
      var _ = list().thenAccept(queued::complete);
    }
  }

  private void listed(List<Volumes.Held> volumes, List<VolumeManifest.Probe> asked) {
    held = new HashSet<>(volumes);
    unlisted = RecordedVolumes.isUnlisted(volumes);
    answers =
        asked.stream().map(probe -> new VolumeReport.Answer(probe, holds(probe.volume()))).toList();
    latest =
        volumes.stream()
            .filter(volume -> !EngineVolumeNames.isStaged(volume.name()))
            .distinct()
            .sorted(
                Comparator.comparing((Volumes.Held volume) -> volume.scope() == null)
                    .thenComparing(
                        Volumes.Held::scope, Comparator.nullsLast(Comparator.naturalOrder()))
                    .thenComparing(Volumes.Held::name))
            .limit(MAX_VOLUMES)
            .toList();
  }

  /** Returns the encoded {@link VolumeReport} for a heartbeat, or null if the leader has it. */
  @Nullable Payload reportForHeartbeat() {
    VolumeReport report =
        new VolumeReport(
            null,
            held == null || unlisted ? List.of() : records.sightings(held, listingMark),
            answers);
    sentReport = report;
    return report.equals(confirmedReport) ? null : Encoded.of(VolumeReport.class, report);
  }

  /**
   * Returns the volumes to report when the node registers with the leader, or null if they have not
   * been listed yet.
   */
  @Nullable List<Volumes.Held> forRegistration() {
    sentReport = new VolumeReport(null, List.of(), List.of());
    confirmedReport = sentReport;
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
      var _ = list();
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
    confirmedReport = sentReport;
  }
}
