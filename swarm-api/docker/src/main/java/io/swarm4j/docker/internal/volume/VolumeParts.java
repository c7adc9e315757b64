package io.swarm4j.docker.internal.volume;

import io.swarm4j.archive.internal.Archive;
import io.swarm4j.archive.internal.TarEntry;
import io.swarm4j.docker.internal.client.ArchiveRequest;
import io.swarm4j.docker.internal.volume.VolumeHelpers.Helper;
import io.swarm4j.model.internal.FenceLabels;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Joins the files of a volume and its parts into one archive, and splits an archive into them
 * again. A <em>piece</em> is the volume itself, which has the index 0, or a part.
 *
 * <p>Each piece has its own mount. With nested mounts, a symbolic link in the volume could move a
 * part out of the archive unnoticed. The files that a part hides are left out.
 */
public final class VolumeParts {
  /** The label of a part with its path below the volume's root, without outer slashes. */
  public static final String PATH = "io.swarm4j.part";

  private static final int MAX_PARTS = 64;
  private static final int MAX_PATH = 1024;

  private final List<String> paths;

  /** The raw path of each piece. A piece comes after those that contain it. */
  private final List<String> roots;

  /**
   * Checks the paths of the parts, which can come from a user's archive.
   *
   * @throws IOException if a path is not a plain relative path, or there are too many
   */
  VolumeParts(Collection<String> parts) throws IOException {
    paths = parts.stream().distinct().sorted().toList();
    if (paths.size() > MAX_PARTS) {
      throw new IOException(
          "the volume would have "
              + paths.size()
              + " parts, but may have only "
              + MAX_PARTS
              + "; pack the archive again with tar");
    }
    for (String path : paths) {
      if (path.isEmpty()
          || path.length() > MAX_PATH
          || path.chars().anyMatch(Character::isISOControl)
          || !path.equals(relative(path))
          || ("/" + path + "/").contains("/../")) {
        throw new IOException(
            "the part '"
                + path.substring(0, Math.min(path.length(), 100)).replaceAll("\\p{Cntrl}", "?")
                + "' is not a folder below the volume's root; pack the archive again with tar");
      }
    }
    roots = Stream.concat(Stream.of(""), paths.stream().map(TarEntry::raw)).toList();
  }

  /** Returns a path in the form that the label {@link #PATH} has. */
  public static String relative(String path) {
    return FenceLabels.normalized(path).replaceAll("^/|/\\z", "");
  }

  /** Returns what follows the name of a volume in the name of its part at a path. */
  public static String suffix(String path) {
    return EngineVolumes.PART + EngineVolumes.digest(FenceLabels.normalized(path));
  }

  List<String> paths() {
    return paths;
  }

  /** Returns the index of the innermost piece that has a raw path. */
  private int pieceOf(String path) {
    int piece = roots.size() - 1;
    while (piece > 0 && !isAtOrBelow(path, roots.get(piece))) {
      piece--;
    }
    return piece;
  }

  private static boolean isAtOrBelow(String path, String folder) {
    return path.startsWith(folder)
        && (path.length() == folder.length() || path.charAt(folder.length()) == '/');
  }

  /** Rejects an entry that cannot be stored in these parts, and returns whether it leads to one. */
  private boolean check(TarEntry entry) throws IOException {
    boolean leadsToPart = roots.stream().skip(1).anyMatch(root -> isAtOrBelow(root, entry.path()));
    if (leadsToPart && entry.kind() != TarEntry.Kind.FOLDER) {
      throw new IOException(
          TarEntry.text(entry.path())
              + " is not a folder, although an image declares a VOLUME at or below it; replace it with a folder");
    } else if (entry.kind() == TarEntry.Kind.HARD_LINK
        && pieceOf(entry.link()) != pieceOf(entry.path())) {
      throw new IOException(
          "the hard link "
              + TarEntry.text(entry.path())
              + " to "
              + TarEntry.text(entry.link())
              + " crosses the border of an image's VOLUME; replace it with a copy");
    }
    return leadsToPart;
  }

  /** Passes the files of all pieces to a sink. This method blocks. */
  void read(Helper helper, Archive.Sink sink) throws IOException {
    Set<String> folders = new HashSet<>();
    for (int i = 0; i < roots.size(); i++) {
      int piece = i;
      try (ArchiveRequest request = helper.request("/" + Helper.folder(piece))) {
        request
            .download()
            .renamed(Helper.folder(piece), roots.get(piece))
            .forEach((entry, content) -> {
              String path = entry.path();
              if (pieceOf(path) != piece) {
                return;
              } else if (check(entry)) {
                // The folders above a part are missing until a container with that part has
                // started.
                for (int end = path.indexOf('/'); end > 0; end = path.indexOf('/', end + 1)) {
                  if (folders.add(path.substring(0, end))) {
                    TarEntry above = TarEntry.of("", TarEntry.Kind.FOLDER, 0755, entry.modified());
                    sink.add(above.withPath(path.substring(0, end)), InputStream.nullInputStream());
                  }
                }
                folders.add(path);
              }
              sink.add(entry, content);
            });
      }
    }
  }

  /**
   * Unpacks each file into its piece. The request names the container's root, because the engine
   * ignores the attributes of the folder into which it unpacks. This method blocks.
   */
  void write(Helper helper, Archive files) throws IOException {
    try (ArchiveRequest request = helper.request("/")) {
      ArchiveRequest.Upload upload = request.upload();
      files.forEach((entry, content) -> {
        check(entry);
        int piece = pieceOf(entry.path());
        if (piece > 0 && entry.path().equals(roots.get(piece))) {
          // A read-only mount of the outer piece needs the mount point.
          int outer =
              pieceOf(entry.path().substring(0, Math.max(0, entry.path().lastIndexOf('/'))));
          upload.add(inPiece(entry, outer), content);
        }
        upload.add(inPiece(entry, piece), content);
      });
      upload.finish();
    }
  }

  private TarEntry inPiece(TarEntry entry, int piece) {
    TarEntry moved = entry.withPath(inPiece(entry.path(), piece));
    return entry.kind() == TarEntry.Kind.HARD_LINK
        ? moved.withLink(inPiece(entry.link(), piece))
        : moved;
  }

  private String inPiece(String path, int piece) {
    return Helper.folder(piece)
        + (piece == 0 && !path.isEmpty() ? "/" : "")
        + path.substring(roots.get(piece).length());
  }
}
