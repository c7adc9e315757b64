package io.swarm4j.volume.internal;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.Template;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.store.State;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The name of a node-local volume that one replica of a service mounts. The name may be a template,
 * whose placeholders are expanded as the node would expand them. Placeholders for secrets and
 * configs are not expanded, so that the content of a secret or config is never stored as part of a
 * name.
 *
 * @param written the source of the mount as written in the spec
 */
record VolumeName(ServiceId service, ServiceSpec spec, SlotKey slot, String written) {

  /** Returns the distinct names of all named local volumes that the slot mounts. */
  static List<VolumeName> of(ServiceId service, ServiceSpec spec, SlotKey slot) {
    return spec.task().container().mounts().stream()
        .filter(Mount::isLocalData)
        .map(Mount::source)
        .distinct()
        .map(source -> new VolumeName(service, spec, slot, source))
        .toList();
  }

  static List<VolumeName> of(State state, Task task) {
    return of(task.serviceId(), state.specOf(task), task.slot());
  }

  /** Returns the same mount of another slot of the service. */
  VolumeName in(SlotKey other) {
    return new VolumeName(service, spec, other, written);
  }

  /**
   * Returns the volume name with only the template placeholders for the service and the slot
   * expanded. Placeholders for the task and the node are left as they are, so the result is the
   * same for all tasks of the slot.
   */
  String source() {
    return new Values(null, null).expand(written);
  }

  /**
   * Returns whether the next task in the same slot will mount the same volume. That is not the case
   * if the volume's name contains the task's id or name.
   */
  boolean outlivesTask() {
    return !source().contains("{{.Task.");
  }

  /**
   * Checks whether the volume ties its slot to a node. A volume on a network file system does so
   * only if the service requires its home, which keeps an unfenced service from getting a second
   * writer. A labelled volume does so only if it {@linkplain LabelledVolumes may be local}.
   */
  boolean hasHome(State state, boolean required) {
    return isLabelled()
        ? LabelledVolumes.mayBeLocal(state, this)
        : required || mounts().noneMatch(SharedStorage::isNetworkVolume);
  }

  /** Checks whether the label of a single writer lists the volume. */
  boolean isLabelled() {
    return mounts().anyMatch(mount -> SharedStorage.isDeclared(spec, mount));
  }

  /** Checks whether the volume's options point to a device, a folder or a share. */
  boolean hasDevice() {
    return mounts()
        .anyMatch(mount -> mount.driverOptions().getOrDefault("device", "").contains("/"));
  }

  /**
   * Checks whether the engine keeps the data in the volume itself, and not in memory or on a
   * device.
   */
  boolean isPlain() {
    return mounts()
        .noneMatch(mount ->
            mount.driverOptions().containsKey("device") || SharedStorage.isNetworkVolume(mount));
  }

  boolean isWritten() {
    return mounts().anyMatch(mount -> !mount.readOnly());
  }

  /**
   * Checks whether the slot is a reader or a job, which {@linkplain FollowedData follow} a writer.
   * Global services never do.
   */
  boolean follows() {
    return slot instanceof SlotKey.Numbered && (!isWritten() || spec.mode().isJob());
  }

  Stream<Mount> mounts() {
    return spec.task().container().mounts().stream()
        .filter(mount -> written.equals(mount.source()));
  }

  /** Returns the volume name with its placeholders expanded for the given task and node. */
  String forTask(Task task, @Nullable Node node) {
    return new Values(task, node).expand(written);
  }

  /**
   * Supplies the values for the placeholders in a volume name. A placeholder whose value is not
   * known expands to itself.
   */
  private final class Values implements Template.Values {
    private final @Nullable Task task;
    private final @Nullable Node node;
    private boolean inVariable;

    Values(@Nullable Task task, @Nullable Node node) {
      this.task = task;
      this.node = node;
    }

    String expand(String text) {
      try {
        return text.contains("{{") ? Template.of(text).expand("source", this) : text;
      } catch (InvalidSpecException leftToTheNode) {
        return text;
      }
    }

    @Override
    public String field(String name) {
      String value =
          switch (name) {
            case "Service.ID" -> service.toString();
            case "Service.Name" -> spec.name();
            case "Task.Slot" -> slot.toString();
            case "Task.ID" -> task == null ? null : task.id().toString();
            case "Task.Name" -> task == null ? null : spec.name() + "." + slot + "." + task.id();
            default -> node == null ? null : ofNode(node, name);
          };
      return value == null ? "{{." + name + "}}" : value;
    }

    private String ofNode(Node of, String name) {
      return switch (name) {
        case "Node.ID" -> of.id().toString();
        case "Node.Hostname" -> of.description().hostname();
        case "Node.Platform.OS" -> of.description().platform().os();
        default -> of.description().platform().machine();
      };
    }

    @Override
    public Map<String, String> labels() {
      return spec.labels();
    }

    @Override
    public @Nullable String call(Template.Call call) {
      if (!call.function().equals("env")) {
        return "{{" + call.function() + " \"" + call.argument() + "\"}}";
      }
      String value = spec.task().container().env().get(call.argument());
      if (value == null || inVariable) {
        return value;
      }
      inVariable = true;
      String filled = expand(value);
      inVariable = false;
      return filled;
    }
  }

  /** Returns the volumes of a task that are {@linkplain #isChecked checked}. */
  static List<VolumeName> checked(State state, Task task) {
    return of(state, task).stream().filter(name -> name.isChecked(state, task.scope())).toList();
  }

  /**
   * Checks whether the volume's data is on one node. A Compose project shares its volumes among
   * nodes.
   */
  boolean isChecked(State state, String scope) {
    return !(ComposeProject.includes(spec) && scope.isEmpty())
        && isPlain()
        && outlivesTask()
        && hasHome(state, true);
  }
}
