package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.exception.BadRequestException;
import io.swarm4j.compose.Project;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.ListedContainer;
import io.swarm4j.docker.internal.image.DeployedImages;
import io.swarm4j.docker.internal.image.ImageStore;
import io.swarm4j.internal.runtime.ApplicationEngine;
import io.swarm4j.internal.runtime.ApplicationEngine.Survey;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Serves the deployments of a swarm with {@code docker()} through the runtime of one node. */
public record DeploymentEngine(ManagedContainers managed) implements ApplicationEngine {

  private ContainerTools tools() {
    return managed.server().common();
  }

  @Override
  public Object identity() {
    return tools().images().record(); // The nodes of a swarm share one record for each engine.
  }

  @Override
  public boolean hasOwnNetworks() {
    return managed.server().networks().shared() != null;
  }

  @Override
  public CompletionStage<String> obtain(
      ServiceSpec service, Project.Image source, Function<String, Payload> secrets) {
    DeployedImages images = new DeployedImages(tools().engine(), tools().images(), tools().loop());
    return tools()
        .work()
        .call(() -> {
          try {
            return images.obtain(service, source, secrets);
          } catch (RuntimeException failure) {
            if (!EngineFailures.isOutage(failure)) {
              throw failure;
            }
            return service.name()
                + ": its image was neither pulled nor built, because the container engine does"
                + " not answer; deploy again when it does";
          }
        });
  }

  @Override
  public CompletionStage<Survey> survey(Set<String> images) {
    return managed
        .server()
        .inspections()
        .getRetryingServerErrors(
            "the survey for a deployment", () -> surveyNow(images), () -> true);
  }

  private Survey surveyNow(Set<String> names) {
    Set<TaskId> running = new HashSet<>();
    Set<TaskId> exited = new HashSet<>();
    Map<TaskId, String> ofTasks = managed.server().unnamed().imagesOfEndedTasks();
    for (ListedContainer container : ListedContainer.ofTasks(tools())) {
      if (!container.hasExited()) {
        // The labels suffice here, because the user may have renamed a container that runs.
        ContainerLabels.task(container.labels()).ifPresent(running::add);
      } else {
        container.ownTask().ifPresent(exited::add);
      }
      container.ownTask().ifPresent(task -> ofTasks.put(task, container.imageId()));
    }
    Map<String, String> ofNames = new HashMap<>();
    for (String name : names) {
      try {
        tools()
            .images()
            .find(name)
            .ifPresent(image -> ofNames.put(name, ImageStore.Image.of(image).id()));
      } catch (BadRequestException malformed) {
        // The tasks of this image report the error.
      }
    }
    return new Survey(running, exited, ofTasks, ofNames);
  }
}
