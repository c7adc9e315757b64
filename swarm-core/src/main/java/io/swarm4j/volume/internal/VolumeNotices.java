package io.swarm4j.volume.internal;

import io.swarm4j.model.Constraint;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Notice;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.State;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** Describes the data that the swarm does not protect, for {@code explain} and the doctor. */
public final class VolumeNotices {
  /** The paths of sockets, devices and the kernel's interfaces, which hold no data. */
  private static final Pattern NO_DATA = Pattern.compile(".*\\.sock|/(dev|proc|sys)(/.*)?");

  private VolumeNotices() {}

  /** Returns the notices of all scopes, from the state of the whole swarm. */
  public static List<Notice> all(State state) {
    return state.services().stream()
        .filter(service -> !service.isRemoved())
        .flatMap(service -> of(state, service).stream())
        .sorted(Comparator.comparing(Notice::toString))
        .toList();
  }

  /** Returns the notices about one service. */
  public static List<Notice> of(State state, Service service) {
    ServiceSpec spec = service.spec();
    return spec.task().container().mounts().stream()
        .filter(mount -> mount.type() == Mount.MountType.BIND && !mount.readOnly())
        .filter(mount -> !NO_DATA.matcher(String.valueOf(mount.source())).matches())
        .filter(mount -> !SharedStorage.isDeclared(spec, mount))
        .filter(mount -> canMove(spec) && DataPolicies.isRequired(state, service.id(), spec))
        .map(
            mount ->
                new Notice(
                    Notice.Kind.UNPROTECTED_BIND_MOUNT,
                    "service " + service.qualifiedName(),
                    "the policy requires does not protect the bind mount of "
                        + mount.source()
                        + " at "
                        + mount.target()
                        + ", so a task can start without that folder's data",
                    "use a named volume, constrain the service to one node, or mount the folder read-only"))
        .toList();
  }

  private static boolean canMove(ServiceSpec spec) {
    return !spec.mode().isGlobal()
        && spec.task().placement().constraints().stream()
            .filter(constraint -> constraint.operator() == Constraint.Operator.EQUAL)
            .noneMatch(constraint -> constraint.key().matches("(?i)node\\.(id|hostname)"));
  }
}
