package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectContainerResponse;
import io.swarm4j.docker.internal.client.EngineConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proves that an engine or its machine has restarted while a container was running. The methods
 * block.
 *
 * <p>A container of a local engine is labelled with the machine's boot id. Docker also creates its
 * default network anew at each start, unless its containers survive with {@code live-restore}. That
 * proof compares only times of the engine's own clock.
 */
final class EngineRestarts {
  private static final Logger LOG = LoggerFactory.getLogger(EngineRestarts.class);
  private static final String BOOT_LABEL = "io.swarm4j.boot";
  private static final String BOOT = bootId();

  /** How long after creating its network a starting engine may record the exits that it finds. */
  private static final Duration LATE_RECORD = Duration.ofSeconds(30);

  private EngineRestarts() {}

  private static String bootId() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    } catch (IOException notLinux) {
      return "";
    }
  }

  /** Returns the label for a new container, which also overrides an inherited one. */
  static Map<String, String> labels(EngineConnection engine) {
    return Map.of(BOOT_LABEL, isLocal(engine) ? BOOT : "");
  }

  private static boolean isLocal(EngineConnection engine) {
    return MemoryFolder.isPossible(engine.address()) && !BOOT.isEmpty();
  }

  /** Checks whether a restart has happened since an exited container last ran. */
  static boolean happenedSince(InspectContainerResponse exited, EngineConnection engine) {
    Map<String, String> labels = exited.getConfig().getLabels();
    String boot = labels == null ? "" : labels.getOrDefault(BOOT_LABEL, "");
    if (isLocal(engine) && !boot.isEmpty() && !boot.equals(BOOT)) {
      return true;
    } else if (engine.isPodman()) {
      return false;
    }
    EngineConnection.Answer network = engine.get("/networks/bridge", Map.of());
    Instant engineStart =
        timeOf(network.status() == 200 ? network.json().path("Created").asText() : null);
    Instant started = timeOf(exited.getState().getStartedAt());
    Instant finished = timeOf(exited.getState().getFinishedAt());
    return engineStart != null
        && started != null
        && started.isBefore(engineStart)
        && (finished == null || finished.isBefore(engineStart.plus(LATE_RECORD)));
  }

  /** Parses a time of the engine, or returns null if there is none. */
  static @Nullable Instant timeOf(@Nullable String text) {
    try {
      return text == null ? null : OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeException unreadable) {
      LOG.debug("the engine has reported the unreadable time {}", text);
      return null;
    }
  }
}
