package io.swarm4j.docker.internal.container;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.exception.DockerException;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.internal.runtime.ContainerRuntimes.Inventory;
import io.swarm4j.model.Subnet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Lists the objects of an engine against which a deployment checks a stack. */
public final class EngineInventory {

  private EngineInventory() {}

  /** Lists the volumes and networks of an engine. This method does not block. */
  public static CompletionStage<Inventory> of(ContainerTools tools) {
    return tools
        .work()
        .call(() -> {
          Set<String> volumes = new HashSet<>();
          listAll(tools.engine(), "/volumes")
              .path("Volumes")
              .forEach(each -> volumes.add(each.path("Name").asText()));
          Map<String, List<Subnet>> networks = new HashMap<>();
          for (JsonNode network : listAll(tools.engine(), "/networks")) {
            networks.put(
                network.path("Name").asText(),
                network.path("IPAM").path("Config").findValuesAsText("Subnet").stream()
                    .filter(text -> text.contains("/"))
                    .map(Subnet::parse)
                    .toList());
          }
          return new Inventory(volumes, networks);
        });
  }

  private static JsonNode listAll(EngineConnection engine, String path) {
    EngineConnection.Answer answer = engine.get(path, Map.of());
    if (answer.status() != 200) {
      throw new DockerException(answer.json().toString(), answer.status());
    }
    return answer.json();
  }
}
