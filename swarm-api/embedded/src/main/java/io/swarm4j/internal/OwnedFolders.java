package io.swarm4j.internal;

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
 * Folders in places that all programs of a machine share, such as {@code /dev/shm}. A file beside
 * each names the process that owns it, so that a later start can delete what a killed one left.
 * Blocks.
 */
public final class OwnedFolders {
  private static final Logger LOG = LoggerFactory.getLogger(OwnedFolders.class);
  private static final String SUFFIX = ".owner";

  private OwnedFolders() {}

  /**
   * Records that this process owns a folder. A folder without the record is never swept.
   *
   * @param folder whose name begins with {@code swarm4j-}
   * @param keptBy the folder outlives this process while that file exists, for the node's next
   *     start; null if it is of no use then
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
          List.of(surroundings(), Long.toString(pid), keeper),
          StandardOpenOption.CREATE_NEW);
    } catch (IOException failure) {
      LOG.debug("{} stays if this process is killed", folder, failure);
    }
  }

  /** Deletes a folder with its record. Idempotent. */
  public static void delete(Path folder) throws IOException {
    Folders.delete(folder);
    Files.deleteIfExists(record(folder));
  }

  /** Deletes this user's folders in a place whose processes are gone. Never fails. */
  public static void sweep(Path place) {
    sweep(place, folder -> {});
  }

  /**
   * The same with something to do first.
   *
   * @param first gets each folder before it is deleted; if it fails, the folder stays
   */
  public static void sweep(Path place, Consumer<Path> first) {
    try (DirectoryStream<Path> records = Files.newDirectoryStream(place, "swarm4j-*" + SUFFIX)) {
      String here = surroundings();
      for (Path record : records) {
        String name = record.getFileName().toString();
        Path folder = place.resolve(name.substring(0, name.length() - SUFFIX.length()));
        try {
          if (isAbandoned(folder, here)) {
            first.accept(folder);
            delete(folder);
            LOG.debug("{} is deleted: the process that owned it is gone", folder);
          }
        } catch (IOException | RuntimeException failure) {
          LOG.debug("{} stays", folder, failure);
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

  /** Process ids and paths mean something else in a container that shares the place. */
  private static String surroundings() throws IOException {
    Path processes = Path.of("/proc/self/ns/pid");
    return Files.isSymbolicLink(processes)
        ? Files.readSymbolicLink(processes)
            + " "
            + Files.readAttributes(Path.of("/"), BasicFileAttributes.class).fileKey()
        : "";
  }

  /** The file beside a folder that names its owner. */
  public static Path record(Path folder) {
    return folder.resolveSibling(folder.getFileName() + SUFFIX);
  }
}
