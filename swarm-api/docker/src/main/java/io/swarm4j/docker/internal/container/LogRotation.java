package io.swarm4j.docker.internal.container;

import io.swarm4j.model.TaskSpec.LogDriver;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The limit on the output that the engine keeps for a task, which is {@code count} files of {@code
 * fileBytes} bytes each.
 */
public record LogRotation(long fileBytes, int count) {
  public static final long DEFAULT_FILE_BYTES = 10L << 20;
  public static final int DEFAULT_FILES = 3;
  public static final LogRotation DEFAULT = new LogRotation(DEFAULT_FILE_BYTES, DEFAULT_FILES);

  /**
   * Returns the log driver settings that enforce this limit. Docker uses the {@code local} driver,
   * which is the only one that preserves every byte. Podman uses a single file of the total size.
   */
  public LogDriver driver(boolean podman) {
    if (podman) {
      return new LogDriver("k8s-file", Map.of("max-size", Long.toString(fileBytes * count)));
    }
    Map<String, String> options = new LinkedHashMap<>();
    options.put("max-size", Long.toString(fileBytes));
    options.put("max-file", Integer.toString(count));
    // Docker 20.10 silently skips compressed files while several clients read a log.
    options.put("compress", "false");
    return new LogDriver("local", options);
  }
}
