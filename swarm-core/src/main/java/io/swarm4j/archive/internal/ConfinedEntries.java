package io.swarm4j.archive.internal;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/**
 * Rejects the entries of a user's archive that would be written through one of its symbolic links,
 * and could therefore leave the target.
 *
 * <p>In an archive that lists a tree, the parent of each entry is one of the <em>open</em> folders,
 * which are the latest folder and its ancestors. Only other entries need the set of the links, so
 * that set can be bounded.
 */
public final class ConfinedEntries implements Archive.Sink {
  private static final int MAX_CHARACTERS_OF_LINKS = 2_000_000;

  private final Archive.Sink sink;
  private final Deque<String> open = new ArrayDeque<>();
  private final Set<String> links = new HashSet<>();
  private long characters;

  private ConfinedEntries(Archive.Sink sink) {
    this.sink = sink;
  }

  /** Returns an archive that fails at the first entry which could leave the target. */
  public static Archive of(Archive archive) {
    return sink -> archive.forEach(new ConfinedEntries(sink));
  }

  @Override
  public void add(TarEntry entry, InputStream content) throws IOException {
    String path = entry.path();
    if (path.isEmpty() && entry.kind() != TarEntry.Kind.FOLDER) {
      throw new IOException(
          "the archive would replace its target folder with another kind of file");
    }
    while (!open.isEmpty() && !path.startsWith(open.getLast() + "/")) {
      open.removeLast();
    }
    if (!parent(path).equals(open.isEmpty() ? "" : open.getLast())) {
      if (characters > MAX_CHARACTERS_OF_LINKS) {
        throw new IOException(
            "the archive has too many symbolic links to check the entry "
                + TarEntry.text(path)
                + ", which does not follow its folder; create the archive from a whole folder");
      }
      requireNoLinkAbove(path);
    }
    if (entry.kind() == TarEntry.Kind.HARD_LINK) {
      requireNoLinkAbove(entry.link());
    }
    boolean isLink =
        entry.kind() == TarEntry.Kind.SYMBOLIC_LINK
            || (entry.kind() == TarEntry.Kind.HARD_LINK && links.contains(entry.link()));
    if (isLink && (characters += path.length()) <= MAX_CHARACTERS_OF_LINKS) {
      links.add(path);
    } else if (entry.kind() == TarEntry.Kind.FOLDER && !path.isEmpty()) {
      open.addLast(path);
    }
    sink.add(entry, content);
  }

  private void requireNoLinkAbove(String path) throws IOException {
    for (String folder = parent(path); !folder.isEmpty(); folder = parent(folder)) {
      if (links.contains(folder)) {
        throw new IOException(
            "the archive reaches "
                + TarEntry.text(path)
                + " through the symbolic link "
                + TarEntry.text(folder)
                + "; create the archive without following links");
      }
    }
  }

  private static String parent(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('/')));
  }
}
