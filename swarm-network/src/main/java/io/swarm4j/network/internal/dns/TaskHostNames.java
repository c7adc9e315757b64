package io.swarm4j.network.internal.dns;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.ContainerHostName;
import io.swarm4j.model.internal.SpareHostName;
import io.swarm4j.model.internal.Template;
import io.swarm4j.store.State;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the host names of tasks, in lower case. A task may pass its host name to its peers, so
 * these names must resolve.
 */
final class TaskHostNames {
  /**
   * Matches the prefix of a host name template that is the same for all tasks of a service. The
   * prefix consists of literal text and the placeholders for the service's name and id.
   */
  private static final Pattern COMMON_PREFIX =
      Pattern.compile("(?:[^{]++|\\{\\{ *\\.Service\\.(?:Name|ID) *}}){0,100}+");

  /**
   * The limit on a template's length and on the work to expand it. It is low because the DNS server
   * expands the template for every task.
   */
  private static final int MAX_WORK = 100_000;

  private TaskHostNames() {}

  /**
   * Returns the host name of a task and the other forms that the task's container can get. They may
   * be shortened, have hyphens instead of dots, or be the {@link SpareHostName}. Returns an empty
   * list if the name cannot be computed.
   */
  static List<String> of(State state, Service service, Task task) {
    ServiceSpec spec = service.specAt(task.specVersion());
    if (spec == null) {
      return List.of();
    }
    String template = spec.task().container().hostname();
    String told =
        template == null
            ? state.nameOf(task)
            : expand(template, service, spec, field -> field(field, state, task));
    if (told == null) {
      return List.of();
    }
    String name = NameIndex.lower(told);
    String ofContainer = ContainerHostName.of(name, template != null);
    String spare =
        template == null ? NameIndex.lower(SpareHostName.of(service.name(), task.id())) : name;
    return Stream.of(name, ofContainer, spare).distinct().toList();
  }

  /**
   * Returns the prefix that the host names of all tasks of a spec share, or null if the spec sets
   * no host name.
   */
  static @Nullable String prefix(Service service, ServiceSpec spec) {
    String template = spec.task().container().hostname();
    if (template == null) {
      return null;
    }
    Matcher alike = COMMON_PREFIX.matcher(template);
    String begin = alike.lookingAt() ? expand(alike.group(), service, spec, _ -> "") : null;
    return begin == null ? "" : ContainerHostName.of(NameIndex.lower(begin.stripTrailing()), true);
  }

  /**
   * Returns the service name that a default host name is derived from, such as {@code web} for
   * {@code web-2}.
   */
  static String serviceOf(String name) {
    return name.substring(0, Math.max(0, Math.max(name.lastIndexOf('-'), name.lastIndexOf('.'))));
  }

  private static String field(String name, State state, Task task) {
    Node node = task.nodeId() == null ? null : state.node(task.nodeId());
    NodeDescription machine = node == null ? NodeDescription.UNKNOWN : node.description();
    return switch (name) {
      case "Node.ID" -> String.valueOf(task.nodeId());
      case "Node.Hostname" -> machine.hostname();
      case "Node.Platform.OS" -> machine.platform().os();
      case "Node.Platform.Architecture" -> machine.platform().machine();
      case "Task.ID" -> task.id().toString();
      case "Task.Name" -> state.nameOf(task) + "." + task.id();
      case "Task.Slot" -> task.slot().toString();
      default -> throw new IllegalArgumentException(name);
    };
  }

  /**
   * Expands a host name template. Returns null if the template is invalid or too large, or if it
   * reads a variable or file, which the DNS server does not have.
   */
  private static @Nullable String expand(
      String template, Service service, ServiceSpec spec, UnaryOperator<String> ofTask) {
    Template.Values values =
        new Template.Values() {
          @Override
          public String field(String name) {
            return switch (name) {
              case "Service.ID" -> service.id().toString();
              case "Service.Name" -> spec.name();
              default -> ofTask.apply(name);
            };
          }

          @Override
          public Map<String, String> labels() {
            return spec.labels();
          }

          @Override
          public @Nullable String call(Template.Call call) {
            return null;
          }
        };
    if (template.length() > MAX_WORK) {
      return null;
    }
    try {
      Template read = Template.of(template);
      return read.calls().isEmpty()
          ? read.expand("task.container.hostname", values, new Template.Budget(MAX_WORK, MAX_WORK))
          : null;
    } catch (InvalidSpecException noValue) {
      return null;
    }
  }
}
