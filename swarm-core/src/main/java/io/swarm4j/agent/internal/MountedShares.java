package io.swarm4j.agent.internal;

import io.swarm4j.agent.TaskFailure;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Reason;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.os.internal.MarkedProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recognizes network file systems, and keeps a single writer from starting on the empty mount point
 * of a share that is not mounted.
 */
public final class MountedShares {
  private static final Pattern SHARED_TYPE =
      Pattern.compile("nfs4?|cifs|smb3|ceph|fuse\\.(ceph-fuse|glusterfs)|gfs2|ocfs2|lustre|gpfs");

  /** The types of further file systems whose files may be on another machine. */
  private static final Pattern REMOTE_TYPE =
      Pattern.compile("fuse(\\.(?!fuse-overlayfs).+)?|9p|virtiofs|beegfs|afs|pvfs2|wekafs");

  private static final int MAX_LINKS = 40;

  private MountedShares() {}

  /**
   * Checks whether a folder is on a file system of this machine alone. This method blocks.
   *
   * <p>If the mounts cannot be read, the folder counts as local. That keeps its task on this node,
   * whereas any other answer could let the task start elsewhere without its data.
   *
   * @param pid the process whose view of the file systems the task gets
   */
  public static boolean isLocal(long pid, String folder) {
    String type = typeOf(resolved(pid, folder), MarkedProcesses.read(pid, "mountinfo"));
    return !SHARED_TYPE.matcher(type).matches() && !REMOTE_TYPE.matcher(type).matches();
  }

  /** Follows the symbolic links in a path as the given process sees them. */
  private static String resolved(long pid, String folder) {
    Path path = Path.of(folder);
    for (int names = 1, links = 0; names <= path.getNameCount() && links < MAX_LINKS; names++) {
      Path start = Path.of("/").resolve(path.subpath(0, names));
      try {
        Path target = Files.readSymbolicLink(Path.of("/proc/" + pid + "/root", start.toString()));
        path = start.resolveSibling(target).resolve(start.relativize(path)).normalize();
        names = 0;
        links++;
      } catch (IOException noLink) {
        // This part of the path stays as it is.
      }
    }
    return path.toString();
  }

  /**
   * Checks that a folder which the service has used before contains a file, or is on a network file
   * system. This method blocks.
   *
   * @param pid the process whose view of the file systems the task gets
   * @throws TaskFailure if the folder is missing, empty or broken
   */
  public static void requireData(Mount mount, long pid, String folder) {
    if (SHARED_TYPE.matcher(typeOf(folder, MarkedProcesses.read(pid, "mountinfo"))).matches()) {
      return;
    }
    // The final dot follows a folder that is a symbolic link.
    Path path = utf8Path("/proc/" + pid + "/root/" + folder);
    try (Stream<Path> files =
        Files.find(
            Files.isDirectory(path) ? path.resolve(".") : path,
            Integer.MAX_VALUE,
            (_, kind) -> !kind.isDirectory())) {
      if (files.findAny().isEmpty()) {
        throw missing(mount, "is empty");
      }
    } catch (IOException | UncheckedIOException failure) {
      throw missing(mount, "cannot be read");
    }
  }

  /** Encodes an absolute path in UTF-8, as an engine does, whatever the locale of this JVM. */
  private static Path utf8Path(String path) {
    String escaped =
        HexFormat.of().withPrefix("%").formatHex(path.getBytes(StandardCharsets.UTF_8));
    return Path.of(URI.create("file://" + escaped.replaceAll("(%2f)+", "/")));
  }

  /** Returns the failure of a task whose storage is in the given condition, such as "is empty". */
  public static TaskFailure missing(Mount mount, String condition) {
    String text =
        "the storage for "
            + mount.target()
            + " "
            + condition
            + " on this node, although the service has used it before; mount the share, bring back the node that has the data, or remove the service and create it again to start without data";
    return new TaskFailure(new Reason.StartFailed(text), text);
  }

  /** Decodes a mount point, which has one character for each byte, and the kernel's escapes. */
  private static String decoded(String point) {
    return new String(point.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8)
        .replace("\\040", " ")
        .replace("\\011", "\t")
        .replace("\\012", "\n")
        .replace("\\134", "\\");
  }

  /** Returns the type of the file system that contains the folder. */
  static String typeOf(String folder, String mountInfo) {
    String type = "";
    int longest = 0;
    for (String line : mountInfo.lines().toList()) {
      List<String> fields = List.of(line.split(" ", -1));
      String point = FenceLabels.normalized(decoded(fields.get(4)));
      if (point.length() >= longest && FenceLabels.normalized(folder).startsWith(point)) {
        longest = point.length();
        type = fields.get(fields.indexOf("-") + 1);
      }
    }
    return type;
  }
}
