package io.swarm4j.archive.internal;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.swarm4j.archive.internal.TarEntry.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Reads the files of this machine as archives, and never follows a link. The methods block. */
public final class FolderArchives {
  private static final int TYPE_BITS = 0170000;
  private static final int SOCKET = 0140000;

  private FolderArchives() {}

  /**
   * Returns a file, or a folder with its contents. Sockets are left out, as in {@code tar}.
   *
   * @param name the path of the first entry, which is empty for the archive's root
   */
  public static Archive read(Path root, String name) {
    return sink -> {
      Map<Object, String> linked = new HashMap<>();
      walk(
          root,
          file -> {
            Map<String, Object> facts = attributes(file);
            if (((int) facts.getOrDefault("mode", 0) & TYPE_BITS) == SOCKET) {
              return;
            }
            StringJoiner path = new StringJoiner("/").add(name);
            root.relativize(file).forEach(segment -> path.add(segment.toString()));
            TarEntry entry = entry(file, TarEntry.normalized(path.toString()), facts);
            String first =
                entry.kind() == Kind.FILE && (int) facts.getOrDefault("nlink", 1) > 1
                    ? linked.putIfAbsent(facts.get("fileKey"), entry.path())
                    : null;
            if (first != null) {
              entry = entry.withKind(Kind.HARD_LINK).withSize(0).withLink(first);
            }
            try (InputStream content =
                entry.size() > 0
                    ? Files.newInputStream(file, NOFOLLOW_LINKS)
                    : InputStream.nullInputStream()) {
              sink.add(entry, content);
            }
          });
    };
  }

  /** Describes one file under a path. */
  public static TarEntry entry(Path file, String path) throws IOException {
    return entry(file, path, attributes(file));
  }

  private static TarEntry entry(Path file, String path, Map<String, Object> facts)
      throws IOException {
    Kind kind =
        is(facts, "isDirectory")
            ? Kind.FOLDER
            : is(facts, "isSymbolicLink") ? Kind.SYMBOLIC_LINK : Kind.FILE;
    String link = kind == Kind.SYMBOLIC_LINK ? Files.readSymbolicLink(file).toString() : "";
    if (is(facts, "isOther")) {
      throw new IOException(file + " is a pipe or a device, which Java cannot copy; remove it");
    } else if ((path + link).indexOf('\ufffd') >= 0) {
      throw new IOException(
          "the JVM cannot decode the name " + file + "; use a UTF-8 locale, or rename the file");
    }
    return new TarEntry(
        TarEntry.raw(path),
        kind,
        (int) facts.getOrDefault("mode", 0755) & 07777,
        Integer.toUnsignedLong((int) facts.getOrDefault("uid", 0)),
        Integer.toUnsignedLong((int) facts.getOrDefault("gid", 0)),
        ((FileTime) Objects.requireNonNull(facts.get("lastModifiedTime"))).toInstant(),
        kind == Kind.FILE ? (long) facts.getOrDefault("size", 0L) : 0,
        TarEntry.raw(link),
        0,
        0,
        Map.of());
  }

  private static boolean is(Map<String, Object> facts, String name) {
    return Boolean.TRUE.equals(facts.get(name));
  }

  private static Map<String, Object> attributes(Path file) throws IOException {
    String common = "isDirectory,isSymbolicLink,isOther,size,lastModifiedTime,fileKey";
    return Files.readAttributes(
        file, isUnix(file) ? "unix:mode,uid,gid,nlink,ctime," + common : common, NOFOLLOW_LINKS);
  }

  static boolean isUnix(Path file) {
    return file.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  /** Returns a number that changes when a file below a folder is written, created or deleted. */
  public static long version(Path root) throws IOException {
    AtomicLong sum = new AtomicLong();
    walk(root, file -> sum.addAndGet(attributes(file).hashCode()));
    return sum.get();
  }

  private interface Visit {
    void accept(Path file) throws IOException;
  }

  private static void walk(Path root, Visit visit) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Iterator<Path> each = files.iterator(); each.hasNext(); ) {
        visit.accept(each.next());
      }
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
  }
}
