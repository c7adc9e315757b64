package io.swarm4j.sim;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.Check;
import io.swarm4j.model.HealthCheck;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes how the tasks of an image behave in a simulation. Create an instance with {@link
 * #builder()} or {@link #exits}.
 *
 * @param prepareDelay how long the preparation of a task takes, or null for no delay
 * @param startDelay how long the start takes, or null for no delay
 * @param prepareFailure the probability that the preparation fails, from 0 to 1
 * @param startFailure the probability that the start fails, from 0 to 1
 * @param exitAfter how long a task runs before it exits on its own, or null if it runs forever
 * @param exitCode the code with which a task exits on its own
 * @param stopDelay how long a task takes to exit after a stop request, or null for no delay
 * @param ignoresStop whether a task ignores stop requests and runs until it is killed
 * @param unhealthyAfter how long after the start a task's health probes begin to fail, or null if
 *     they never do
 * @param health the health check that the image defines, or null for none
 * @param volumes the paths that the image declares as a {@code VOLUME}, as the image of a database
 *     does
 */
@RecordBuilder
public record SimulatedImage(
    @Nullable Duration prepareDelay,
    @Nullable Duration startDelay,
    double prepareFailure,
    double startFailure,
    @Nullable Duration exitAfter,
    int exitCode,
    @Nullable Duration stopDelay,
    boolean ignoresStop,
    @Nullable Duration unhealthyAfter,
    @Nullable HealthCheck health,
    List<String> volumes)
    implements SimulatedImageBuilder.With {

  /**
   * The default behavior. Tasks prepare, start and stop without delay, never fail, and run forever.
   */
  public static final SimulatedImage INSTANT = builder().build();

  /**
   * The name of the environment variable that sets how long after its start a simulated task begins
   * to listen on its declared ports. The value is an ISO 8601 duration such as {@code PT6S}. By
   * default a task listens immediately.
   *
   * @since 0.3.0
   */
  public static final String LISTEN_DELAY = "SIMULATED_LISTEN_DELAY";

  /**
   * The name of the environment variable that sets how many CPU cores a simulated task keeps busy,
   * such as {@code 0.5}. The default is 0.
   *
   * @since 0.3.0
   */
  public static final String CPU = "SIMULATED_CPU";

  /**
   * The name of the environment variable that sets how many bytes of memory a simulated task uses.
   * The default is 0.
   *
   * @since 0.3.0
   */
  public static final String MEMORY = "SIMULATED_MEMORY";

  public SimulatedImage {
    volumes = volumes == null ? List.of() : List.copyOf(volumes);
    Check.of("SimulatedImage")
        .duration(prepareDelay, "prepareDelay")
        .duration(startDelay, "startDelay")
        .duration(exitAfter, "exitAfter")
        .duration(stopDelay, "stopDelay")
        .duration(unhealthyAfter, "unhealthyAfter")
        .that(
            prepareFailure >= 0 && prepareFailure <= 1, "prepareFailure", prepareFailure, "0 to 1")
        .that(startFailure >= 0 && startFailure <= 1, "startFailure", startFailure, "0 to 1")
        .orThrow();
  }

  /** Returns a builder whose initial values are those of {@link #INSTANT}. */
  public static SimulatedImageBuilder builder() {
    return SimulatedImageBuilder.builder();
  }

  /** Returns an image whose tasks run for {@code span} and then exit with {@code code}. */
  public static SimulatedImage exits(Duration span, int code) {
    return builder().exitAfter(span).exitCode(code).build();
  }
}
