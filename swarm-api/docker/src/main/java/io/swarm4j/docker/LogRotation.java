package io.swarm4j.docker;

import io.swarm4j.model.TaskSpec.LogDriver;
import java.util.LinkedHashMap;
import java.util.Map;

/** How much of a task's output its engine keeps: so many files of that size. */
record LogRotation(long fileBytes, int count) {
  static final LogRotation DEFAULT =
      new LogRotation(
          DockerRuntime.Builder.DEFAULT_LOG_FILE_BYTES, DockerRuntime.Builder.DEFAULT_LOG_FILES);

  /**
   * Docker's {@code local} driver, the only one that keeps every byte. Podman has a single file.
   */
  LogDriver driver(boolean podman) {
    if (podman) {
      return new LogDriver("k8s-file", Map.of("max-size", Long.toString(fileBytes * count)));
    }
    Map<String, String> options = new LinkedHashMap<>();
    options.put("max-size", Long.toString(fileBytes));
    options.put("max-file", Integer.toString(count));
    options.put("compress", Boolean.toString(count > 1 && fileBytes >= DEFAULT.fileBytes));
    return new LogDriver("local", options);
  }
}
