package io.swarm4j.node.internal.config;

import io.swarm4j.agent.internal.VolumeLedger;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;

/** Lets the Engine API read the ledger of volumes that a node has kept after leaving its swarm. */
public final class StoredLedgers {
  private static final Map<Object, Path> DIRECTORIES =
      Collections.synchronizedMap(new WeakHashMap<>());

  private StoredLedgers() {}

  public static Path fileIn(Path dataDirectory) {
    return dataDirectory.resolve("volume-ledger");
  }

  /** Records the data directory of a {@code SwarmNode}, which its public API does not expose. */
  public static void register(Object node, Path dataDirectory) {
    DIRECTORIES.put(node, dataDirectory);
  }

  /** Reads a node's ledger. The result is a copy, whose changes are not stored. */
  public static VolumeLedger read(Object node) {
    return VolumeLedger.copyOf(fileIn(Objects.requireNonNull(DIRECTORIES.get(node))));
  }
}
