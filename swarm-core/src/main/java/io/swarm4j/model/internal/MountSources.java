package io.swarm4j.model.internal;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Expands the placeholders in the source of a mount, as a node would. A placeholder whose value is
 * not known expands to itself. So do those for secrets and configs, because their content must
 * never be stored as part of a name.
 */
public record MountSources(
    ServiceId service,
    ServiceSpec spec,
    @Nullable SlotKey slot,
    @Nullable Task task,
    @Nullable Node node) {
  /** The placeholder for the slot, as it remains in a source that was expanded without a slot. */
  public static final String SLOT = "{{.Task.Slot}}";

  /** Returns an expander for the placeholders of the service and, if it is not null, the slot. */
  public static MountSources of(ServiceId service, ServiceSpec spec, @Nullable SlotKey slot) {
    return new MountSources(service, spec, slot, null, null);
  }

  /** Checks whether a mount is a named local volume or a bind mount. */
  public static boolean isOnNode(Mount mount) {
    return mount.type() == Mount.MountType.BIND
        || (mount.isLocalData() && !"".equals(mount.source()));
  }

  /** Returns the name under which the swarm records a volume, or the path of a bind folder. */
  public String nameOf(Mount mount) {
    String source = expand(String.valueOf(mount.source()));
    if (mount.type() != Mount.MountType.BIND) {
      return source;
    }
    String folder = FenceLabels.normalized(source);
    return folder.substring(0, Math.max(1, folder.length() - 1));
  }

  public String expand(String text) {
    // Parsing would dominate the cost of the usual template, which has only this placeholder.
    String simple =
        slot == null || !text.contains(SLOT) ? text : text.replace(SLOT, slot.toString());
    return simple.contains("{{") ? expand(text, true) : simple;
  }

  private String expand(String text, boolean withVariables) {
    try {
      return text.contains("{{")
          ? Template.of(text).expand("source", new Values(this, withVariables))
          : text;
    } catch (InvalidSpecException leftToTheNode) {
      return text;
    }
  }

  private record Values(MountSources of, boolean expandsVariables) implements Template.Values {
    @Override
    public String field(String name) {
      Task task = of.task;
      Node node = of.node;
      String value =
          switch (name) {
            case "Service.ID" -> of.service.toString();
            case "Service.Name" -> of.spec.name();
            case "Task.Slot" -> of.slot == null ? null : of.slot.toString();
            case "Task.ID" -> task == null ? null : task.id().toString();
            case "Task.Name" ->
                task == null ? null : of.spec.name() + "." + task.slot() + "." + task.id();
            default -> node == null ? null : ofNode(node, name);
          };
      return value == null ? "{{." + name + "}}" : value;
    }

    private static String ofNode(Node node, String name) {
      return switch (name) {
        case "Node.ID" -> node.id().toString();
        case "Node.Hostname" -> node.description().hostname();
        case "Node.Platform.OS" -> node.description().platform().os();
        default -> node.description().platform().machine();
      };
    }

    @Override
    public Map<String, String> labels() {
      return of.spec.labels();
    }

    @Override
    public @Nullable String call(Template.Call call) {
      if (!call.function().equals("env")) {
        return "{{" + call.function() + " \"" + call.argument() + "\"}}";
      }
      String value = of.spec.task().container().env().get(call.argument());
      return value == null || !expandsVariables ? value : of.expand(value, false);
    }
  }
}
