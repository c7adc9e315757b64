package io.swarm4j.volume.internal;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.MountSources;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The storage to which the tasks of one slot write, as far as their spec identifies it.
 *
 * <p>A <em>place</em> is a host path, a volume's name or a volume's device, followed by a subpath.
 * Two places overlap if one contains the other. Places may contain credentials, and must not be
 * shown.
 *
 * @param written the places of all writable mounts
 * @param exclusive the places of the mounts for which the spec declares a single writer
 */
public record SharedStorage(List<String> written, List<String> exclusive) {
  private static final Pattern NETWORK_TYPE =
      Pattern.compile("nfs4?|cifs|smb3|ceph|glusterfs|lustre");
  private static final Pattern ADDRESS = Pattern.compile("(?:^|,)addr=([^,]+)");

  public static SharedStorage of(State state, Task task) {
    return of(task.serviceId(), specOf(state, task), task.slot());
  }

  /** Returns a task's spec with the parameters of its run, to which a mount can refer. */
  static ServiceSpec specOf(State state, Task task) {
    ServiceSpec spec = state.specOf(task);
    if (!spec.mode().isJob() || spec.task().container().mounts().isEmpty()) {
      return spec;
    }
    Service service = state.service(task.serviceId());
    JobStatus job = service == null ? null : service.job();
    return withParameters(spec, job == null ? null : job.run(task.iteration()));
  }

  /**
   * Adds the parameters of a run to the variables of a spec, or their defaults if the run is null.
   */
  static ServiceSpec withParameters(ServiceSpec spec, @Nullable JobRun run) {
    Map<String, String> env = new TreeMap<>(spec.task().container().env());
    env.putAll(JobVariables.of(spec, run));
    return spec.withTask(spec.task().withContainer(spec.task().container().withEnv(env)));
  }

  public static SharedStorage of(ServiceId service, ServiceSpec spec, SlotKey slot) {
    List<String> written = new ArrayList<>();
    List<String> exclusive = new ArrayList<>();
    for (Mount mount : spec.task().container().mounts()) {
      if (isWritable(mount)) {
        List<String> places = places(MountSources.of(service, spec, slot), mount);
        written.addAll(places);
        if (isDeclared(spec, mount)) {
          exclusive.addAll(places);
        }
      }
    }
    return new SharedStorage(written, exclusive);
  }

  /** Checks whether a task with this storage must not run beside a task with the other storage. */
  public boolean conflictsWith(SharedStorage other) {
    return overlap(exclusive, other.written) || overlap(written, other.exclusive);
  }

  private static boolean overlap(List<String> some, List<String> others) {
    return some.stream()
        .anyMatch(one ->
            others.stream().anyMatch(other -> one.startsWith(other) || other.startsWith(one)));
  }

  /** Checks whether a mount is a writable bind mount or a writable named volume. */
  public static boolean isWritable(Mount mount) {
    return !mount.readOnly()
        && mount.source() != null
        && !mount.source().isEmpty()
        && (mount.type() == Mount.MountType.BIND || mount.type() == Mount.MountType.VOLUME);
  }

  /** Checks whether the spec declares a single writer for the mount. */
  public static boolean isDeclared(ServiceSpec spec, Mount mount) {
    return FenceLabels.lists(spec, FenceLabels.SINGLE_WRITER, mount);
  }

  /** Checks whether the options of a volume name a network file system. */
  public static boolean isNetworkVolume(Mount mount) {
    return isNetworkType(mount.driverOptions().getOrDefault("type", ""));
  }

  /** Checks whether the option {@code type} of a volume names a network file system. */
  public static boolean isNetworkType(String type) {
    return NETWORK_TYPE.matcher(type).matches();
  }

  /** Returns the places of a mount, of which the last identifies the storage best. */
  static List<String> places(MountSources sources, Mount mount) {
    UnaryOperator<String> path =
        text ->
            FenceLabels.normalized(
                sources.expand(text + "/" + Objects.toString(mount.subpath(), "")));
    String source = path.apply(String.valueOf(mount.source()));
    if (mount.type() == Mount.MountType.BIND) {
      return List.of("path" + source);
    }
    String device = mount.driverOptions().get("device");
    if (device == null || !mount.isLocalData() || !device.contains("/")) {
      return List.of("volume" + source);
    }
    Matcher address = ADDRESS.matcher(mount.driverOptions().getOrDefault("o", ""));
    String server = device.startsWith(":") && address.find() ? address.group(1) : "";
    return List.of(
        "volume" + source,
        (isNetworkVolume(mount) ? "share" : "path") + path.apply(server + device));
  }
}
