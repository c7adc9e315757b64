package io.swarm4j.docker.internal.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.docker.internal.client.EngineDescription;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the nodes of one embedded swarm a common {@link PulledImages} for each engine. With records
 * of their own, a node would take the images that another node has pulled for the operator's.
 *
 * <p>A <em>base</em> is a file that the options name, or the default file in the data directory.
 * The file of a node is a base followed by the node's name, where version 0.11.0 kept each node's
 * record. A common record is stored in the file of its first node, so that version still finds it.
 * Only the first record in the data directory uses the base itself.
 *
 * <p>A record merges all other files of all bases when it is opened. It thus keeps protecting
 * private images after the nodes or the options have changed. This class is thread-safe, and its
 * methods block.
 */
public final class ImageRecords {
  private static final Logger LOG = LoggerFactory.getLogger(ImageRecords.class);

  private final @Nullable Path defaultBase;
  private final List<String> nodes;
  private final Set<Path> chosenBases = new LinkedHashSet<>();
  private final Map<Object, PulledImages> records = new HashMap<>();
  private int factories;

  /**
   * Creates the records of a swarm, without opening a file.
   *
   * @param nodes the names of the nodes with which the swarm starts
   */
  public ImageRecords(@Nullable Path dataDirectory, List<String> nodes) {
    this.defaultBase =
        dataDirectory == null ? null : dataDirectory.resolve("pulled-images.json").toAbsolutePath();
    this.nodes = List.copyOf(nodes);
  }

  /**
   * Registers a factory of runtimes. All factories must be registered before a record is opened.
   *
   * @param base the file that the factory's options name, or null
   */
  public synchronized void addFactory(@Nullable Path base) {
    factories++;
    if (base != null) {
      chosenBases.add(base.toAbsolutePath());
    }
  }

  /**
   * Returns the record of a node's engine, and opens it if this is the first node on that engine.
   *
   * @param base the file that the node's options name, or null
   * @throws UnavailableException if the stored record of one of the swarm's nodes cannot be read
   */
  public PulledImages of(
      boolean podman, EngineDescription engine, String node, @Nullable Path base) {
    // Podman reports another id in each answer.
    String id = podman ? engine.latest().hostname() : engine.identity().id();
    return of(List.of(id, engine.identity().root()), node, base);
  }

  synchronized PulledImages of(Object engine, String node, @Nullable Path base) {
    PulledImages record = records.get(engine);
    if (record == null) {
      Path file = fileOfNewRecord(node, base);
      record = new PulledImages(file);
      for (Path each :
          Stream.concat(chosenBases.stream(), Stream.ofNullable(defaultBase)).toList()) {
        mergeFiles(each, record, file);
      }
      records.put(engine, record);
    }
    return record;
  }

  private @Nullable Path fileOfNewRecord(String node, @Nullable Path ofNode) {
    Path base = ofNode == null ? defaultBase : ofNode.toAbsolutePath();
    if (base == null) {
      return chosenBases.stream().findFirst().map(other -> fileOf(other, node)).orElse(null);
    }
    return ofNode == null && records.isEmpty() ? base : fileOf(base, node);
  }

  private static Path fileOf(Path base, String node) {
    return base.resolveSibling(base.getFileName() + "." + URLEncoder.encode(node, UTF_8));
  }

  private void mergeFiles(Path base, PulledImages record, @Nullable Path own) {
    for (Path file : filesOf(base)) {
      if (file.equals(own)) {
        continue;
      }
      boolean ofThisSwarm =
          file.equals(defaultBase)
              || nodes.stream().anyMatch(node -> fileOf(base, node).equals(file));
      try {
        record.merge(file, ofThisSwarm && factories == 1);
      } catch (UnavailableException unreadable) {
        if (ofThisSwarm) {
          throw unreadable;
        }
        LOG.warn(
            "{} is ignored, because it cannot be read as a record of pulled images. If it is the record of a former node, tenants can run the private images that this node has pulled.",
            file);
      }
    }
  }

  private static List<Path> filesOf(Path base) {
    Path folder = base.getParent();
    if (folder == null || Files.notExists(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.equals(base) || file.toString().startsWith(base + "."))
          .filter(file -> !file.toString().endsWith(".tmp") && Files.isRegularFile(file))
          .sorted()
          .toList();
    } catch (IOException | UncheckedIOException unreadable) {
      throw new UnavailableException(
          "The records of pulled images in "
              + folder
              + " cannot be listed. Let this user read the directory.",
          unreadable);
    }
  }

  /** Stops writing to the files. The swarm's runtimes must be closed or detached. */
  public synchronized void close() {
    records.values().forEach(PulledImages::close);
  }
}
