package io.swarm4j.agent;

import io.swarm4j.model.ScopeId;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The named volumes that a runtime stores on its node. Volumes outlive the tasks that use them.
 * Implementations must be thread-safe.
 *
 * @since 0.2.0
 */
public interface Volumes {

  /** An empty set of volumes, for runtimes that do not manage volumes themselves. */
  Volumes NONE =
      new Volumes() {
        @Override
        public CompletionStage<List<Volume>> list() {
          return CompletableFuture.completedFuture(List.of());
        }

        @Override
        public CompletionStage<Boolean> remove(String name) {
          return CompletableFuture.completedFuture(false);
        }
      };

  /** Lists all volumes. The volumes of each runtime are ordered by name. */
  CompletionStage<List<Volume>> list();

  /**
   * Deletes a volume and all of its data.
   *
   * @return a stage that completes with whether the volume existed
   */
  CompletionStage<Boolean> remove(String name);

  /**
   * A named volume on this node.
   *
   * @param place the directory that contains the volume's files
   */
  record Volume(String name, Path place, Instant createdAt) {}

  /**
   * A named volume that a node holds, as {@link Runtime#heldVolumes} reports it.
   *
   * @param scope the scope that the volume belongs to; null for the default scope
   * @param name the name by which services mount it
   * @since 0.5.0
   */
  record Held(@Nullable ScopeId scope, String name) {}
}
