package io.swarm4j.internal.runtime;

import io.swarm4j.compose.Project;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ScopeId;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds and pushes images on the container engine of a node in this process. */
public interface ImageBuilder {
  /**
   * One build.
   *
   * @param repository the repository in which the engine keeps the image
   * @param pushTo the name to push, or an empty string for no push
   * @param scope the scope that may run the image, or null for the default scope
   * @param secrets returns the content of a secret of the build
   * @param logins the scope's logins by their registry
   */
  record Request(
      String repository,
      String pushTo,
      @Nullable ScopeId scope,
      Project.Build section,
      String platform,
      Function<String, Payload> secrets,
      Map<String, Payload> logins) {}

  boolean isOpen();

  /** Returns a value that is equal for builders on the same engine. */
  Object identity();

  /**
   * Builds an image, and returns the name for a service's spec. This method blocks, and ends the
   * build if its thread is interrupted.
   *
   * @throws io.swarm4j.model.SwarmException with the last output if the build or the push fails
   */
  String build(Request request, Consumer<String> output) throws InterruptedException;
}
