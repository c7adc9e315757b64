package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.ADMINISTER;
import static io.swarm4j.engine.internal.Permission.READ;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.Volumes.Volume;
import io.swarm4j.agent.internal.EngineVolumeNames;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Filters;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.FilterJson;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.model.ConflictException;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.volume.internal.VolumeCatalog;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /volumes} for the volumes of the node's runtime or container engine. A manager also
 * serves the volumes that the swarm tracks on other nodes.
 */
public final class VolumeRoutes {
  private final Access access;

  public VolumeRoutes(Access access) {
    this.access = access;
  }

  public void addTo(Routes routes) {
    routes
        .addAsync("GET", "/volumes", READ, this::list)
        .addAsync("GET", "/volumes/{id}", READ, this::inspect)
        .addAsync("DELETE", "/volumes/{id}", ADMINISTER, this::remove)
        .addAsync("POST", "/volumes/prune", ADMINISTER, JsonStreams.pruning(this::prune));
  }

  private Volumes volumes() {
    return access.isOutsideSwarm() || access.isTenant()
        ? Volumes.NONE
        : access.local().nodes().volumes(access.seat().nodeId());
  }

  private CompletionStage<Response> list(Call call) {
    Filters filters = call.filters("dangling", "driver", "label", "name");
    StoredVolumes stored = new StoredVolumes(access);
    LocalEngine engine = access.engine();
    CompletionStage<ObjectNode> own =
        engine == null ? ofRuntime(filters) : ofEngine(engine, call, filters);
    return own.thenApply(answer -> {
      ArrayNode found = answer.get("Volumes") instanceof ArrayNode some ? some : Json.array();
      answer.set("Volumes", stored.addTo(found, filters));
      return Answers.json(answer);
    });
  }

  /** Lists the engine's volumes, of which the claimed ones do not count as dangling. */
  private CompletionStage<ObjectNode> ofEngine(LocalEngine engine, Call call, Filters filters) {
    if (filters.get("dangling").isEmpty()) {
      return engine.read(call);
    }
    boolean dangling = filters.booleanValue("dangling", true);
    VolumeProtection protection = new VolumeProtection(access);
    Map<String, Set<String>> others = FilterJson.read(call.query().get("filters", ""));
    others.remove("dangling");
    return engine
        .read(call)
        .thenCombine(
            engine.read(
                call.with(call.request().withParameter("filters", FilterJson.write(others)))),
            (matching, all) -> {
              Set<String> names = new HashSet<>();
              matching.path("Volumes").forEach(volume -> names.add(volume.path("Name").asText()));
              ArrayNode shown = matching.putArray("Volumes");
              for (JsonNode volume : all.path("Volumes")) {
                String name = volume.path("Name").asText();
                if (protection.covers(name) ? !dangling : names.contains(name)) {
                  shown.add(volume);
                }
              }
              return matching;
            });
  }

  private CompletionStage<ObjectNode> ofRuntime(Filters filters) {
    Predicate<String> claimed =
        filters.has("dangling") ? new VolumeProtection(access)::covers : _ -> false;
    Map<String, Long> uses = uses();
    return volumes()
        .list()
        .thenApply(all ->
            all.stream()
                .filter(each -> filters.matches("name", each.name()))
                .filter(_ -> filters.is("driver", "local"))
                .filter(_ -> filters.labels("label", Map.of()))
                .filter(each ->
                    !filters.has("dangling")
                        || filters.booleanValue("dangling", true)
                            != (uses.containsKey(each.name()) || claimed.test(each.name())))
                .toList())
        .thenApply(found -> {
          ObjectNode node = Json.object();
          node.set("Volumes", Json.list(found, VolumeRoutes::write));
          return node.putNull("Warnings");
        });
  }

