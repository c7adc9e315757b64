package io.swarm4j.docker.internal.container;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import com.github.dockerjava.api.command.InspectImageResponse;
import io.swarm4j.agent.Container.Exit;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.internal.HostFacts;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.model.Placement.Platform;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Reason.ForeignPlatform;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines why a container exited or failed to start. The methods block, because they may query
 * the engine.
 *
 * <p>An image that was built for another platform is still started, because the machine may be able
 * to emulate that platform. The platform is reported as the reason only if the engine's error or
 * the container's log shows that the kernel rejected the executable. The exit code is not enough
 * evidence, because the program itself may have returned it.
 */
record ContainerExits(ContainerTools tools) {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerExits.class);
  private static final String REFUSED_BY_KERNEL = "exec format error";

  /**
   * The longest run time for which an "exec format error" in a container's log is attributed to the
   * container's own executable. A container exits at once if the kernel rejects its executable.
   * After a longer run, the message must refer to some other program.
   */
  private static final Duration MAX_IMMEDIATE_EXIT = Duration.ofSeconds(30);

  /**
   * Returns the exit code of an exited container, and the reason why it exited.
   *
   * @param image the container's image, or null to look the image up on the engine when it is
   *     needed
   */
  Exit of(InspectContainerResponse found, @Nullable InspectImageResponse image) {
    ContainerState state = found.getState();
    int code = Objects.requireNonNullElse(state.getExitCodeLong(), 0L).intValue();
    // The engine sets OOMKilled if any process of the container was killed since its start.
    if (code != 0 && Boolean.TRUE.equals(state.getOOMKilled())) {
      return new Exit(code, true, "out of memory");
    }
    String error = Objects.requireNonNullElse(state.getError(), "");
    Optional<ForeignPlatform> foreign =
        code == 0 ? Optional.empty() : foreign(image == null ? imageOf(found) : image);
    if (foreign.isEmpty()) {
      return new Exit(code, false, error);
    }
    String message = with(error, foreign.get());
    return exitedImmediately(state) && (isRefusal(error) || isRefusal(logTail(found.getId())))
        ? new Exit(code, false, message, foreign.get(), null)
        : new Exit(code, false, message);
  }

  /**
   * Converts the engine's error from starting a container into a task failure. The failure names
   * both platforms if the kernel rejected an executable that was built for another platform.
   */
  TaskFailure startFailed(RuntimeException failure, @Nullable InspectImageResponse image) {
    String text = EngineFailures.text(failure);
    if (failure instanceof TaskFailure || !isRefusal(text)) {
      return EngineFailures.startFailed(failure);
    }
    return foreign(image)
        .map(foreign -> new TaskFailure(foreign, with(text, foreign), failure))
        .orElseGet(() -> EngineFailures.startFailed(failure));
  }

  private static String with(String error, ForeignPlatform foreign) {
    return error.isEmpty() ? foreign.text() : error + " (" + foreign.text() + ")";
  }

  private static boolean isRefusal(String words) {
    return words.toLowerCase(Locale.ROOT).contains(REFUSED_BY_KERNEL);
  }

  private Optional<ForeignPlatform> foreign(@Nullable InspectImageResponse image) {
    if (image == null) {
      return Optional.empty();
    }
    Platform built =
        new Platform(
            Objects.requireNonNullElse(image.getOs(), ""),
            HostFacts.architecture(Objects.requireNonNullElse(image.getArch(), "")));
    Platform here = tools.description().latest().platform();
    return built.equals(here)
        ? Optional.empty()
        : Optional.of(new Reason.ForeignPlatform(built, here));
  }

  private static boolean exitedImmediately(ContainerState state) {
    try {
      Instant started = Instant.parse(Objects.requireNonNullElse(state.getStartedAt(), ""));
      Instant finished = Instant.parse(Objects.requireNonNullElse(state.getFinishedAt(), ""));
      return Duration.between(started, finished).compareTo(MAX_IMMEDIATE_EXIT) < 0;
    } catch (DateTimeException unknown) {
      return false;
    }
  }

  /**
   * Looks up the image of a container that was adopted from a previous run of the node. Returns
   * null if the image cannot be inspected.
   */
  private @Nullable InspectImageResponse imageOf(InspectContainerResponse found) {
    try {
      return tools.images().find(found.getImageId()).orElse(null);
    } catch (RuntimeException failure) {
      LOG.debug("the image of container={} could not be inspected", found.getName(), failure);
      return null;
    }
  }

  /**
   * Returns the last lines of the container's log. Returns an empty string if the engine cannot
   * read the log, for example because the log driver stores it elsewhere.
   */
  private String logTail(String container) {
    try {
      return tools.onEngine().logTail(container);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return "";
    } catch (RuntimeException failure) {
      LOG.debug("the log of container={} could not be read", container, failure);
      return "";
    }
  }
}
