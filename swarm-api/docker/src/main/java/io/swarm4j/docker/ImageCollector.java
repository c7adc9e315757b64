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
 * <p>An image goes when it has not been needed for the maximum age, when the engine's disk is
 * fuller than the limit, or when all scopes that have used it are removed. Nothing is removed by
 * force, and nothing without a current answer of the leader. An image stays while any container has
 * it, ended ones and those of other programs included, and while it has a name that no pull has
 * given it.
 *
 * <p>Blocks. The caller makes sure that no task prepares its image meanwhile.
 */
final class ImageCollector {
  private static final Logger LOG = LoggerFactory.getLogger(ImageCollector.class);

  /** A full disk does not take an image that a task may just have asked for. */
  private static final Duration MIN_AGE = Duration.ofMinutes(2);

  /** The interval at which images that others have removed are dropped from the record. */
  private static final Duration TIDY = Duration.ofMinutes(10);

  /**
   * When unneeded images are removed.
   *
   * @param diskPercent 100 if the disk does not matter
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

  /** Returns how full the file system of a folder is, or 0 if this process cannot see it. */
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

  /** Without force, an engine removes an image that has several names only name by name. */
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

  /** The pull of a tag also gives the image a digest in the same repository. */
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
      // The name went together with an earlier one.
    }
  }
}
