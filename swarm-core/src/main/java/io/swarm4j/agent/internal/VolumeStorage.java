package io.swarm4j.agent.internal;

import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.Volumes;
import io.swarm4j.archive.internal.Archive;
import io.swarm4j.model.ScopeId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A runtime's access to the files of its local volumes. The agent builds archives, restores and
 * moves from these operations, and runs only one of them at a time for each volume.
 *
 * <p>The methods block on the {@link #threads}, and should end soon after an interrupt. The message
 * of an exception is shown to the user. Implementations must be thread-safe.
 */
public interface VolumeStorage {
  /**
   * A runtime that has storages. A public runtime returns one from {@link Runtime#volumes} instead.
   */
  interface Provider {
    /**
     * Returns the volumes of a runtime whose engine lists and deletes them, and that has this
     * storage.
     */
    static Volumes ofEngine(VolumeStorage storage) {
      record OfEngine(VolumeStorage storage) implements Volumes, Provider {
        @Override
        public CompletionStage<List<Volume>> list() {
          return NONE.list();
        }

        @Override
        public CompletionStage<Boolean> remove(String name) {
          return NONE.remove(name);
        }

        @Override
        public List<VolumeStorage> storages(String image, boolean ofProject) {
          return List.of(storage);
        }
      }
      return new OfEngine(storage);
    }

    /**
     * Returns the storages of a runtime, beginning with the one that a task would use.
     *
     * @param image the task's image, or an empty string if it is unknown
     * @param ofProject whether the task belongs to a project with Compose's meaning
     */
    List<VolumeStorage> storages(String image, boolean ofProject);

    /** Returns the storages of any runtime, of which there may be none. */
    static List<VolumeStorage> of(Runtime runtime, String image, boolean ofProject) {
      Object source = runtime instanceof Provider ? runtime : runtime.volumes();
      return source instanceof Provider provider ? provider.storages(image, ofProject) : List.of();
    }
  }

  /**
   * A volume of a scope.
   *
   * @param scope the name of the scope, which is empty for the default scope
   * @param scopeId the id of the scope, or null for the default scope
   * @param name the name by which services mount the volume
   */
  record Name(String scope, @Nullable ScopeId scopeId, String name) {}

  /**
   * What another node needs to create the same volume, apart from its files.
   *
   * @param labels the labels, without those that the storage derives from the name and the parts
   * @param parts the folders that are stored as further volumes, as paths relative to the root
   * @param foreign why the swarm must not move or overwrite the files, or an empty string
   */
  record Layout(Map<String, String> labels, List<String> parts, String foreign) {}

  /**
   * A container that has the volume or one of its parts, and has not certainly ended.
   *
   * @param name the name by which an operator finds the container
   * @param task the id of the container's task, or an empty string if it runs no task
   * @param writes whether the container can write now, which a paused one cannot
   */
  record User(String name, String task, boolean writes) {}

  /** Names the kind of this storage. A volume moves only between storages of one kind. */
  String kind();

  /**
   * Returns the threads for the other methods, or null in a simulation, where nothing may block.
   */
  @Nullable Executor threads();

  /** Describes a volume without creating it. The result is empty if the volume does not exist. */
  Optional<Layout> describe(Name volume) throws IOException;

  /** Lists the users of a volume. A storage whose only users are this node's tasks returns none. */
  List<User> users(Name volume) throws IOException;

  /**
   * Returns the files of a volume with those of its parts, beginning with the root folder. Reading
   * them follows no link. It fails if the volume or a part is missing, and creates neither. It also
   * fails at its end if a container has begun to write meanwhile.
   */
  Archive read(Name volume) throws IOException;

  /**
   * Creates a volume with files, and returns once the files would survive a loss of power. After a
   * failure or a crash, whatever remains as a volume has the given labels.
   *
   * @throws IOException if the volume exists already
   */
  void create(Name volume, Layout layout, Archive files) throws IOException;

  /**
   * Deletes a volume with its parts, and whatever an interrupted {@link #create} has left. It does
   * nothing if there is no such volume, and fails if a running container uses the volume.
   */
  void delete(Name volume) throws IOException;
}
