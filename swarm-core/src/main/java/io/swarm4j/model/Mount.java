package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.internal.RecordText;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A volume, host path or temporary file system that is mounted into a task.
 *
 * <pre>{@code
 * ServiceSpec db =
 *     ServiceSpec.of("db", "postgres:17")
 *         .withMount(Mount.volume("data", "/var/lib/postgresql/data"))
 *         .withMount(Mount.bind("/etc/shop/certs", "/certs").withReadOnly(true));
 * swarm.services().apply(db);
 * }</pre>
 *
 * <p>A named local volume keeps its data on one node, and later tasks run on that node or wait. See
 * {@code docs/volumes.md} in the manual.
 *
 * @param type the kind of mount; null means {@link MountType#VOLUME}
 * @param source the host path of a bind mount or the name of a volume, or null for a tmpfs or an
 *     anonymous volume
 * @param target the absolute path inside the task
 * @param readOnly whether the task is prevented from writing to the mount
 * @param propagation the propagation mode of a bind mount, such as {@code rprivate}, or null for
 *     the default
 * @param driver the name of the volume driver; null means {@code local}
 * @param driverOptions the options of the volume driver
 * @param labels the labels that the volume receives if it is created for this mount
 * @param noCopy whether a new volume stays empty instead of being populated from the image
 * @param tmpfsBytes the size of a tmpfs in bytes, or 0 for no limit
 * @param tmpfsMode the permission bits of a tmpfs, or 0 for the default
 * @param subpath the directory within the volume to mount, or null for the whole volume
 * @param options additional mount options. A tmpfs takes options of the {@code mount} command, such
 *     as {@code noexec} or {@code uid=1000}. A bind mount takes options of the Docker Engine API,
 *     such as {@code CreateMountpoint}
 */
@RecordBuilder
public record Mount(
    MountType type,
    @Nullable String source,
    String target,
    boolean readOnly,
    @Nullable String propagation,
    @Nullable String driver,
    Map<String, String> driverOptions,
    Map<String, String> labels,
    boolean noCopy,
    long tmpfsBytes,
    int tmpfsMode,
    @Nullable String subpath,
    List<String> options)
    implements MountBuilder.With {

  /** The kinds of storage that can be mounted into a task. */
  public enum MountType {
    /** A file or directory of the node's host. */
    BIND,
    /** A named or anonymous volume that a volume driver manages. */
    VOLUME,
    /** A temporary file system in memory, which is discarded with the task. */
    TMPFS,
    /** A Windows named pipe. This type exists in Docker's API, but is not supported. */
    NPIPE,
    /**
     * A cluster volume of the Container Storage Interface. This type exists in Docker's API, but is
     * not supported.
     */
    CLUSTER
  }

  /**
   * {@return whether this mount is a named volume of the {@code local} driver} Such a volume keeps
   * its data on one node. When a task is replaced, its replacement can reuse the data on that node.
   *
   * @since 0.2.0
   */
  public boolean isLocalData() {
    return type == MountType.VOLUME && source != null && (driver == null || driver.equals("local"));
  }

  /**
   * Creates and validates a mount. Null lists and maps are treated as empty.
   *
   * @param type the kind of mount; null means {@link MountType#VOLUME}
   * @param source the host path of a bind mount or the name of a volume, or null for a tmpfs or an
   *     anonymous volume
   * @param target the absolute path inside the task
   * @param readOnly whether the task is prevented from writing to the mount
   * @param propagation the propagation mode of a bind mount, such as {@code rprivate}, or null for
   *     the default
   * @param driver the name of the volume driver; null means {@code local}
   * @param driverOptions the options of the volume driver
   * @param labels the labels that the volume receives if it is created for this mount
   * @param noCopy whether a new volume stays empty instead of being populated from the image
   * @param tmpfsBytes the size of a tmpfs in bytes, or 0 for no limit
   * @param tmpfsMode the permission bits of a tmpfs, or 0 for the default
   * @param subpath the directory within the volume to mount, or null for the whole volume
   * @param options additional mount options
   * @throws InvalidSpecException if the target is missing, a bind mount has no source, a tmpfs has
   *     a source, or the tmpfs size is negative
   * @since 0.2.0
   */
  public Mount {
    type = Copies.or(type, MountType.VOLUME);
    driverOptions = Copies.map(driverOptions);
    labels = Copies.map(labels);
    options = Copies.list(options);
    Check.of("Mount")
        .that(
            target != null && !target.isBlank(),
            Fault.Code.MISSING,
            "target",
            target,
            "an absolute path inside the task")
        .that(
            type != MountType.BIND || (source != null && !source.isBlank()),
            Fault.Code.MISSING,
            "source",
            source,
            "the host path of the bind mount")
        .that(
            type != MountType.TMPFS || source == null,
            Fault.Code.CONTRADICTION,
            "source",
            source,
            "no source on a tmpfs mount")
        .that(tmpfsBytes >= 0, "tmpfsBytes", tmpfsBytes, "0 (no limit) or more")
        .orThrow();
  }

  /**
   * {@return a writable bind mount of a path on the node's host}
   *
   * @param source the path on the host
   * @param target the absolute path inside the task
   * @throws InvalidSpecException if the source or the target is null or blank
   */
  public static Mount bind(String source, String target) {
    return MountBuilder.builder().type(MountType.BIND).source(source).target(target).build();
  }

  /**
   * {@return a writable mount of a named volume of the {@code local} driver}
   *
   * @param name the name of the volume
   * @param target the absolute path inside the task
   * @throws InvalidSpecException if the target is null or blank
   */
  public static Mount volume(String name, String target) {
    return MountBuilder.builder().type(MountType.VOLUME).source(name).target(target).build();
  }

  /** {@return a description that hides the values which could be passwords, as events do} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
