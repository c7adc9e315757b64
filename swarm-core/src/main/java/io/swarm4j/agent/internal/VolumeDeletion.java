package io.swarm4j.agent.internal;

import io.swarm4j.model.ScopeId;
import org.jspecify.annotations.Nullable;

/**
 * An order to a node to delete data. It is repeated until the node has confirmed it.
 *
 * @param scope null for the default scope
 * @param volume its name; empty for all volumes of a named scope
 * @param revision when it was ordered, which tells it from a later order for the same name
 */
public record VolumeDeletion(@Nullable ScopeId scope, String volume, long revision) {
  /** Reads {@link #text}. */
  public static VolumeDeletion parse(String text) {
    String[] parts = text.split("/", 3);
    return new VolumeDeletion(
        parts[1].isEmpty() ? null : ScopeId.parse(parts[1]), parts[2], Long.parseLong(parts[0]));
  }

  /** The form in which it is sent. */
  public String text() {
    return revision + "/" + (scope == null ? "" : scope.toString()) + "/" + volume;
  }
}
