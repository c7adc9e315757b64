package io.swarm4j.docker.internal.container;

import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.image.BuildContext;
import io.swarm4j.model.FileTarget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** Copies secrets and configs into containers through the engine's API. */
public final class FileArchives {
  private FileArchives() {}

  /**
   * Copies files with their owners and modes into a container. This method blocks.
   *
   * @param files the files by their paths below {@code folder}
   */
  public static void copy(
      EngineConnection engine, Map<String, TaskFile> files, String container, String folder) {
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = BuildContext.newArchive(archive)) {
      for (Map.Entry<String, TaskFile> file : files.entrySet()) {
        FileTarget target = file.getValue().target();
        TarArchiveEntry entry = new TarArchiveEntry(file.getKey());
        entry.setMode(target.mode());
        entry.setUserId(number(target.uid()));
        entry.setGroupId(number(target.gid()));
        BuildContext.add(tar, entry, file.getValue().content().bytes());
      }
    } catch (IOException unwritable) {
      throw EngineFailures.startFailed(unwritable);
    }
    engine.putArchive(container, folder, archive.toByteArray());
  }

  private static long number(String id) {
    return id.matches("\\d{1,10}") ? Long.parseLong(id) : 0;
  }
}
