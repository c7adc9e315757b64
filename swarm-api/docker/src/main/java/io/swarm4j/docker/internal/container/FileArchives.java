package io.swarm4j.docker.internal.container;

import com.github.dockerjava.api.exception.DockerException;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.archive.internal.TarEntry;
import io.swarm4j.archive.internal.TarWriter;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.model.FileTarget;
import io.swarm4j.time.RealTime;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** Copies secrets and configs into containers through the engine's API. */
public final class FileArchives {
  private static final int NOT_FOUND = 404;

  private FileArchives() {}

  /**
   * Copies files with their owners and modes into a container. This method blocks.
   *
   * @param files the files by their paths below {@code folder}
   */
  public static void copy(
      EngineConnection engine, Map<String, TaskFile> files, String container, String folder) {
    Map<String, Map<String, TaskFile>> byFolder = new LinkedHashMap<>();
    files.forEach((name, file) -> {
      String path = (folder + "/" + name).replaceAll("/+", "/");
      byFolder.computeIfAbsent(parent(path), _ -> new LinkedHashMap<>()).put(path, file);
    });
    byFolder.forEach((parent, siblings) -> unpack(engine, siblings, container, parent));
  }

  /**
   * Unpacks files in the deepest of their folders that exists. Engines follow a link in the path of
   * that folder, such as {@code /var/run}, but some refuse a link in the path of an archive's
   * entry.
   *
   * @param files the files by their absolute paths
   */
  private static void unpack(
      EngineConnection engine, Map<String, TaskFile> files, String container, String folder) {
    try {
      engine.putArchive(container, folder, archive(files, folder));
    } catch (DockerException refused) {
      if (folder.equals("/") || refused.getHttpStatus() != NOT_FOUND) {
        throw refused;
      }
      unpack(engine, files, container, parent(folder));
    }
  }

  private static String parent(String path) {
    return path.substring(0, Math.max(1, path.lastIndexOf('/')));
  }

  private static byte[] archive(Map<String, TaskFile> files, String folder) {
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    TarWriter tar = new TarWriter(archive);
    Instant now = Instant.ofEpochSecond(new RealTime().now().getEpochSecond());
    try {
      for (Map.Entry<String, TaskFile> file : files.entrySet()) {
        FileTarget target = file.getValue().target();
        String path = file.getKey().substring(folder.length()).replaceFirst("^/", "");
        tar.add(
            TarEntry.of(path, TarEntry.Kind.FILE, target.mode(), now)
                .withUid(number(target.uid()))
                .withGid(number(target.gid())),
            file.getValue().content().bytes());
      }
      tar.finish();
    } catch (IOException unwritable) {
      throw EngineFailures.startFailed(unwritable);
    }
    return archive.toByteArray();
  }

  private static long number(String id) {
    return id.matches("\\d{1,10}") ? Long.parseLong(id) : 0;
  }
}
