package io.swarm4j.docker;

import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import io.swarm4j.agent.ImageUse;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the images that a node has pulled and that the swarm no longer needs.
 *
 * <p>An unneeded image is removed when it has been unneeded for the maximum age, when the usage of
 * the engine's disk exceeds the limit, or when all scopes that used it have been removed. The
 * removal is never forced, and happens only after the leader has just reported the image as
 * unneeded.
 *
 * <p>An image is kept while any container uses it, including stopped containers and the containers
 * of other programs. It is also kept while it has a name that did not come from one of this node's
 * pulls.
 *
 * <p>The methods block. The caller must ensure that no task looks up or pulls its image at the same
 * time.
 */
final class ImageCollector {
  private static final Logger LOG = LoggerFactory.getLogger(ImageCollector.class);

  /**
   * The minimum time for which an image must be unneeded before it is removed to free disk space.
   * This protects an image that a new task may just have requested.
   */
  private static final Duration MIN_AGE = Duration.ofMinutes(2);

  /**
   * The interval at which images that no longer exist on the engine are dropped from {@link
   * PulledImages}.
   */
  private static final Duration TIDY = Duration.ofMinutes(10);

  /**
   * The thresholds at which unneeded images are removed.
   *
   * @param maxAge how long an unneeded image is kept
   * @param diskPercent the disk usage, in percent, above which unneeded images are removed early,
   *     or 100 to ignore the disk usage
   */
  record Limits(Duration maxAge, int diskPercent) {}

  private final EngineConnection engine;
  private final PulledImages pulled;
  private final Limits limits;
  private final DoubleSupplier diskPercent;
  private Instant nextTidy = Instant.MIN;

  ImageCollector(
      EngineConnection engine, PulledImages pulled, Limits limits, DoubleSupplier diskPercent) {
    this.engine = engine;
    this.pulled = pulled;
    this.limits = limits;
    this.diskPercent = diskPercent;
  }

  /**
   * Returns the used space of the file system that contains a folder, in percent, or 0 if this
   * process cannot access the folder.
   */
  static double usedPercent(String folder) {
    try {
      FileStore store = Files.getFileStore(Path.of(folder));
      long total = store.getTotalSpace();
      return folder.isEmpty() || total == 0 ? 0 : 100.0 * (total - store.getUsableSpace()) / total;
    } catch (IOException | InvalidPathException elsewhere) {
      return 0;
    }
  }

  void collect(Set<ImageUse> unneeded, Set<ImageUse> abandoned, Instant now) {
    if (!now.isBefore(nextTidy)) {
      nextTidy = now.plus(TIDY);
      EngineImages.ids(engine, "/images/json?all=1", "Id")
          .ifPresent(present -> pulled.forget(id -> !present.contains(id)));
    }
    Set<String> inUse = null;
    for (PulledImages.Unneeded image : pulled.judge(unneeded, abandoned, now)) {
      Duration age = Duration.between(image.since(), now);
      if (image.abandoned()
          || age.compareTo(limits.maxAge()) >= 0
          || (age.compareTo(MIN_AGE) >= 0 && diskPercent.getAsDouble() > limits.diskPercent())) {
        if (inUse == null) {
          inUse = EngineImages.ids(engine, "/containers/json?all=1", "ImageID").orElse(null);
        }
        if (inUse != null && !inUse.contains(image.id())) {
          remove(image);
        }
      }
    }
  }

  /**
   * Removes an image, unless it has a name that did not come from one of this node's pulls. The
   * names are removed one by one, because the engine requires force to remove an image that has
   * several names.
   */
  private void remove(PulledImages.Unneeded image) {
    try {
      InspectImageResponse found = engine.calls().inspectImageCmd(image.id()).exec();
      List<String> names =
          Stream.of(found.getRepoTags(), found.getRepoDigests())
              .filter(Objects::nonNull)
              .flatMap(List::stream)
              .filter(name -> !name.startsWith("<none>"))
              .distinct()
              .toList();
      if (!names.stream().allMatch(name -> isFromPull(PulledImages.normalized(name), image))) {
        return;
      }
      names.forEach(this::delete);
      delete(image.id());
      LOG.info("Image {} is removed, because no service needs it.", image.references());
      pulled.forget(image.id()::equals);
    } catch (NotFoundException gone) {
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
  private static boolean isFromPull(String name, PulledImages.Unneeded image) {
    return image.references().contains(name)
        || (name.contains("@")
            && image.references().stream()
                .anyMatch(pull -> repository(pull).equals(repository(name))));
  }

  private static String repository(String name) {
    return name.substring(0, name.contains("@") ? name.indexOf('@') : name.lastIndexOf(':'));
  }

  private void delete(String name) {
    try {
      engine.calls().removeImageCmd(name).withNoPrune(true).exec();
    } catch (NotFoundException gone) {
      // The engine already deleted this name when another name of the image was removed.
    }
  }
}
