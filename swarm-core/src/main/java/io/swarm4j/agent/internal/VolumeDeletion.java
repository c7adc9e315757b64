package io.swarm4j.agent.internal;

import io.swarm4j.model.ScopeId;
import org.jspecify.annotations.Nullable;

/**
 * The leader's order to a node to delete a volume. The order is repeated until the node confirms
 * it.
 *
 * @param scope the scope of the tenant that owns the volume, or null if the volume belongs to no
 *     tenant
 * @param volume the volume's name, or an empty string to delete all volumes of the tenant
 * @param revision the revision at which the deletion was ordered, which distinguishes it from a
 *     later order for the same name
 */
public record VolumeDeletion(@Nullable ScopeId scope, String volume, long revision) {
  /** Parses a request to delete a volume from the string that {@link #text} returns. */
  public static VolumeDeletion parse(String text) {
    String[] parts = text.split("/", 3);
    return new VolumeDeletion(
        parts[1].isEmpty() ? null : ScopeId.parse(parts[1]), parts[2], Long.parseLong(parts[0]));
  }

  /**
   * Returns this request to delete a volume in its wire format, {@code <revision>/<scope
   * id>/<volume>}.
   */
  public String text() {
    return revision + "/" + (scope == null ? "" : scope.toString()) + "/" + volume;
  }
}
