package io.swarm4j.process;

import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.os.internal.LocalFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Manages volumes that are stored as subfolders of one folder.
 *
 * @param root the parent folder of the volumes, which does not exist until the first volume is
 *     created
 */
record VolumeFolders(Path root, BlockingWork work, VolumeStorage.Provider files)
    implements Volumes, VolumeStorage.Provider {
  @Override
  public List<VolumeStorage> storages(String image, boolean ofProject) {
    return files.storages(image, ofProject);
  }

  @Override
  public CompletionStage<List<Volume>> list() {
    return work.call(this::read);
  }

  private List<Volume> read() throws IOException {
    List<Volume> found = new ArrayList<>();
    if (Files.isDirectory(root)) {
      try (DirectoryStream<Path> folders = Files.newDirectoryStream(root, Files::isDirectory)) {
        for (Path folder : folders) {
          found.add(
              new Volume(
                  folder.getFileName().toString(),
                  folder,
                  Files.readAttributes(folder, BasicFileAttributes.class)
                      .creationTime()
                      .toInstant()));
        }
      }
    }
    found.sort(Comparator.comparing(Volume::name));
    return found;
  }

  @Override
  public CompletionStage<Boolean> remove(String name) {
    return work.call(() -> delete(name));
  }

  /** Deletes a volume on the calling thread, and returns whether it existed. */
  boolean delete(String name) throws IOException {
    // Search the existing volumes instead of resolving the name, so that a name such as ".." cannot
    // act as a path.
    for (Volume each : read()) {
      if (each.name().equals(name)) {
        LocalFiles.deleteTree(each.place());
        Files.deleteIfExists(FolderStorage.labelOf(each.place()));
        return true;
      }
    }
    return false;
  }
}
