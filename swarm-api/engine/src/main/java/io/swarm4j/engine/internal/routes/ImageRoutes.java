package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.DEPLOY;
import static io.swarm4j.engine.internal.Permission.READ;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Filters;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Digests;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.ImageReference;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Serves the image, prune and disk usage routes. On a node without a container engine there is no
 * image store, so the images are derived from the node's tasks.
 */
public final class ImageRoutes {
  private final Access access;
  private final VolumeRoutes volumes;
  private final DistributionRoute distribution;

  public ImageRoutes(Access access, VolumeRoutes volumes, FailedLookups lookups) {
    this.distribution = new DistributionRoute(access, lookups);
    this.access = access;
    this.volumes = volumes;
  }

  public void addTo(Routes routes) {
    routes
        .get("/images/json", READ, this::list)
        .get("/images/{name...}/json", READ, this::inspect)
        .addAsync("GET", "/distribution/{name...}/json", DEPLOY, distribution::answer)
        .addAsync("GET", "/system/df", READ, this::diskUse)
        .addAsync("POST", "/containers/prune", DEPLOY, nothingPruned("ContainersDeleted"))
        .addAsync("POST", "/images/prune", DEPLOY, nothingPruned("ImagesDeleted"))
        .addAsync("POST", "/build/prune", DEPLOY, nothingPruned("CachesDeleted"));
  }

  private Response list(Call call) {
    Filters filters = call.filters("reference");
    List<ObjectNode> found =
        images().values().stream()
            .filter(image -> filters.any("reference", wanted -> isNamed(image, wanted)))
            .toList();
    return Answers.json(Json.list(found, image -> image));
  }

  private static boolean isNamed(ObjectNode image, String wanted) {
    String tag = image.get("RepoTags").get(0).textValue();
    return tag.equals(wanted) || tag.substring(0, tag.lastIndexOf(':')).equals(wanted);
  }

  /**
   * Returns the JSON summaries of the images that this node's tasks use or have used, keyed by
   * image reference.
   */
  private Map<String, ObjectNode> images() {
    TaskContainers containers = TaskContainers.of(access);
    Map<String, ObjectNode> images = new TreeMap<>();
    Map<String, Integer> uses = new TreeMap<>();
    for (Task task : containers.here()) {
      String reference = containers.view().specOf(task).task().container().image();
      uses.merge(reference, 1, Integer::sum);
      images.computeIfAbsent(
          reference,
          each -> {
            ObjectNode node = Json.object().put("Id", Digests.imageId(each)).put("ParentId", "");
            node.putArray("RepoTags").add(tag(each));
            node.putArray("RepoDigests");
            return node.put("Created", task.meta().createdAt().getEpochSecond())
                .put("Size", 0)
                .put("SharedSize", -1)
                .putNull("Labels");
          });
    }
    images.forEach((reference, node) -> node.put("Containers", uses.get(reference)));
    return images;
  }

  /**
   * Returns the tag that Docker would show for an image reference. A reference with a digest has no
   * tag, and a reference with neither gets {@code :latest}.
   */
  private static String tag(String reference) {
    ImageReference image = new ImageReference(reference);
    return image.digest() == null ? image.tagged() : "<none>:<none>";
  }

  private Response inspect(Call call) {
    String name = call.variable("name");
    String tag = name.contains("@") ? name : tag(name);
    for (Map.Entry<String, ObjectNode> each : images().entrySet()) {
      ObjectNode image = each.getValue();
      String id = image.get("Id").textValue();
      if (each.getKey().equals(name)
          || image.get("RepoTags").get(0).textValue().equals(tag)
          || id.equals(name)
          || (name.length() >= 4 && id.startsWith("sha256:" + name))) {
        Instant created = Instant.ofEpochSecond(image.get("Created").longValue());
        return Answers.json(image.put("Created", Json.time(created)));
      }
    }
    throw new ApiException(404, "No such image: " + name);
  }

  /**
   * Returns a handler for a prune request that always reports that nothing was deleted. It serves
   * nodes without a container engine. Such a node has nothing to prune, because it has only the
   * containers and images that its tasks need.
   */
  private static Routes.AsyncHandler nothingPruned(String what) {
    Response report = Answers.json(Json.object().putNull(what).put("SpaceReclaimed", 0));
    return JsonStreams.pruning(_ -> CompletableFuture.completedFuture(report));
  }

  private CompletionStage<Response> diskUse(Call call) {
    ArrayNode images = Json.list(images().values(), image -> image);
    return volumes.withUses().thenApply(found -> DiskUsage.answer(call, images, found));
  }
}
