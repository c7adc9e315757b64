package io.swarm4j.internal.history;

import io.swarm4j.model.FieldChange;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.ManagerStatus;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.RecordText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Computes the fields that differ between two versions of a service or node, with sensitive values
 * hidden.
 */
public final class FieldChanges {
  private FieldChanges() {}

  /**
   * Returns the fields that differ between two service specs, with values redacted as {@link
   * Disclosure} specifies.
   */
  static List<FieldChange> of(ServiceSpec before, ServiceSpec after) {
    return RecordText.shownChanges(before, after).stream()
        .map(field -> shown(field, before.mode(), after.mode()))
        .toList();
  }

  private static FieldChange shown(FieldChange field, ServiceMode before, ServiceMode after) {
    if (field.path().equals("mode")
        && before instanceof ServiceMode.Replicated was
        && after instanceof ServiceMode.Replicated is) {
      return new FieldChange(
          "replicas", Integer.toString(was.replicas()), Integer.toString(is.replicas()));
    }
    return field;
  }

  private static boolean isHidden(FieldChange field) {
    return Disclosure.HIDDEN.equals(field.before()) || Disclosure.HIDDEN.equals(field.after());
  }

  static List<FieldChange> of(Node before, Node after) {
    List<FieldChange> fields = new ArrayList<>();
    add(fields, "state", before.status().state(), after.status().state());
    add(fields, "role", before.role(), after.role());
    add(fields, "leader", leads(before.manager()), leads(after.manager()));
    fields.addAll(RecordText.shownChanges(before.spec(), after.spec()));
    return fields;
  }

  static boolean leads(@Nullable ManagerStatus manager) {
    return manager != null && manager.leader();
  }

  static void add(
      List<FieldChange> fields, String path, @Nullable Object was, @Nullable Object is) {
    if (!Objects.equals(was, is)) {
      fields.add(new FieldChange(path, text(was), text(is)));
    }
  }

  private static @Nullable String text(@Nullable Object value) {
    return value == null ? null : value.toString();
  }

  /**
   * Formats field changes as a comma-separated text. For a field with a hidden value, the text says
   * only that the field changed.
   */
  static String text(List<FieldChange> fields) {
    return fields.stream()
        .map(field -> isHidden(field) ? field.path() + " changed" : field.toString())
        .collect(Collectors.joining(", "));
  }
}
