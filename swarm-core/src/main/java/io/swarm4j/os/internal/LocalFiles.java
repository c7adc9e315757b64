package io.swarm4j.os.internal;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the operations on local files that several modules need. For a file that must survive a
 * power failure or that holds a key, use {@code SafeFile}.
 */
public final class LocalFiles {

  private static final Logger LOG = LoggerFactory.getLogger(LocalFiles.class);

  private LocalFiles() {}

  /** Creates an empty file that only its owner can access. The file must not exist yet. */
  public static void createPrivateFile(Path file) throws IOException {
    if (isPosix(file)) {
      Files.createFile(file, permissions("rw-------"));
    } else {
      restrictToOwner(Files.createFile(file), Set.of());
    }
  }

  /**
   * Creates a directory that only its owner can access, along with any missing parent directories.
   * A directory that exists keeps its permissions.
   */
  public static void createPrivateDirectories(Path directory) throws IOException {
    if (isPosix(directory)) {
      Files.createDirectories(directory, permissions("rwx------"));
    } else if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
      restrictToOwner(directory, Set.of(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT));
    }
  }

  /**
   * Takes the permissions of the group and of others from one of the swarm's own files or
   * directories. A file system that refuses this, such as some network shares, causes a warning.
   */
  public static Path makePrivate(Path path) {
    try {
      if (isPosix(path)) {
        Set<PosixFilePermission> permissions = new HashSet<>(Files.getPosixFilePermissions(path));
        if (permissions.retainAll(PosixFilePermissions.fromString("rwx------"))) {
          Files.setPosixFilePermissions(path, permissions);
        }
      }
    } catch (IOException refused) {
      LOG.warn(
          "{} stays readable by other users, because its permissions cannot be changed: {}",
          path,
          refused.toString());
    }
    return path;
  }

  /** Checks whether the file system of a path has POSIX permissions, which Windows lacks. */
  public static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  private static FileAttribute<?> permissions(String text) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text));
  }

  /**
   * Replaces the access control list that a new file has inherited. A volume such as a FAT disk or
   * a network share may refuse that, which is logged and leaves the inherited permissions in place.
   */
  private static void restrictToOwner(Path path, Set<AclEntryFlag> flags) {
    AclFileAttributeView view = Files.getFileAttributeView(path, AclFileAttributeView.class);
    if (view == null) {
      return;
    }
    try {
      // The files of an elevated process belong to the group of administrators. The user must still
      // be able to read them in a later process that is not elevated.
      view.setAcl(
          Stream.concat(Stream.of(view.getOwner()), currentUser(path).stream())
              .distinct()
              .map(user ->
                  AclEntry.newBuilder()
                      .setType(AclEntryType.ALLOW)
                      .setPrincipal(user)
                      .setPermissions(AclEntryPermission.values())
                      .setFlags(flags)
                      .build())
              .toList());
    } catch (IOException refused) {
      LOG.warn(
          "access to {} could not be restricted to its owner; make sure that other users cannot read its folder: {}",
          path,
          refused.toString());
    }
  }

  private static Optional<UserPrincipal> currentUser(Path path) {
    try {
      return Optional.of(
          path.getFileSystem()
              .getUserPrincipalLookupService()
              .lookupPrincipalByName(System.getProperty("user.name")));
    } catch (IOException unknown) {
      // The account of a service may have no name that can be looked up.
      return Optional.empty();
    }
  }

  /**
   * Creates or replaces a file, so that a reader sees either the old or the new content, even if
   * this process is killed. This method does not wait for the disk.
   */
  public static void replace(Path file, byte[] content) throws IOException {
    Path draft = Files.write(file.resolveSibling(file.getFileName() + ".new"), content);
    Files.move(makePrivate(draft), file, StandardCopyOption.ATOMIC_MOVE);
  }

  /**
   * Deletes a directory recursively without following symbolic links. Files that are deleted
   * concurrently cause no error.
   */
  public static void deleteTree(Path folder) throws IOException {
    if (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    Files.walkFileTree(
        folder,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.deleteIfExists(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failure)
              throws IOException {
            if (failure instanceof NoSuchFileException) {
              return FileVisitResult.CONTINUE;
            }
            throw failure;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path each, @Nullable IOException failure)
              throws IOException {
            Files.deleteIfExists(each);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
