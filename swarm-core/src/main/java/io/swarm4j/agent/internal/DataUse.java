package io.swarm4j.agent.internal;

import io.swarm4j.model.Mount;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.FenceLabels;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The data of a task that only its node can recognize, because that depends on the image or on the
 * node's file systems. The node reports it before the task starts.
 *
 * <p>A <em>server's data</em> is a writable volume or bind folder that is mounted at or above a
 * path which the image declares as a {@code VOLUME}.
 *
 * @param program the {@linkplain #program identity} of the program that the task runs
 */
public record DataUse(String program, List<Data> data) {
  public static final DataUse NONE = new DataUse("", List.of());

  /** The paths of sockets, devices and the kernel's interfaces, which hold no data. */
  private static final Pattern NO_DATA = Pattern.compile(".*\\.sock|/(dev|proc|sys)(/.*)?");

  /** Why a node reports a mount. */
  public enum Kind {
    /** The mount is a server's data. */
    SERVER,
    /** The mount is another writable bind folder of a service with an explicit {@code requires}. */
    FOLDER,
    /** The volume is not in the spec, but passes from each task of the slot to the next. */
    KEPT
  }

  /**
   * One mount of a task.
   *
   * @param source the name of the volume within its scope, or the path of the folder
   * @param target the path inside the container
   * @param shared whether other nodes can mount the same files
   */
  public record Data(Kind kind, String source, String target, boolean shared) {}

  /**
   * Classifies the mounts of an assigned spec.
   *
   * @param declared the paths that the image declares as a {@code VOLUME}
   * @param isShared checks whether a mount is of a plugin or on a network file system
   */
  public static DataUse of(
      ServiceSpec spec, String program, Collection<String> declared, Predicate<Mount> isShared) {
    List<Mount> mounts = spec.task().container().mounts();
    List<Data> data = new ArrayList<>();
    for (Mount mount : mounts) {
      String source = mount.source();
      if (source == null || source.isEmpty() || mount.readOnly()) {
        continue;
      }
      if (isAtOrAbove(mount, declared, mounts)) {
        data.add(new Data(Kind.SERVER, source, mount.target(), isShared.test(mount)));
      } else if (mount.type() == Mount.MountType.BIND
          && VolumeSharing.of(spec).required()
          && !NO_DATA.matcher(source).matches()) {
        data.add(new Data(Kind.FOLDER, source, mount.target(), isShared.test(mount)));
      }
    }
    return data.isEmpty() ? NONE : new DataUse(program, List.copyOf(data));
  }

  /** Checks whether a mount is the innermost one at or above a declared path. */
  private static boolean isAtOrAbove(Mount mount, Collection<String> declared, List<Mount> mounts) {
    String target = FenceLabels.normalized(mount.target());
    return declared.stream()
        .map(FenceLabels::normalized)
        .filter(path -> path.startsWith(target))
        .anyMatch(path ->
            mounts.stream()
                .map(other -> FenceLabels.normalized(other.target()))
                .noneMatch(inner -> inner.length() > target.length() && path.startsWith(inner)));
  }

  /**
   * Returns a text that is equal for containers which run the same program. It consists of the file
   * names of the entry point and of the first argument.
   *
   * @param imageCommand the image's own command, which stands in for a first argument that is
   *     missing or is an option
   */
  public static String program(
      List<String> entrypoint, List<String> arguments, List<String> imageCommand) {
    boolean isOwn = !arguments.isEmpty() && !arguments.getFirst().startsWith("-");
    return fileName(entrypoint) + "/" + fileName(isOwn ? arguments : imageCommand);
  }

  private static String fileName(List<String> words) {
    String first = words.isEmpty() || words.getFirst().startsWith("-") ? "" : words.getFirst();
    return first.substring(first.lastIndexOf('/') + 1);
  }
}
