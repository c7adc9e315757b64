package io.swarm4j.docker.internal.image;

import com.github.dockerjava.api.exception.DockerException;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.image.PulledImages.Spare;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the images that a node has pulled and that the swarm no longer needs.
 *
 * <p>An image that no spec has is removed after the maximum age, or when all scopes that used it
 * have been removed. While the disk is fuller than the limit, such images are removed early, and
 * then the images of older releases. The removal is never forced, and happens only after the leader
 * has just reported on the image.
 *
 * <p>An image is kept while any container uses it, including stopped containers and the containers
 * of other programs. Only on a full disk do the containers of this node's ended tasks go with their
 * image. An image is also kept while it has a name that did not come from one of this node's pulls.
 *
 * <p>{@link #collect} blocks, and must not be called by two threads at once.
 */
public final class ImageCollector {
  private static final Logger LOG = LoggerFactory.getLogger(ImageCollector.class);

  /**
   * The minimum time for which an image must be unneeded or unused before it is removed to free
   * disk space. This protects an image that a new task may just have requested.
   */
  private static final Duration MIN_AGE = Duration.ofMinutes(2);

  /**
   * The interval of the work that is expensive for the engine. That work drops the images that no
   * longer exist from {@link PulledImages}, and measures what occupies a full disk.
   */
  private static final Duration SURVEY = Duration.ofMinutes(10);

  /**
   * The thresholds at which unneeded images are removed.
   *
   * @param maxAge how long an unneeded image is kept
   * @param diskPercent the disk usage, in percent, above which unneeded images are removed early,
   *     or 100 to ignore the disk usage
   */
  public record Limits(Duration maxAge, int diskPercent) {}

  /** The disk that holds the engine's images. */
  public interface Disk {
    /** Returns the used space in percent, or 0 if it cannot be measured. */
    double usedPercent();

    /** Describes the disk and its content, given a test for the ids of the node's own images. */
    String describe(Predicate<String> isPulled);
  }

  /**
   * The containers of this node's tasks.
   *
   * @param owns checks whether a container id belongs to such a task
   * @param remove removes the container with an id
   */
  public record TaskContainers(Predicate<String> owns, Consumer<String> remove) {}

  private final ImageStore store;
  private final EngineImages images;
  private final PulledImages pulled;
  private final Limits limits;
  private final Disk disk;
  private final TaskContainers tasks;
  private Instant nextTidy = Instant.MIN;
  private Instant nextDescription = Instant.MIN;
  private volatile String trouble = "";

  public ImageCollector(
      EngineConnection engine,
      EngineImages images,
      PulledImages pulled,
      Limits limits,
      Disk disk,
      TaskContainers tasks) {
    this.store = new ImageStore(engine);
    this.images = images;
    this.pulled = pulled;
    this.limits = limits;
    this.disk = disk;
    this.tasks = tasks;
  }

  /**
   * Returns what occupies a disk that is fuller than the limit and on which no image can be
   * removed, or an empty string. This method does not block.
   */
  public String trouble() {
    return trouble;
  }

  public void collect(PulledImages.Report report, Instant now) throws InterruptedException {
    images.review();
    if (!now.isBefore(nextTidy) && !pulled.isEmpty()) {
      nextTidy = now.plus(SURVEY);
      images.exclusively(this::forgetAbsentImages);
    }
    boolean waitsForAge = false;
    List<ImageStore.Holder> holders = null;
    for (Spare image : pulled.judge(report, now)) {
      Instant since = Objects.requireNonNullElse(image.unneededSince(), image.lastUsed());
      Duration age = Duration.between(since, now);
      boolean isDue =
          image.abandoned()
              || (image.unneededSince() != null && age.compareTo(limits.maxAge()) >= 0);
      boolean makesRoom = age.compareTo(MIN_AGE) >= 0 && isFull();
      waitsForAge |= !isDue && age.compareTo(MIN_AGE) < 0;
      if (isDue || makesRoom) {
        holders = holders == null ? store.holders().orElse(null) : holders;
        if (holders == null) {
          return;
        }
        List<ImageStore.Holder> own =
            holders.stream().filter(holder -> holder.image().equals(image.id())).toList();
        if (own.isEmpty() || (makesRoom && own.stream().allMatch(this::isOfEndedTask))) {
          images.exclusively(() -> remove(image, own));
        }
      }
    }
    reportFullDisk(waitsForAge, now);
  }

  private boolean isFull() {
    return disk.usedPercent() > limits.diskPercent();
  }

  private boolean isOfEndedTask(ImageStore.Holder holder) {
    return holder.hasExited() && tasks.owns().test(holder.container());
  }

  private void forgetAbsentImages() {
    store
        .images()
        .map(all -> all.stream().map(ImageStore.Image::id).collect(Collectors.toSet()))
        .ifPresent((Set<String> present) -> pulled.forget(id -> !present.contains(id)));
  }

  private void reportFullDisk(boolean waitsForAge, Instant now) {
    if (!isFull()) {
      trouble = "";
      nextDescription = Instant.MIN;
    } else if (!waitsForAge && !now.isBefore(nextDescription)) {
      nextDescription = now.plus(SURVEY);
      trouble =
          "the node can remove no more images, but "
              + disk.describe(pulled::isRemovable)
              + "; free space there, or raise the image disk limit of "
              + limits.diskPercent()
              + "%";
      LOG.warn(trouble);
    }
  }

  /**
   * Removes an image and the given containers, unless the operator has named or touched the image.
   * The names are removed one by one, because the engine requires force to remove an image that has
   * several names.
   */
  private void remove(Spare image, List<ImageStore.Holder> ended) {
    try {
      Optional<ImageStore.Image> found = store.find(image.id()).map(ImageStore.Image::of);
      if (found.isPresent()) {
        Set<String> names = found.get().names();
        if (pulled.reviewStamp(found.get())
            || !pulled.isStillSpare(image)
            || !names.stream().allMatch(name -> isFromPull(name, image))) {
          return;
        }
        ended.forEach(holder -> tasks.remove().accept(holder.container()));
        names.forEach(store::delete);
        store.delete(image.id());
        LOG.info(
            "Image {} is removed, because {}.",
            image.references(),
            image.unneededSince() == null
                ? "the disk is full and only an older release has it"
                : "no service needs it");
      }
      pulled.forget(image.id()::equals);
    } catch (DockerException refused) {
      LOG.debug("The engine keeps image {}.", image.references(), refused);
    }
  }

  /**
   * Checks whether one of an image's names was created by a pull of this node. This includes any
   * digest in a repository from which the image was pulled, because pulling a tag also adds a
   * digest.
   */
  private static boolean isFromPull(String name, Spare image) {
    return image.references().contains(name)
        || (name.contains("@")
            && image.references().stream()
                .map(ImageStore::repository)
                .anyMatch(ImageStore.repository(name)::equals));
  }
}
