package io.swarm4j.engine.internal.routes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Filters;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Prunes the volumes of the node's engine, except the claimed ones. An engine cannot exclude
 * volumes by name. If it has any claimed volume, this class therefore selects the volumes by the
 * engine's rules, and removes them one by one.
 */
record EngineVolumePrune(LocalEngine engine, VolumeProtection protection, Call call) {
  private static final String ANONYMOUS = "com.docker.volume.anonymous";
  private static final String DANGLING = "/volumes?filters=%7B%22dangling%22%3A%5B%22true%22%5D%7D";

  CompletionStage<Response> run() {
    return engine
        .read("/volumes")
        .thenCompose(all ->
            volumes(all).map(EngineVolumePrune::name).anyMatch(protection::covers)
                ? engine.read(DANGLING).thenCompose(this::prune)
                : engine.answer(call));
  }

  private static Stream<JsonNode> volumes(JsonNode list) {
    return StreamSupport.stream(list.path("Volumes").spliterator(), false);
  }

  private static String name(JsonNode volume) {
    return volume.path("Name").asText();
  }

  private CompletionStage<Response> prune(ObjectNode dangling) {
    Filters filters = call.filters("all", "label", "label!");
    List<String> selected =
        volumes(dangling)
            .filter(volume -> isSelected(volume, filters))
            .map(EngineVolumePrune::name)
            .sorted()
            .toList();
    List<String> kept = selected.stream().filter(protection::covers).toList();
    List<String> unwanted = selected.stream().filter(name -> !protection.covers(name)).toList();
    CompletionStage<ObjectNode> usage =
        unwanted.isEmpty()
            ? CompletableFuture.completedFuture(Json.object())
            : engine.read("/system/df?type=volume").exceptionally(_ -> Json.object());
    Set<String> deleted = new LinkedHashSet<>();
    CompletionStage<?> done = usage;
    for (String name : unwanted) {
      done = done.thenCompose(_ -> delete(name)).thenApply(gone -> gone && deleted.add(name));
    }
    return done.thenCombine(
        usage,
        (_, sizes) ->
            VolumeProtection.report(
                call,
                Json.list(deleted, Json::text),
                volumes(sizes)
                    .filter(volume -> deleted.contains(name(volume)))
                    .mapToLong(volume -> Math.max(0, volume.at("/UsageData/Size").asLong()))
                    .sum(),
                kept));
  }

  /** Deletes a volume, unless it has since been claimed or a container has begun to use it. */
  private CompletionStage<Boolean> delete(String name) {
    return protection.covers(name)
        ? CompletableFuture.completedFuture(false)
        : engine.delete("/volumes/" + name).thenApply(answer -> answer.status() == 204);
  }

  private boolean isSelected(JsonNode volume, Filters filters) {
    Map<String, String> labels = new HashMap<>();
    volume
        .path("Labels")
        .properties()
        .forEach(label -> labels.put(label.getKey(), label.getValue().asText()));
    boolean named =
        !call.version().isAtLeast(1, 42)
            || !engine.newestKnown().isAtLeast(1, 42)
            || filters.booleanValue("all", false);
    return volume.path("Driver").asText().equals("local")
        && volume.path("Options").isEmpty()
        && (named || labels.containsKey(ANONYMOUS))
        && filters.labels("label", labels)
        && (filters.get("label!").isEmpty() || !filters.labels("label!", labels));
  }
}
