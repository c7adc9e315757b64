package io.swarm4j.process;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.swarm4j.archive.internal.Archive;
import io.swarm4j.archive.internal.FolderArchives;
import io.swarm4j.archive.internal.FolderWriter;
import io.swarm4j.archive.internal.TarEntry;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.Mount;
import io.swarm4j.os.internal.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Reads and writes the files of a process by the paths that a container would have. The target of a
 * mount leads to its source, and all other paths count from the task's own working folder. The
 * methods block.
 *
 * @param places the folders and files of this machine by their paths in the task, including {@code
 *     /}
 * @param readOnly the paths among those that must not be written
 */
record ProcessFiles(Map<Path, Path> places, Set<Path> readOnly) {
  private static final Path ROOT = Path.of("/");

  /**
   * Maps the paths of a task.
   *
   * @param further the folders that an extension provides, by their paths in the task
   */
  static ProcessFiles of(TaskFolder folder, List<Mount> mounts, Map<String, Path> further)
      throws IOException {
    Path secrets = Path.of(FileTarget.SECRETS);
    Map<Path, Path> places = new HashMap<>(Map.of(ROOT, folder.work(), secrets, folder.secrets()));
    Set<Path> readOnly = new HashSet<>(Set.of(secrets));
    further.forEach((target, source) -> places.put(Path.of(target), source));
    for (Mount mount : mounts) {
      Path target = Path.of(mount.target()).normalize();
      if (mount.isLocalData()) {
        Path volume = folder.volumes().resolve(Objects.requireNonNull(mount.source()));
        places.put(target, Folders.below(volume, Objects.requireNonNullElse(mount.subpath(), "")));
      } else if (mount.type() == Mount.MountType.BIND) {
        places.put(target, Path.of(Objects.requireNonNull(mount.source())));
      }
      if (mount.readOnly()) {
        readOnly.add(target);
      }
    }
    return new ProcessFiles(places, readOnly);
  }

  Archive read(String path) throws IOException {
    Path inTask = Path.of(path).normalize();
    boolean contents = path.endsWith("/.") || inTask.equals(ROOT);
    Path file = resolve(inTask, contents || path.endsWith("/"));
    if (Files.notExists(file, NOFOLLOW_LINKS)) {
      throw new NoSuchFileException(path);
    }
    return FolderArchives.read(file, contents ? "" : inTask.getFileName().toString());
  }

  void unpack(String folder, Archive files) throws IOException {
    Path inTask = Path.of(folder).normalize();
    Path target = resolve(inTask, true);
    if (!Files.isDirectory(target)) {
      throw new IOException(folder + " is not a folder");
    }
    FolderWriter.unpack(
        sink ->
            files.forEach((entry, content) -> {
              Path file = inTask.resolve(TarEntry.text(entry.path()));
              Path place = placeOf(file);
              if (readOnly.contains(place) || !place.equals(placeOf(inTask))) {
                throw new IOException(
                    file + " is in a read-only mount, or in another mount than " + folder);
              } else if (!entry.path().isEmpty()) {
                sink.add(entry, content); // The target keeps its attributes, as in docker cp.
              }
            }),
        target);
  }

  private Path placeOf(Path inTask) {
    return places.keySet().stream()
        .filter(inTask::startsWith)
        .max(Comparator.comparingInt(Path::getNameCount))
        .orElseThrow();
  }

  /**
   * Returns the file of this machine for a path, following only the links that stay in its mount.
   */
  private Path resolve(Path inTask, boolean followsLast) throws IOException {
    Path place = placeOf(inTask);
    Path source = Objects.requireNonNull(places.get(place)).toRealPath();
    if (place.equals(inTask)) {
      return source;
    }
    Path file = source.resolve(place.relativize(inTask));
    Path real =
        followsLast
            ? file.toRealPath()
            : Objects.requireNonNull(file.getParent()).toRealPath().resolve(file.getFileName());
    if (!real.startsWith(source)) {
      throw new IOException(inTask + " leads through a link out of the task's files");
    }
    return real;
  }
}
