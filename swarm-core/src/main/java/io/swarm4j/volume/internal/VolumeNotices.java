package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.ImageVolumes;
import io.swarm4j.model.Constraint;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Notice;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.Volume;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Describes the data that the swarm does not protect, for {@code explain} and the doctor. */
public final class VolumeNotices {
  /** The paths of sockets, devices and the kernel's interfaces, which hold no data. */
  private static final Pattern NO_DATA = Pattern.compile(".*\\.sock|/(dev|proc|sys)(/.*)?");

  private VolumeNotices() {}

  /**
   * Returns the notices of all scopes, from the state of the whole swarm. A condition that is one
   * of the {@link VolumeFindings} is left out.
   */
  public static List<Notice> all(State state) {
    List<Notice> all = new ArrayList<>();
    for (Service service : state.services()) {
      if (!service.isRemoved() && !service.spec().task().container().mounts().isEmpty()) {
        all.addAll(ofMounts(state, service));
        if (!DataPolicies.isRequired(state, service.id(), service.spec())) {
          all.addAll(UnusedCopies.ofOlderSlots(state, service));
        }
      }
    }
    for (Volume copy : state.volumes()) {
      UnusedCopies.ofMovedSlot(state, copy)
          .filter(notice ->
              !VolumeCopies.of(state, copy).isRequired()
                  || VolumeFindings.of(state, copy).isEmpty())
          .ifPresent(all::add);
    }
    all.sort(Comparator.comparing(Notice::toString));
    return all;
  }

  /** Returns the notices about one service, and about the copies that its slots have left. */
  public static List<Notice> of(State state, Service service) {
    if (service.spec().task().container().mounts().isEmpty()) {
      return List.of();
    }
    List<Notice> all = new ArrayList<>(ofMounts(state, service));
    all.addAll(UnusedCopies.ofOlderSlots(state, service));
    VolumeIndex.claimedBy(state, service.scope(), service.name()).stream()
        .filter(copy -> isWrittenBy(state, copy, service))
        .map(Volume::name)
        .distinct()
        .flatMap(name -> VolumeIndex.named(state, service.scope(), name).stream())
        .forEach(copy -> UnusedCopies.ofMovedSlot(state, copy).ifPresent(all::add));
    return all;
  }

  private static boolean isWrittenBy(State state, Volume copy, Service service) {
    return copy.claims().stream()
        .filter(claim -> claim.service().equalsIgnoreCase(service.name()))
        .anyMatch(VolumeCopies.of(state, copy)::isWriter);
  }

  private static List<Notice> ofMounts(State state, Service service) {
    return Stream.of(
            ofBindMounts(state, service),
            ofImage(state, service),
            ofFollowers(state, service),
            UnusedCopies.ofNewerSlots(state, service))
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Returns a notice for each volume that the image of the service's latest task declares below a
   * mount.
   */
  private static List<Notice> ofImage(State state, Service service) {
    List<Mount> mounts = service.spec().task().container().mounts();
    return state.tasksOf(service.id()).stream()
        .filter(task -> task.status().container() != null)
        .max(Comparator.comparingLong(Task::generation))
        .map(task -> task.status().container())
        .map(ContainerStatus::imageVolumes)
        .orElse(List.of())
        .stream()
        .flatMap(path ->
            ImageVolumes.hiddenMount(path, mounts).stream()
                .map(mount -> ofImage(service, path, mount)))
        .toList();
  }

  private static Notice ofImage(Service service, String path, Mount mount) {
    return new Notice(
        Notice.Kind.IMAGE_VOLUME_BELOW_MOUNT,
        "service " + service.qualifiedName(),
        "the image declares a volume at "
            + path
            + ", so the files there are not in "
            + mount.source()
            + ", and are deleted with their task",
        "copy those files out of the running task, and then mount a volume at " + path);
  }

  /** Returns a notice for each copy from which running readers or jobs of the service are apart. */
  private static List<Notice> ofFollowers(State state, Service service) {
    Map<Volume, NavigableSet<String>> apart = new LinkedHashMap<>();
    for (Task task : state.tasksOf(service.id())) {
      if (task.isDesiredAlive() && task.state() == TaskState.RUNNING) {
        VolumeName.checked(state, task).stream()
            .filter(VolumeName::follows)
            .flatMap(
                name -> Stream.ofNullable(VolumeFindings.currentData(state, task, name).best()))
            .filter(copy -> !copy.home().equals(task.nodeId()) && VolumeCopies.isData(state, copy))
            .forEach(copy ->
                apart.computeIfAbsent(copy, first -> new TreeSet<>()).add(state.nameOf(task)));
      }
    }
    List<Notice> notices = new ArrayList<>();
    apart.forEach((copy, tasks) ->
        notices.add(
            new Notice(
                Notice.Kind.APART_FROM_DATA,
                "service " + service.qualifiedName(),
                (tasks.size() == 1
                        ? tasks.first() + " does"
                        : tasks.first() + " and " + (tasks.size() - 1) + " more tasks do")
                    + " not see the data of volume "
                    + copy.name()
                    + ", which is on node "
                    + copy.hostname(),
                "make sure that this node can take the service's tasks, and replace them with docker service update --force, or use shared storage")));
    return notices;
  }

  private static List<Notice> ofBindMounts(State state, Service service) {
    ServiceSpec spec = service.spec();
    return spec.task().container().mounts().stream()
        .filter(mount -> mount.type() == Mount.MountType.BIND && !mount.readOnly())
        .filter(mount -> !NO_DATA.matcher(String.valueOf(mount.source())).matches())
        .filter(mount -> !SharedStorage.isDeclared(spec, mount))
        .filter(mount -> canMove(spec) && DataPolicies.isRequired(state, service.id(), spec))
        .map(mount ->
            new Notice(
                Notice.Kind.UNPROTECTED_BIND_MOUNT,
                "service " + service.qualifiedName(),
                "the label swarm4j.moves.local-data=requires does not protect the bind mount of "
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
