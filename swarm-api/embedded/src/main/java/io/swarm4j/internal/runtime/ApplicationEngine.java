package io.swarm4j.internal.runtime;

import io.swarm4j.compose.Project;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskId;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The container engine of {@code docker()}, as a deployment uses it. No method blocks. */
public interface ApplicationEngine {

  /** Returns an object that is equal for all nodes of a swarm that share this engine. */
  Object identity();

  /** Checks whether the containers use networks that the swarm creates on this engine. */
  boolean hasOwnNetworks();

  /**
   * Pulls or builds the image of a service of the default scope.
   *
   * @param secrets returns the content of a secret of the build
   * @return a stage with a warning or an empty string, which fails if the build fails
   */
  CompletionStage<String> obtain(
      ServiceSpec service, Project.Image source, Function<String, Payload> secrets);

  /**
   * Lists the containers of tasks, and looks up images. The stage stays incomplete while the engine
   * does not answer.
   */
  CompletionStage<Survey> survey(Set<String> images);

  /**
   * What engines have at one moment.
   *
   * @param running the tasks whose containers exist and have not exited
   * @param exited the tasks whose containers have exited
   * @param imageOfTask the id of the image of each task's container. It includes the last task of a
   *     slot with Compose's meaning, even if its container has been removed
   * @param imageOfName the id of each requested image that is present
   */
  record Survey(
      Set<TaskId> running,
      Set<TaskId> exited,
      Map<TaskId, String> imageOfTask,
      Map<String, String> imageOfName) {

    public static final Survey EMPTY = new Survey(Set.of(), Set.of(), Map.of(), Map.of());

    /** Adds the containers of another engine. Images are dropped, because engines may disagree. */
    public Survey plus(Survey other) {
      return new Survey(
          union(running, other.running), union(exited, other.exited), Map.of(), Map.of());
    }

    private static Set<TaskId> union(Set<TaskId> one, Set<TaskId> other) {
      return Stream.concat(one.stream(), other.stream()).collect(Collectors.toSet());
    }
  }
}