  /** Returns the number of tasks on this node that mount each volume, keyed by volume name. */
  private Map<String, Long> uses() {
    TaskContainers containers = TaskContainers.of(access);
    return containers.here().stream()
        .flatMap(task -> VolumeCatalog.names(containers.view(), task).stream())
        .collect(Collectors.groupingBy(name -> name, Collectors.counting()));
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

  /** Returns this node's volumes with their reference counts, for {@code docker system df}. */
  CompletionStage<ArrayNode> withUses() {
    Map<String, Long> uses = uses();
    return volumes()
        .list()
        .thenApply(all ->
            Json.list(
                all,
                each -> {
                  ObjectNode node = write(each);
                  node.putObject("UsageData")
                      .put("RefCount", uses.getOrDefault(each.name(), 0L))
                      // The size is reported as unknown, because measuring it would require
                      // visiting every file.
                      .put("Size", -1);
                  return node;
                }));
  }

  private CompletionStage<Response> inspect(Call call) {
    String name = call.variable("id");
    StoredVolumes stored = new StoredVolumes(access);
    return own(call)
        .thenApply(own -> {
          if (own != null) {
            return Answers.json(stored.withStatus(own, stored.here(name)));
          }
          io.swarm4j.model.Volume found = stored.find(name);
          if (found == null) {
            throw missing(name);
          }
          return Answers.json(stored.write(found, name));
        });
  }

  /**
   * Returns the JSON of the requested volume on this node. The stage completes with null if this
   * node has no such volume.
   */
  private CompletionStage<@Nullable ObjectNode> own(Call call) {
    String name = call.variable("id");
    LocalEngine engine = access.engine();
    if (engine == null) {
      return volumes()
          .list()
          .thenApply(all ->
              all.stream()
                  .filter(each -> each.name().equals(name))
                  .findAny()
                  .map(VolumeRoutes::write)
                  .orElse(null));
    }
    return engine
        .answer(call)
        .thenApply(answer ->
            answer instanceof Response.Whole whole && whole.status() == 200
                ? Json.object(whole.body())
                : null);
  }

  /**
   * Handles a request to remove a volume. The data of a volume on this node is deleted directly. A
   * volume on another node is removed from the swarm's state through {@link StoredVolumes#release}.
   */
  private CompletionStage<Response> remove(Call call) {
    String name = call.variable("id");
    StoredVolumes stored = new StoredVolumes(access);
    io.swarm4j.model.Volume here = stored.here(name);
    if (here != null) {
      stored.requireUnused(here);
    }
    return removeOwn(call)
        .thenCompose(answer -> {
          if (answer.status() != 204 && answer.status() != 404) {
            return CompletableFuture.completedFuture(answer);
          }
          // A worker cannot release a volume, but can stop waiting for one that is missing.
          boolean wasAwaited = VolumeProtection.removed(access, name);
          io.swarm4j.model.Volume meant = answer.status() == 204 ? here : stored.find(name);
          if (answer.status() == 404
              && meant == null
              && !wasAwaited
              && !call.query().flag("force")) {
            throw missing(name);
          }
          return call.asCaller(() -> stored.release(meant)).thenApply(_ -> Answers.noContent());
        });
  }

  /**
   * Deletes the requested volume on this node. The response is 404 if this node has no such volume,
   * even if the client has set {@code force}.
   */
  private CompletionStage<Response> removeOwn(Call call) {
    String name = call.variable("id");
    LocalEngine engine = access.engine();
    if (engine == null) {
      return volumes().remove(name).thenApply(removed -> Response.empty(removed ? 204 : 404));
    }
    // Only a forced removal gets rid of a volume whose plugin fails.
    return engine
        .answer(call.with(call.request().withParameter("force", null)))
        .thenCompose(answer ->
            answer.status() >= 500 && call.query().flag("force")
                ? engine.answer(call)
                : CompletableFuture.completedFuture(answer))
        .thenCompose(answer ->
            answer.status() == 204 || answer.status() == 404
                ? removeParts(engine, name, answer)
                : CompletableFuture.completedFuture(answer));
  }

  /**
   * Deletes the parts of a volume that is gone, whose files would otherwise appear in a new volume
   * of that name. Returns the engine's first refusal, or else {@code answer}.
   */
  private static CompletionStage<Response> removeParts(
      LocalEngine engine, String name, Response answer) {
    return engine
        .read("/volumes")
        .thenCompose(all -> {
          CompletionStage<Response> result = CompletableFuture.completedFuture(answer);
          for (JsonNode volume : all.path("Volumes")) {
            String part = volume.path("Name").asText();
            if (!part.equals(name) && EngineVolumeNames.withoutPart(part).equals(name)) {
              result =
                  result.thenCompose(before ->
                      engine
                          .delete("/volumes/" + part)
                          .thenApply(
                              now -> now.status() == 204 || now.status() == 404 ? before : now));
            }
          }
          return result;
        });
  }

  private static ApiException missing(String name) {
    return new ApiException(404, "get " + name + ": no such volume");
  }

  /**
   * Removes this node's volumes that are neither used nor claimed. The volumes of tasks are named
   * volumes, so they are pruned only with the filter {@code all=true}.
   */
  private CompletionStage<Response> prune(Call call) {
    LocalEngine engine = access.engine();
    VolumeProtection protection = new VolumeProtection(access);
    if (engine != null) {
      return new EngineVolumePrune(engine, protection, call).run();
    }
    List<String> kept = new ArrayList<>();
    Filters filters = call.filters("all", "label", "label!");
    boolean all = filters.has("all") && filters.booleanValue("all", true);
    CompletionStage<List<Volume>> unwanted =
        all && filters.labels("label", Map.of())
            ? volumes().list()
            : CompletableFuture.completedFuture(List.of());
    Set<String> used = access.isOutsideSwarm() ? Set.of() : uses().keySet();
    return unwanted
        .thenCompose(found ->
            found.stream().allMatch(each -> used.contains(each.name()))
                ? CompletableFuture.completedFuture(found)
                // This fails on a worker that does not know its tasks yet.
                : Access.host(access.local()).state().caughtUp().thenApply(_ -> found))
        .thenCompose(found -> {
          CompletionStage<ArrayNode> removed = CompletableFuture.completedFuture(Json.array());
          for (Volume each : found) {
            if (used.contains(each.name())) {
              continue;
            }
            if (protection.covers(each.name())) {
              kept.add(each.name());
            } else {
              removed =
                  removed.thenCompose(
                      names -> call.asCaller(() -> removeIfUnused(each.name(), names)));
            }
          }
          return removed;
        })
        .thenApply(names -> VolumeProtection.report(call, names, 0, kept));
  }

  /**
   * Removes a volume and adds its name to {@code removed}. The volume is skipped if a task has
   * started to use it since it was listed.
   */
  private CompletionStage<ArrayNode> removeIfUnused(String name, ArrayNode removed) {
    return volumes()
        .remove(name)
        .thenApply(done -> done ? removed.add(name) : removed)
        .exceptionally(failure -> {
          if (Failures.cause(failure) instanceof ConflictException) {
            return removed;
          }
          throw new CompletionException(Failures.cause(failure));
        });
  }
}
