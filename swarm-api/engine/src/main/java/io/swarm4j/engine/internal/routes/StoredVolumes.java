package io.swarm4j.engine.internal.routes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.SwarmVolumes;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Filters;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Task;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ScopePolicies;
import io.swarm4j.volume.internal.VolumeCatalog;
import io.swarm4j.volume.internal.VolumeCopies;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the volumes that the swarm tracks on all nodes. A manager lists these volumes in
 * the Engine API together with the volumes of its own node.
 *
 * <p>Several nodes can have a volume with the same name, so a volume is listed as {@code
 * name@node}. The suffix is omitted for a volume on this node, and for a volume whose name is
 * unique in the swarm.
 */
final class StoredVolumes {
  private final @Nullable Swarm swarm;
  private final View view;
  private final String self;
  private final List<Volume> all;
  private final Map<NodeId, Map<VolumeId, List<Task>>> users = new HashMap<>();

  /**
   * Takes a snapshot of the swarm's volumes. The snapshot is empty on a worker, and on a manager
   * without a leader.
   */
  StoredVolumes(Access access) {
    swarm = access.isManager() && !access.seat().isLeaderless() ? access.joined() : null;
    view = swarm == null ? View.EMPTY : swarm.view();
    self = access.seat().nodeId();
    all = view.volumes();
  }

  boolean isHere(Volume volume) {
    return volume.home().toString().equals(self);
  }

  /** Returns the volume with the given name on this node, or null if there is none. */
  @Nullable Volume here(String name) {
    return all.stream()
        .filter(each -> isHere(each) && each.name().equals(name))
        .findAny()
        .orElse(null);
  }

  /**
   * Returns the volume that a client's name refers to, preferring the volume on this node. Returns
   * null if there is none.
   *
   * @throws ConflictException if several other nodes have a volume with that name
   */
  @Nullable Volume find(String name) {
    Volume own = here(name);
    return own != null ? own : VolumeCatalog.named(all, name);
  }

  void requireUnused(Volume volume) {
    VolumeCatalog.requireUnused(view, volume);
  }

  /**
   * Removes a volume from the swarm's state.
   *
   * <p>Does nothing if the volume is on this node and the state has no entry for it. Deleting the
   * volume's data may already have removed the entry.
   */
  CompletionStage<?> release(@Nullable Volume volume) {
    return swarm == null
            || volume == null
            || (isHere(volume) && swarm.knownView().volume(volume.id()) == null)
        ? CompletableFuture.completedFuture(null)
        : remove(swarm.volumes(), volume);
  }

  /**
   * Removes a volume from the swarm. A tenant's volume is deleted with its data, because a tenant
   * has no other way to delete the data. The data is kept if the volume belongs to the default
   * scope or to a scope that Swarm4J 0.3.0 created. In that case the swarm only forgets which node
   * stores the volume.
   */
  private CompletionStage<?> remove(SwarmVolumes volumes, Volume volume) {
    Scope scope = view.scopeNamed(volume.scope());
    String id = volume.id().toString();
    return scope != null && scope.featureLevel() >= ScopePolicies.LEVEL
        ? volumes.deleteAsync(id)
        : volumes.releaseAsync(id);
  }

  /**
   * Appends the swarm's volumes that pass the filters to the list of this node's volumes, and
   * returns that list.
   *
   * @param own this node's volumes, already filtered
   */
  ArrayNode addTo(ArrayNode own, Filters filters) {
    Set<String> listed = new HashSet<>();
    for (JsonNode each : own) {
      listed.add(each.path("Name").asText());
    }
    Map<String, Integer> copies = new HashMap<>();
    all.forEach(each -> copies.merge(each.name(), 1, Integer::sum));
    List<Volume> sorted = new ArrayList<>(all);
    sorted.sort(Comparator.comparing(Volume::qualifiedName));
    for (Volume volume : sorted) {
      boolean known = listed.contains(volume.name());
      boolean plain = isHere(volume) || (!known && copies.getOrDefault(volume.name(), 0) == 1);
      if (!(isHere(volume) && known) && passes(volume, filters)) {
        own.add(write(volume, plain ? volume.name() : volume.qualifiedName()));
      }
    }
    return own;
  }

  /**
   * Returns whether a volume passes the client's filters. For the {@code dangling} filter, a volume
   * counts as in use while it is recorded, even if no task currently mounts it.
   */
  private boolean passes(Volume volume, Filters filters) {
    return filters.matches("name", volume.name())
        && filters.is("driver", "local")
        && filters.labels("label", VolumeCopies.of(view, volume).labels())
        && !(filters.has("dangling") && filters.booleanValue("dangling", true));
  }

  ObjectNode write(Volume volume, String name) {
    ObjectNode json =
        Json.object()
            .put("CreatedAt", Json.time(volume.meta().createdAt()))
            .put("Driver", "local")
            .putNull("Labels")
            .put("Mountpoint", "")
            .put("Name", name)
            .putNull("Options")
            .put("Scope", isHere(volume) ? "local" : "global");
    Map<String, String> labels = VolumeCopies.of(view, volume).labels();
    if (!labels.isEmpty()) {
      labels.forEach(json.putObject("Labels")::put);
    }
    return withStatus(json, volume);
  }

  /**
   * Adds the volume's node, slots and tasks to the {@code Status} field, which the Engine API
   * reserves for driver-specific details.
   */
  ObjectNode withStatus(ObjectNode json, @Nullable Volume volume) {
    if (volume != null) {
      ObjectNode status = json.putObject("Status");
      status.put("Node", volume.hostname()).put("NodeID", volume.home().toString());
      ArrayNode slots = status.putArray("Slots");
      volume.claims().forEach(claim -> slots.add(claim.toString()));
      ArrayNode names = status.putArray("UsedBy");
      users
          .computeIfAbsent(volume.home(), node -> VolumeCatalog.usersOn(view, node))
          .getOrDefault(volume.id(), List.of())
          .forEach(task -> names.add(view.nameOf(task)));
    }
    return json;
  }
}
