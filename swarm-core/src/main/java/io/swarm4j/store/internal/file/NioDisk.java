package io.swarm4j.store.internal.file;

import io.swarm4j.os.internal.DirectorySync;
import io.swarm4j.os.internal.LocalFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** The {@link Disk} implementation for a directory of the real file system. */
final class NioDisk implements Disk {
  private final Path directory;

  private NioDisk(Path directory) {
    this.directory = directory;
  }

  /**
   * Opens a directory. If it does not exist, it is created with access for its owner only, because
   * a log may contain secrets.
   */
  static NioDisk at(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Path existing = directory.toAbsolutePath();
      while (!Files.exists(existing) && existing.getParent() != null) {
        existing = existing.getParent();
      }
      LocalFiles.createPrivateDirectories(directory);
      for (Path parent = directory.toAbsolutePath().getParent();
          parent != null && parent.startsWith(existing);
          parent = parent.getParent()) {
        DirectorySync.sync(parent);
      }
    }
    return new NioDisk(directory.toRealPath());
  }

  @Override
  public Closeable lock() throws IOException {
    return DirectoryLock.take(directory);
  }

  @Override
  public void migrate() throws IOException {
    LocalizedNames.migrate(directory, this);
  }

  @Override
  public List<String> list() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(Files::isRegularFile)
          .map(file -> file.getFileName().toString())
          .sorted()
          .toList();
    }
  }

  @Override
  public DiskFile create(String name) throws IOException {
    if (!Files.exists(directory.resolve(name))) {
      LocalFiles.createPrivateFile(directory.resolve(name));
    }
    return new NioFile(
        directory,
        FileChannel.open(
            directory.resolve(name),
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE));
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return new NioFile(
        directory,
        FileChannel.open(
            LocalFiles.makePrivate(directory.resolve(name)),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(directory.resolve(from), directory.resolve(to), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }

  @Override
  public void sync() throws IOException {
    // Windows cannot open directories, and does not need to sync them.
    if (LocalFiles.isPosix(directory)) {
      try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
        channel.force(true);
      }
    }
  }

  @Override
  public String describe(String name) {
    return directory.resolve(name).toString();
  }

  private record NioFile(Path directory, FileChannel channel) implements DiskFile {
    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void read(ByteBuffer into, long position) throws IOException {
      long at = position;
      while (into.hasRemaining()) {
        int count = channel.read(into, at);
        if (count < 0) {
          return;
        }
        at += count;
      }
    }

    @Override
    public void write(ByteBuffer from, long position) throws IOException {
      long at = position;
      while (from.hasRemaining()) {
        at += channel.write(from, at);
      }
    }

    @Override
    public void truncate(long size) throws IOException {
      channel.truncate(size);
    }

    @Override
    public void force(boolean metadata) throws IOException {
      channel.force(metadata);
      Path lock = directory.resolve(DirectoryLock.LOCK);
      // Fails if the lock file is missing, because the directory has then been deleted. The
      // operating system would keep accepting writes to the deleted files.
      if (!Files.exists(lock)) {
        throw new NoSuchFileException(
            directory.toString(), null, "its files were deleted while they were in use");
      }
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
