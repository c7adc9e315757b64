package io.swarm4j.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.swarm4j.agent.internal.FileRequest;
import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.archive.internal.Archive;
import io.swarm4j.archive.internal.FolderArchives;
import io.swarm4j.archive.internal.FolderWriter;
import io.swarm4j.model.ScopeId;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives the agent access to the files of volumes that are folders. A hidden file beside a folder
 * has the id of the transfer that has created it, which is the only label that is kept.
 *
 * @param roots returns the parent folder of a scope's volumes
 */
record FolderStorage(String kind, Executor threads, Function<@Nullable ScopeId, Path> roots)
    implements VolumeStorage {

  /** Returns the file with the label of a volume's folder. */
  static Path labelOf(Path folder) {
    return folder.resolveSibling("." + folder.getFileName() + ".transfer");
  }

  private Path folder(Name volume) throws IOException {
    Path root = roots.apply(volume.scopeId()).toAbsolutePath();
    Path folder = root.resolve(volume.name()).normalize();
    if (!root.normalize().equals(folder.getParent())) {
      throw new IOException("the name " + volume.name() + " is not that of a folder");
    }
    return folder;
  }

  @Override
  public Optional<Layout> describe(Name volume) throws IOException {
    Path folder = folder(volume);
    if (Files.notExists(folder, NOFOLLOW_LINKS)) {
      return Optional.empty();
    }
    Map<String, String> labels =
        Files.exists(labelOf(folder))
            ? Map.of(FileRequest.TRANSFER, Files.readString(labelOf(folder)))
            : Map.of();
    boolean isOwn =
        Files.isDirectory(folder, NOFOLLOW_LINKS)
            && Files.getFileStore(folder).equals(Files.getFileStore(folder.getParent()));
    return Optional.of(
        new Layout(labels, List.of(), isOwn ? "" : "its folder is a link or a mount point"));
  }

  @Override
  public List<User> users(Name volume) {
    return List.of();
  }

  @Override
  public Archive read(Name volume) throws IOException {
    Path folder = folder(volume).toRealPath();
    return sink -> {
      long before = FolderArchives.version(folder);
      FolderArchives.read(folder, "").forEach(sink);
      if (FolderArchives.version(folder) != before) {
        throw new IOException(
            "volume " + volume.name() + " has changed while it was read; stop its writers first");
      }
    };
  }

  @Override
  public void create(Name volume, Layout layout, Archive files) throws IOException {
    Path folder = folder(volume);
    if (describe(volume).isPresent()) {
      throw new IOException("the node already has a volume " + volume.name());
    }
    Files.createDirectories(folder.getParent());
    LocalFiles.replace(
        labelOf(folder), layout.labels().getOrDefault(FileRequest.TRANSFER, "").getBytes(UTF_8));
    FolderWriter.unpack(files, Files.createDirectory(folder));
    sync(folder);
  }

  /** Writes out the whole file system, which is much faster than forcing each of many files. */
  private static void sync(Path folder) throws IOException {
    Process sync =
        Subprocess.spawn(
            new ProcessBuilder("sync", "-f", folder.toString()).redirectErrorStream(true));
    try (InputStream output = sync.getInputStream()) {
      String error = new String(output.readAllBytes(), UTF_8).strip();
      if (sync.waitFor() != 0) {
        throw new IOException("the files cannot be written to the disk: " + error);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while the files were written to the disk");
    }
  }

  @Override
  public void delete(Name volume) throws IOException {
    LocalFiles.deleteTree(folder(volume));
    Files.deleteIfExists(labelOf(folder(volume)));
  }
}
