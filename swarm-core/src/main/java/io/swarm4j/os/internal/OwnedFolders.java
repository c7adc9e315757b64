package io.swarm4j.os.internal;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the ownership of folders in locations that all programs on a machine share, such as {@code
 * /dev/shm}.
 *
 * <p>A file next to each folder records the owning process, so that a later process can delete the
 * folders that a killed process left behind. All methods that access files block.
 */
public final class OwnedFolders {
  private static final Logger LOG = LoggerFactory.getLogger(OwnedFolders.class);
  private static final String SUFFIX = ".owner";

  private OwnedFolders() {}

  /**
   * Records that this process owns a folder. {@link #sweep} never deletes a folder without such a
   * record.
   *
   * @param folder the folder, whose name must begin with {@code swarm4j-}
   * @param keptBy a file whose existence preserves the folder after this process has exited, so
   *     that the restarted node can use it; null if the folder need not outlive the process
   */
  public static void claim(Path folder, @Nullable Path keptBy) {
    claim(folder, keptBy, ProcessHandle.current().pid());
  }

  static void claim(Path folder, @Nullable Path keptBy, long pid) {
    String keeper = keptBy == null ? "" : keptBy.toAbsolutePath().toString();
    try {
      Files.deleteIfExists(record(folder));
      Files.write(
          record(folder),
          List.of(namespaceId(), Long.toString(pid), keeper),
          StandardOpenOption.CREATE_NEW);
    } catch (IOException failure) {
      LOG.debug(
          "the owner of {} could not be recorded, so the folder will not be cleaned up if this"
              + " process is killed",
          folder,
          failure);
    }
  }

  /** Deletes a folder and its ownership record. Does nothing if they do not exist. */
  public static void delete(Path folder) throws IOException {
    LocalFiles.deleteTree(folder);
    Files.deleteIfExists(record(folder));
  }

  /**
   * Deletes the current user's folders in {@code place} whose owning process no longer exists.
   * Failures are logged, not thrown.
   */
  public static void sweep(Path place) {
    sweep(place, _ -> {});
  }

  /**
   * Deletes the current user's folders in {@code place} whose owning process no longer exists,
   * running a cleanup action first.
   *
   * @param first called with each folder before it is deleted; if it throws, the folder is kept
   */
  public static void sweep(Path place, Consumer<Path> first) {
    try (DirectoryStream<Path> records = Files.newDirectoryStream(place, "swarm4j-*" + SUFFIX)) {
      String here = namespaceId();
      for (Path record : records) {
        String name = record.getFileName().toString();
        Path folder = place.resolve(name.substring(0, name.length() - SUFFIX.length()));
        try {
          if (isAbandoned(folder, here)) {
            first.accept(folder);
            delete(folder);
            LOG.debug("deleted {}, because the process that owned it no longer exists", folder);
          }
        } catch (IOException | RuntimeException failure) {
          LOG.debug("the leftover folder {} could not be checked or deleted", folder, failure);
        }
      }
    } catch (IOException | DirectoryIteratorException failure) {
      LOG.debug("{} cannot be searched for leftovers", place, failure);
    }
  }

  private static boolean isAbandoned(Path folder, String here) throws IOException {
    if (!isOurs(record(folder)) || (Files.exists(folder, NOFOLLOW_LINKS) && !isOurs(folder))) {
      return false;
    }
    List<String> lines = Files.readAllLines(record(folder));
    return lines.size() == 3
        && lines.get(0).equals(here)
        && ProcessHandle.of(Long.parseLong(lines.get(1))).isEmpty()
        && (lines.get(2).isEmpty() || Files.notExists(Path.of(lines.get(2))));
  }

  private static boolean isOurs(Path file) throws IOException {
    return Files.getOwner(file, NOFOLLOW_LINKS).getName().equals(System.getProperty("user.name"));
  }

  /**
   * Returns an identifier of this process's PID namespace and root file system. A directory such as
   * {@code /dev/shm} may be shared with a container, in which process ids and paths have a
   * different meaning. Ownership records with a different identifier must therefore be ignored.
   */
  private static String namespaceId() throws IOException {
    Path processes = Path.of("/proc/self/ns/pid");
    return Files.isSymbolicLink(processes)
        ? Files.readSymbolicLink(processes)
            + " "
            + Files.readAttributes(Path.of("/"), BasicFileAttributes.class).fileKey()
        : "";
  }

  /** Returns the path of the file that records which process owns {@code folder}. */
  public static Path record(Path folder) {
    return folder.resolveSibling(folder.getFileName() + SUFFIX);
  }
}
