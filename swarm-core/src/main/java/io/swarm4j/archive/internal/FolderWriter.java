package io.swarm4j.archive.internal;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.swarm4j.archive.internal.TarEntry.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Unpacks an archive in a folder of this machine, and never writes through a link. Owners are kept
 * only if the JVM may set them. The methods block.
 */
public final class FolderWriter {
  private static final int SET_ID_BITS = 06000;

  private final Path root;

  /** The folders whose attributes are set once their contents are complete. */
  private final Deque<TarEntry> open = new ArrayDeque<>();

  private final byte[] buffer = new byte[64 * 1024];

  private FolderWriter(Path root) {
    this.root = root;
  }

  /** Unpacks an archive in an existing folder, and replaces files but no folders. */
  public static void unpack(Archive archive, Path folder) throws IOException {
    FolderWriter writer = new FolderWriter(folder);
    archive.forEach(writer::add);
    while (!writer.open.isEmpty()) {
      writer.closeFolder();
    }
  }

  private void add(TarEntry entry, InputStream content) throws IOException {
    while (!open.isEmpty()
        && !open.getLast().path().isEmpty()
        && !entry.path().startsWith(open.getLast().path() + "/")) {
      closeFolder();
    }
    Path file = resolve(entry.path());
    boolean isFolder = Files.isDirectory(file, NOFOLLOW_LINKS);
    if (isFolder && entry.kind() != Kind.FOLDER) {
      throw new IOException(TarEntry.text(entry.path()) + " is a folder, which no file replaces");
    } else if (!isFolder) {
      Files.deleteIfExists(file);
    }
    switch (entry.kind()) {
      case FOLDER -> {
        Files.createDirectories(file);
        open.addLast(entry);
      }
      case FILE -> {
        try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW)) {
          for (int count = content.read(buffer); count >= 0; count = content.read(buffer)) {
            out.write(buffer, 0, count);
          }
        }
        setAttributes(file, entry);
      }
      case SYMBOLIC_LINK ->
          setAttributes(
              Files.createSymbolicLink(file, Path.of(TarEntry.text(entry.link()))), entry);
      case HARD_LINK -> {
        Path first = resolve(entry.link());
        if (Files.isSymbolicLink(first)) {
          // Some systems would link to the target of the symbolic link.
          throw new IOException(TarEntry.text(entry.path()) + " is a hard link to a symbolic link");
        }
        Files.createLink(file, first);
      }
      case CHARACTER_DEVICE, BLOCK_DEVICE, PIPE ->
          throw new IOException(
              TarEntry.text(entry.path())
                  + " is a pipe or a device, which Java cannot create; remove it from the archive");
    }
  }

  /** Returns the file for a raw path, and creates the folders above it. */
  private Path resolve(String path) throws IOException {
    Path file = root;
    for (String segment : path.isEmpty() ? new String[0] : TarEntry.text(path).split("/", -1)) {
      if (!Files.isDirectory(file, NOFOLLOW_LINKS)) {
        if (Files.exists(file, NOFOLLOW_LINKS)) {
          throw new IOException(
              "the archive reaches " + TarEntry.text(path) + " through a link or a file");
        }
        Files.createDirectory(file);
      }
      Path next = file.resolve(segment);
      if (!file.equals(next.getParent())) {
        throw new IOException("the name " + segment + " is not allowed on this system");
      }
      file = next;
    }
    return file;
  }

  private void closeFolder() throws IOException {
    TarEntry folder = open.removeLast();
    setAttributes(resolve(folder.path()), folder);
  }

  private static void setAttributes(Path file, TarEntry entry) throws IOException {
    Files.getFileAttributeView(file, BasicFileAttributeView.class, NOFOLLOW_LINKS)
        .setTimes(FileTime.from(entry.modified()), null, null);
    if (!FolderArchives.isUnix(file)) {
      return;
    }
    int mode = entry.mode();
    try {
      Files.setAttribute(file, "unix:uid", (int) entry.uid(), NOFOLLOW_LINKS);
      Files.setAttribute(file, "unix:gid", (int) entry.gid(), NOFOLLOW_LINKS);
    } catch (FileSystemException notPermitted) {
      mode &= ~SET_ID_BITS; // Those bits would grant the rights of another user than they did.
    }
    if (entry.kind() != Kind.SYMBOLIC_LINK) {
      Files.setAttribute(file, "unix:mode", mode);
    }
  }
}
