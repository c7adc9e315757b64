package io.swarm4j.docker.internal.server;

import io.swarm4j.docker.internal.volume.EngineVolumes;
import io.swarm4j.os.internal.Closeables;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves the data of one task from the search for other writers until its start has taken effect.
 * Two tasks that start at the same time would otherwise not find each other.
 *
 * <p>Each key is a locked byte of one file, so the lock also excludes the user's other processes on
 * this machine, and ends with its process. This class is thread-safe.
 */
final class StartLock {
  private static final Logger LOG = LoggerFactory.getLogger(StartLock.class);

  /** The holders in this process by their keys. This map guards the state of all instances. */
  private static final Map<String, StartLock> HELD = new HashMap<>();

  /** The only channel of this process, because closing any channel releases all locks of a file. */
  private static @Nullable FileChannel file;

  private final List<FileLock> bytes = new ArrayList<>();
  private boolean closed;

  /** Takes all keys or none, and returns whether it took them. */
  boolean tryAcquire(Set<String> keys) {
    synchronized (HELD) {
      release();
      if (closed || keys.stream().anyMatch(HELD::containsKey)) {
        return false;
      }
      for (String key : keys) {
        HELD.put(key, this);
        if (!lockByte(HexFormat.fromHexDigitsToLong(EngineVolumes.digest(key)))) {
          release();
          return false;
        }
      }
      return true;
    }
  }

  private boolean lockByte(long position) {
    try {
      FileLock lock = channel().tryLock(position, 1, false);
      return lock != null && bytes.add(lock);
    } catch (OverlappingFileLockException ofOtherClassLoader) {
      return false;
    } catch (IOException failure) {
      LOG.warn(
          "a server that another process starts on the same data at this moment may go unnoticed,"
              + " because the lock file cannot be used: {}",
          failure.toString());
      return true;
    }
  }

  private static FileChannel channel() throws IOException {
    if (file == null) {
      String user = System.getProperty("user.name");
      Path path =
          NodeClaim.FOLDER.resolve("swarm4j-starts-" + EngineVolumes.digest(user) + ".lock");
      if (Files.exists(path, LinkOption.NOFOLLOW_LINKS) && !NodeClaim.isOfThisUser(path)) {
        throw new IOException(path + " belongs to another user");
      }
      Set<OpenOption> options =
          Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
      // A user who could read the file could also lock it, and so keep all servers from starting.
      file =
          path.getFileSystem().supportedFileAttributeViews().contains("posix")
              ? FileChannel.open(
                  path,
                  options,
                  PosixFilePermissions.asFileAttribute(
                      PosixFilePermissions.fromString("rw-------")))
              : FileChannel.open(path, options);
    }
    return file;
  }

  void release() {
    synchronized (HELD) {
      bytes.forEach(Closeables::quietly);
      bytes.clear();
      HELD.values().removeIf(this::equals);
      if (HELD.isEmpty()) {
        Closeables.quietly(file);
        file = null;
      }
    }
  }

  /** Releases the keys, and refuses all further ones. */
  void close() {
    synchronized (HELD) {
      closed = true;
      release();
    }
  }
}
