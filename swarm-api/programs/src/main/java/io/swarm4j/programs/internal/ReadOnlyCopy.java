package io.swarm4j.programs.internal;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Copies the source of a read-only bind mount, because nothing keeps a program from writing to the
 * original. Sockets, devices, unreadable files and the kernel's file systems are linked instead.
 */
final class ReadOnlyCopy extends SimpleFileVisitor<Path> {
  private static final long MAX_BYTES = 1L << 30;
  private static final int MAX_FILES = 100_000;
  private static final List<Path> OF_KERNEL =
      Stream.of("/proc", "/sys", "/dev").map(Path::of).toList();

  private final Path source;
  private final Path copy;
  private long bytes;
  private int files;

  private ReadOnlyCopy(Path source, Path copy) {
    this.source = source;
    this.copy = copy;
  }

  /** Copies a file or folder to a path that does not exist yet, and returns that path. */
  static Path of(Path source, Path copy) throws IOException {
    Path real = source.toRealPath();
    Files.walkFileTree(
        real,
        new ReadOnlyCopy(
            real,
            Objects.requireNonNull(copy.getParent()).toRealPath().resolve(copy.getFileName())));
    return copy;
  }

  private Path placeOf(Path original) {
    return copy.resolve(source.relativize(original));
  }

  private static boolean isOfKernel(Path path) {
    return OF_KERNEL.stream().anyMatch(path::startsWith) && !path.startsWith("/dev/shm");
  }

  @Override
  public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes)
      throws IOException {
    if (folder.equals(copy)) {
      return FileVisitResult.SKIP_SUBTREE;
    } else if (isOfKernel(folder)) {
      Files.createSymbolicLink(placeOf(folder), folder);
      return FileVisitResult.SKIP_SUBTREE;
    }
    Files.createDirectory(placeOf(folder));
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
    bytes += attributes.isRegularFile() && !isOfKernel(file) ? attributes.size() : 0;
    if (++files > MAX_FILES || bytes > MAX_BYTES) {
      throw ProgramTask.failure(
          "the read-only mount of "
              + source
              + " has more than 1 GiB or "
              + MAX_FILES
              + " files, which is too much for a program's private copy; mount a smaller folder, or make the mount writable");
    }
    try {
      if (attributes.isSymbolicLink()) {
        // A link must lead to the copy if its target has one, and otherwise to where it led before.
        Path target = file.resolveSibling(Files.readSymbolicLink(file)).normalize();
        Files.createSymbolicLink(
            placeOf(file), target.startsWith(source) ? placeOf(target) : target);
      } else if (attributes.isRegularFile() && !isOfKernel(file) && Files.isReadable(file)) {
        Files.copy(file, placeOf(file), StandardCopyOption.COPY_ATTRIBUTES);
      } else {
        Files.createSymbolicLink(placeOf(file), file);
      }
    } catch (NoSuchFileException deleted) {
      // The file was deleted in the meantime.
    }
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
    if (!(failure instanceof NoSuchFileException)) {
      Files.createSymbolicLink(placeOf(file), file);
    }
    return FileVisitResult.CONTINUE;
  }
}
