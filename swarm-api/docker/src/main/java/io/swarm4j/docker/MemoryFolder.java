package io.swarm4j.docker;

import io.swarm4j.internal.Folders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.UUID;

/** Folders in memory from which an engine mounts, the same in each life of a node. */
final class MemoryFolder {
  static final Path MEMORY = Path.of("/dev/shm");

  private MemoryFolder() {}

  /** Whether an engine can be handed what is in one. */
  static boolean isPossible(EngineAddress engine) {
    return engine.isLocal() && Files.isDirectory(MEMORY);
  }

  /** The folder that belongs to all these names together. */
  static Path of(String purpose, String... names) {
    byte[] name = String.join("\n", names).getBytes(StandardCharsets.UTF_8);
    return MEMORY.resolve("swarm4j-" + purpose + "-" + UUID.nameUUIDFromBytes(name));
  }

  /** Makes it so that no other user can enter; any user may have taken its name before. */
  static void create(Path folder) throws IOException {
    Folders.createPrivate(folder);
    Path probe = Files.createTempFile(MEMORY, "swarm4j-", "");
    try {
      UserPrincipal owner = Files.getOwner(folder, LinkOption.NOFOLLOW_LINKS);
      if (!owner.equals(Files.getOwner(probe))) {
        throw new IOException("it belongs to the user " + owner.getName() + "; remove it");
      }
    } finally {
      Files.delete(probe);
    }
  }
}
