package io.swarm4j.docker.internal.server;

import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.internal.client.Transports;
import io.swarm4j.os.internal.Folders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.UUID;

/**
 * Names and creates the directories in {@code /dev/shm} from which the engine mounts files into
 * containers. A directory's name stays the same when the node restarts.
 */
public final class MemoryFolder {
  static final Path MEMORY = Path.of("/dev/shm");

  private MemoryFolder() {}

  /**
   * Returns whether the container engine can mount files from a directory in {@code /dev/shm}. That
   * requires an engine on this machine, and that {@code /dev/shm} exists.
   */
  public static boolean isPossible(EngineAddress engine) {
    return Transports.isLocal(engine) && Files.isDirectory(MEMORY);
  }

  /**
   * Returns the path of the directory for a purpose. The path contains a hash of the given names,
   * so the same names always give the same path.
   */
  public static Path of(String purpose, String... names) {
    byte[] name = String.join("\n", names).getBytes(StandardCharsets.UTF_8);
    return MEMORY.resolve("swarm4j-" + purpose + "-" + UUID.nameUUIDFromBytes(name));
  }

  /**
   * Creates the directory so that only the current user can enter it. This fails if another user
   * owns the directory, because any user could have created it first.
   */
  public static void create(Path folder) throws IOException {
    Folders.createPrivate(folder);
    Path probe = Files.createTempFile(MEMORY, "swarm4j-", "");
    try {
      UserPrincipal owner = Files.getOwner(folder, LinkOption.NOFOLLOW_LINKS);
      if (!owner.equals(Files.getOwner(probe))) {
        throw new IOException(
            "the directory belongs to the user " + owner.getName() + "; remove the directory");
      }
    } finally {
      Files.delete(probe);
    }
  }
}
