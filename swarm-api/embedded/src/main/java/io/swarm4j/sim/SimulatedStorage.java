package io.swarm4j.sim;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.archive.internal.Archive;
import io.swarm4j.archive.internal.TarEntry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The files of the volumes on a {@link SimulatedDisk}. Each row of a volume is an empty file whose
 * name is the row's number, and other files are dropped. A volume grows row by row, so a failure
 * leaves a part of it.
 */
record SimulatedStorage(SimulatedDisk disk) implements VolumeStorage {
  private static Held key(Name volume) {
    return new Held(volume.scopeId(), volume.name());
  }

  @Override
  public String kind() {
    return "simulated";
  }

  @Override
  public @Nullable Executor threads() {
    return null;
  }

  @Override
  public Optional<Layout> describe(Name volume) {
    return Optional.ofNullable(disk.volumes.get(key(volume)))
        .map(rows -> new Layout(disk.labels.getOrDefault(rows, Map.of()), List.of(), ""));
  }

  @Override
  public List<User> users(Name volume) {
    return List.of();
  }

  @Override
  public Archive read(Name volume) throws IOException {
    Set<Integer> rows = disk.volumes.get(key(volume));
    if (rows == null) {
      throw new NoSuchFileException(volume.name());
    }
    return sink -> {
      InputStream empty = InputStream.nullInputStream();
      sink.add(TarEntry.of("", TarEntry.Kind.FOLDER, 0700, Instant.EPOCH), empty);
      for (int row : rows) {
        sink.add(
            TarEntry.of(Integer.toString(row), TarEntry.Kind.FILE, 0600, Instant.EPOCH), empty);
      }
    };
  }

  @Override
  public void create(Name volume, Layout layout, Archive files) throws IOException {
    Set<Integer> rows = new TreeSet<>();
    if (disk.volumes.putIfAbsent(key(volume), rows) != null) {
      throw new IOException("the node already has a volume " + volume.name());
    }
    disk.labels.put(rows, layout.labels());
    files.forEach((entry, _) -> {
      if (!disk.hasRoom.getAsBoolean()) {
        throw new IOException("no space left on device");
      } else if (entry.path().matches("\\d{1,9}")) {
        rows.add(Integer.valueOf(entry.path()));
      }
    });
  }

  @Override
  public void delete(Name volume) {
    disk.labels.remove(disk.volumes.remove(key(volume)));
  }
}
