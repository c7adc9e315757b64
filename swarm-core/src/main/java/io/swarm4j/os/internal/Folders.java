package io.swarm4j.os.internal;

import io.swarm4j.model.FileTarget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.FileVisitor;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * File system utilities for creating private directories, writing secret and config files, and
 * measuring directory trees.
 */
public final class Folders {
  private static final Set<PosixFilePermission> PRIVATE =
      PosixFilePermissions.fromString("rwx------");

  private Folders() {}

  /**
   * Creates a directory that only the current user can access, along with any missing parent
   * directories. If the directory exists, its permissions are restricted.
   */
  public static Path createPrivate(Path folder) throws IOException {
    Path parent = folder.getParent();
    if (parent != null && !Files.isDirectory(parent)) {
      Files.createDirectories(parent);
    }
    try {
      return Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(PRIVATE));
      // Another thread may have just created the directory.
    } catch (FileAlreadyExistsException taken) {
      if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
        throw taken;
      }
      return Files.setPosixFilePermissions(folder, PRIVATE);
    }
  }

  /**
   * Resolves {@code path} inside {@code folder}. An absolute path is treated as relative to the
   * folder.
   *
   * @throws IOException if the resolved path lies outside the folder
   */
  public static Path below(Path folder, String path) throws IOException {
    Path place = folder.resolve(path.replaceFirst("^/+", "")).normalize();
    if (!place.startsWith(folder.normalize())) {
      throw new IOException(path + " leads out of its folder: leave out the '..'");
    }
    return place;
  }

  /**
   * Creates a file with the given content, and with the owner and permissions that {@code target}
   * specifies. Only the current user can read the file while it is being written.
   *
   * @throws IOException if writing fails, or if the file must belong to another user and this JVM
   *     does not run as root
   */
  public static void write(Path file, byte[] content, FileTarget target) throws IOException {
    Path parent = file.getParent();
    if (parent != null) {
      Files.createDirectories(parent);
    }
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.write(file, content);
    Files.setPosixFilePermissions(file, permissions(target.mode()));
    changeOwner(file, "unix:uid", target.uid());
    changeOwner(file, "unix:gid", target.gid());
  }

  /** Replaces the content of a file in place, preserving its owner and permissions. */
  public static void rewrite(Path file, byte[] content) throws IOException {
    Set<PosixFilePermission> before = Files.getPosixFilePermissions(file);
    Set<PosixFilePermission> writable = EnumSet.copyOf(before);
    writable.add(PosixFilePermission.OWNER_WRITE);
    Files.setPosixFilePermissions(file, writable);
    try {
      Files.write(file, content);
    } finally {
      Files.setPosixFilePermissions(file, before);
    }
  }

  /**
   * Changes the owning user or group of a file. The id 0 leaves the file unchanged. All tasks run
   * as the user of this JVM, and that user takes the place of root.
   */
  private static void changeOwner(Path file, String attribute, String id) throws IOException {
    int present = (int) Files.getAttribute(file, attribute);
    if (id.equals("0") || id.equals(Integer.toString(present))) {
      return;
    }
    try {
      Files.setAttribute(file, attribute, Integer.parseInt(id));
    } catch (FileSystemException | NumberFormatException refused) {
      throw new IOException(
          "the file of a secret or config cannot be assigned to "
              + attribute.substring("unix:".length())
              + " "
              + id
              + ": changing the owner requires a numeric id and a JVM that runs as root, but this"
              + " JVM runs as "
              + present,
          refused);
    }
  }

  private static Set<PosixFilePermission> permissions(int mode) {
    Set<PosixFilePermission> set = EnumSet.noneOf(PosixFilePermission.class);
    PosixFilePermission[] fromHighest = PosixFilePermission.values();
    for (int bit = 0; bit < fromHighest.length; bit++) {
      if ((mode & 0400 >> bit) != 0) {
        set.add(fromHighest[bit]);
      }
    }
    return set;
  }

  /**
   * Returns the total size in bytes of all files below {@code folder}, excluding the subdirectory
   * named {@code except}.
   */
  public static long size(Path folder, String except) {
    AtomicLong bytes = new AtomicLong();
    FileVisitor<Path> visitor =
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path each, BasicFileAttributes attributes) {
            return each.equals(folder.resolve(except))
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            bytes.addAndGet(attributes.size());
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException gone) {
            // Skips the file, because the managers' log may delete obsolete files during the walk.
            return FileVisitResult.CONTINUE;
          }
        };
    try {
      Files.walkFileTree(folder, visitor);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return bytes.get();
  }
}
