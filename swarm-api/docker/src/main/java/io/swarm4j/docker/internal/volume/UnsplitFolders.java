package io.swarm4j.docker.internal.volume;

import com.github.dockerjava.api.command.InspectVolumeResponse;
import io.swarm4j.docker.internal.client.ArchiveRequest;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.volume.VolumeHelpers.Helper;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the folders of unpacked volumes that have files although they are no parts. An archive of
 * another program does not say where an image declares a {@code VOLUME}, so a new and empty part
 * would hide the restored files. This class is thread-safe, and its methods block.
 */
public final class UnsplitFolders {
  private final EngineConnection engine;
  private final VolumeHelpers helpers;

  /** The folders that were found, each after the unique label of its volume. */
  private final Set<String> found = ConcurrentHashMap.newKeySet();

  public UnsplitFolders(EngineConnection engine, VolumeHelpers helpers) {
    this.engine = engine;
    this.helpers = helpers;
  }

  /**
   * Checks whether a task must mount a folder of a volume as a subpath, instead of a new part.
   *
   * @throws io.swarm4j.agent.TaskFailure if it must, but the engine does not support subpaths
   */
  public boolean contains(InspectVolumeResponse volume, String path) {
    String creation = EngineVolumes.labels(volume).get(EngineVolumeStorage.UNPACKED);
    if (creation == null
        || !(found.contains(creation + path) || hasFiles(volume.getName(), path))) {
      return false;
    }
    found.add(creation + path);
    if (!engine.supportsApi(1, 45)) {
      throw EngineFailures.startFailed(
          "the image declares a VOLUME at the folder "
              + path
              + " of the volume "
              + volume.getName()
              + ", which would hide the restored files there; upgrade to Docker Engine 26, or run docker volume create --label "
              + VolumeParts.PATH
              + "="
              + path
              + " "
              + volume.getName()
              + VolumeParts.suffix(path)
              + " at the engine while the service is stopped, and restore the archive again");
    }
    return true;
  }

  private boolean hasFiles(String volume, String path) {
    try (Helper helper = helpers.open(List.of(volume), true);
        ArchiveRequest request = helper.request("/" + Helper.folder(0) + "/" + path)) {
      request
          .download()
          .forEach((entry, _) -> {
            if (entry.path().contains("/")) {
              throw new DirectoryNotEmptyException(path); // One file is enough.
            }
          });
      return false;
    } catch (DirectoryNotEmptyException _) {
      return true;
    } catch (NoSuchFileException _) {
      return false;
    } catch (IOException failure) {
      throw EngineFailures.startFailed(
          "the folder "
              + path
              + " of the volume "
              + volume
              + " could not be checked: "
              + failure.getMessage());
    }
  }
}
