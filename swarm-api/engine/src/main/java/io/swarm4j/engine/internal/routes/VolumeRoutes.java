package io.swarm4j.engine.internal.routes;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.Volumes.Volume;
import io.swarm4j.engine.http.Response;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Errors;
import io.swarm4j.engine.internal.Filters;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.engine.json.Json;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Mount;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Serves {@code /volumes} on a node without a container engine. */
public final class VolumeRoutes {
  private final Access access;

  public VolumeRoutes(Access access) {
    this.access = access;
  }

  public void addTo(Routes routes) {
    routes
        .later("GET", "/volumes", this::list)
        .later("GET", "/volumes/{id}", this::inspect)
        .later("DELETE", "/volumes/{id}", this::remove)
        .later("POST", "/volumes/prune", this::prune);
  }

  private Volumes volumes() {
    return access.isAlone() ? Volumes.NONE : access.local().nodes().volumes(access.seat().nodeId());
  }

  private CompletionStage<Response> list(Call call) {
    Filters filters = call.filters("dangling", "driver", "label", "name");
    Map<String, Long> uses = uses();
    return volumes()
        .list()
        .thenApply(
            all ->
                all.stream()
                    .filter(each -> filters.matches("name", each.name()))
                    .filter(each -> filters.is("driver", "local"))
                    .filter(each -> filters.labels("label", Map.of()))
                    .filter(
                        each ->
                            !filters.has("dangling")
                                || filters.truth("dangling", true) != uses.containsKey(each.name()))
                    .toList())
        .thenApply(
            found -> {
              ObjectNode node = Json.object();
              node.set("Volumes", Json.list(found, VolumeRoutes::write));
              return Answers.json(node.putNull("Warnings"));
            });
  }

  /** How many tasks have each volume. */
  private Map<String, Long> uses() {
    TaskContainers containers = TaskContainers.of(access);
    return containers.here().stream()
        .flatMap(
            task -> containers.view().specOf(task).task().container().mounts().stream().distinct())
        .filter(Mount::isLocalData)
        .collect(Collectors.groupingBy(m -> String.valueOf(m.source()), Collectors.counting()));
  }

  private static ObjectNode write(Volume volume) {
    return Json.object()
        .put("CreatedAt", Json.time(volume.createdAt()))
        .put("Driver", "local")
        .putNull("Labels")
        .put("Mountpoint", volume.place().toString())
        .put("Name", volume.name())
        .putNull("Options")
        .put("Scope", "local");
  }

  /** For {@code docker system df}. */
  CompletionStage<ArrayNode> withUses() {
    Map<String, Long> uses = uses();
    return volumes()
        .list()
        .thenApply(
            all ->
                Json.list(
                    all,
                    each -> {
                      ObjectNode node = write(each);
                      node.putObject("UsageData")
                          .put("RefCount", uses.getOrDefault(each.name(), 0L))
                          .put("Size", -1); // which would take a look at every file
                      return node;
                    }));
  }

  private CompletionStage<Response> inspect(Call call) {
    String name = call.variable("id");
    return volumes()
        .list()
        .thenApply(
            all ->
                all.stream()
                    .filter(each -> each.name().equals(name))
                    .findAny()
                    .map(each -> Answers.json(write(each)))
                    .orElseThrow(() -> missing(name)));
  }

  private CompletionStage<Response> remove(Call call) {
    String name = call.variable("id");
    boolean force = call.query().flag("force");
    return volumes()
        .remove(name)
        .thenApply(
            removed -> {
              if (!removed && !force) {
                throw missing(name);
              }
              return Answers.noContent();
            });
  }

  private static ApiException missing(String name) {
    return new ApiException(404, "get " + name + ": no such volume");
  }

  /** Volumes of tasks have names, and go only if a client asks for all. */
  private CompletionStage<Response> prune(Call call) {
    Filters filters = call.filters("all", "label", "label!");
    boolean all = filters.has("all") && filters.truth("all", true);
    CompletionStage<List<Volume>> unwanted =
        all && filters.labels("label", Map.of())
            ? volumes().list()
            : CompletableFuture.completedFuture(List.of());
    Set<String> used = access.isAlone() ? Set.of() : uses().keySet();
    return unwanted
        .thenCompose(
            found -> {
              CompletionStage<ArrayNode> removed = CompletableFuture.completedFuture(Json.array());
              for (Volume each : found) {
                if (!used.contains(each.name())) {
                  removed = removed.thenCompose(names -> removeIfUnused(each.name(), names));
                }
              }
              return removed;
            })
        .thenApply(
            names -> {
              ObjectNode node = Json.object();
              node.set("VolumesDeleted", names);
              return Answers.json(node.put("SpaceReclaimed", 0));
            });
  }

  /** A task may have come to use it meanwhile. */
  private CompletionStage<ArrayNode> removeIfUnused(String name, ArrayNode removed) {
    return volumes()
        .remove(name)
        .thenApply(done -> done ? removed.add(name) : removed)
        .exceptionally(
            failure -> {
              if (Errors.cause(failure) instanceof ConflictException) {
                return removed;
              }
              throw new CompletionException(Errors.cause(failure));
            });
  }
}
