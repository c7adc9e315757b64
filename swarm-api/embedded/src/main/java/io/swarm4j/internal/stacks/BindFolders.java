package io.swarm4j.internal.stacks;

import io.swarm4j.os.internal.Closeables;
import io.swarm4j.os.internal.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Creates the missing sources of a deployment's bind mounts. The JVM creates them instead of the
 * engine, so that they belong to the application's user, and the specs need no mount option.
 */
final class BindFolders {

  private final Deque<Path> created = new ArrayDeque<>();

  /** Creates the folders, and returns a warning for each that cannot be created. */
  List<String> create(Set<String> folders) {
    List<String> warnings = new ArrayList<>();
    for (String folder : folders) {
      try {
        createWithParents(Path.of(folder));
      } catch (IOException failure) {
        warnings.add(
            "the source of a bind mount is missing, and could not be created: "
                + FileErrors.reason(failure, folder)
                + "; create it yourself");
      }
    }
    return warnings;
  }

  private void createWithParents(@Nullable Path folder) throws IOException {
    // A link without a target may lead to a disk that is not mounted yet.
    if (folder != null && Files.notExists(folder, LinkOption.NOFOLLOW_LINKS)) {
      createWithParents(folder.getParent());
      created.push(Files.createDirectories(folder));
    }
  }

  /** Deletes the folders of a deployment that has failed, as far as they are still empty. */
  void undo() {
    created.forEach(folder -> Closeables.quietly(() -> Files.delete(folder)));
  }
}
