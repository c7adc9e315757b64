package io.swarm4j.docker.internal.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.Event;
import io.swarm4j.agent.internal.EndFacts;
import io.swarm4j.agent.internal.EndFacts.Stop;
import io.swarm4j.docker.internal.client.EngineConnection;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Collects what a node sees of the signals that others send to one container, and derives the
 * {@link EndFacts} of its exit. Events can be lost, so their absence is never evidence. This class
 * is thread-safe.
 */
final class StopWitness {
  private static final int KILL = 9;
  private static final int TERM = 15;
  private static final int SIGNALLED = 128;

  /** The names of Linux's signals from 1 on. */
  private static final List<String> SIGNALS =
      List.of(
          ("HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT"
                  + " STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS")
              .split(" "));

  private static final int FIRST_REAL_TIME_SIGNAL = 34;
  private static final Pattern REAL_TIME_SIGNAL = Pattern.compile("RTMIN\\+?(\\d{0,2})");

  /** The least time after a stop signal in which an exit counts as its effect. */
  private static final Duration MIN_GRACE = Duration.ofSeconds(1);

  /** How long after an exit the engine may record the signal that has caused it. */
  private static final Duration LATE_EVENT = Duration.ofMillis(500);

  private final EngineConnection engine;

  /** The engine's time of the latest signal of each number. */
  private final Map<Integer, Instant> signals = new ConcurrentHashMap<>();

  private volatile boolean sawStop;
  private volatile boolean sawExit;
  private volatile boolean engineWentAway;

  StopWitness(EngineConnection engine) {
    this.engine = engine;
  }

  /** Records a signal that this node has not sent to stop the container. */
  void signalled(Event kill) {
    Map<String, String> attributes =
        kill.getActor() == null ? null : kill.getActor().getAttributes();
    signals.put(
        number(attributes == null ? "" : attributes.getOrDefault("signal", "")),
        Instant.EPOCH.plusNanos(Objects.requireNonNullElse(kill.getTimeNano(), 0L)));
  }

  /**
   * Records the signals that the engine remembers of a container that has exited before its
   * adoption. An engine that has restarted since knows only the signals of its own clean-up, so it
   * is not asked. This method blocks.
   *
   * @param grace the time that the container has to exit after its stop signal
   * @return whether the engine's events cover the time in which a stop could have caused the exit
   */
  boolean recall(InspectContainerResponse exited, Duration grace) {
    Instant started = EngineRestarts.timeOf(exited.getState().getStartedAt());
    Instant finished = EngineRestarts.timeOf(exited.getState().getFinishedAt());
    if (started == null
        || finished == null
        || engine.isPodman()
        || EngineRestarts.happenedSince(exited, engine)) {
      return false;
    }
    boolean covered = false;
    for (JsonNode event : engine.eventsUntil(finished.plus(LATE_EVENT))) {
      Instant time = Instant.EPOCH.plusNanos(event.path("timeNano").asLong());
      covered |= time.isBefore(started) || time.isBefore(finished.minus(window(grace)));
      if (event.path("Action").asText().equals("kill")
          && event.at("/Actor/ID").asText().equals(exited.getId())
          && !time.isBefore(started)) {
        signals.put(number(event.at("/Actor/Attributes/signal").asText()), time);
      }
    }
    return covered;
  }

  /** Records the event with which the engine completes {@code docker stop}. */
  void stopped() {
    sawStop = true;
  }

  void exited() {
    sawExit = true;
  }

  boolean sawExit() {
    return sawExit;
  }

  boolean sawSignal() {
    return !signals.isEmpty();
  }

  /**
   * Checks after a signal and an exit that the engine still accepts clients. An engine that shuts
   * down closes its socket before it stops its containers. This method blocks.
   *
   * @throws UncheckedIOException if the engine is away, so that the caller tries again later
   */
  void requireEngine() {
    if (sawSignal() && sawExit) {
      try {
        engine.ping();
      } catch (UncheckedIOException away) {
        engineWentAway = true;
        throw away;
      }
    }
  }

  /**
   * Returns the facts about an exited container that this node has not stopped. This method blocks.
   *
   * @param stopSignal the name or number of the container's stop signal
   * @param grace the time that the container has to exit after its stop signal
   */
  EndFacts facts(InspectContainerResponse exited, int code, String stopSignal, Duration grace) {
    int number = number(stopSignal);
    if (sawStop || wasEndedBySignal(exited, code, number, grace)) {
      boolean byEngine = engineWentAway || EngineRestarts.happenedSince(exited, engine);
      return new EndFacts(byEngine ? Stop.BY_ENGINE : Stop.BY_CLIENT, false, number);
    }
    return new EndFacts(
        Stop.NONE, !sawExit && EngineRestarts.happenedSince(exited, engine), number);
  }

  private boolean wasEndedBySignal(
      InspectContainerResponse exited, int code, int stopSignal, Duration grace) {
    Instant finished = EngineRestarts.timeOf(exited.getState().getFinishedAt());
    return signals.containsKey(KILL)
        || (code > SIGNALLED && signals.containsKey(code - SIGNALLED))
        || Stream.of(stopSignal, TERM)
            .map(signals::get)
            .anyMatch(sent ->
                sent != null && finished != null && !finished.isAfter(sent.plus(window(grace))));
  }

  private static Duration window(Duration grace) {
    return grace.compareTo(MIN_GRACE) < 0 ? MIN_GRACE : grace;
  }

  /** Returns the number of a signal such as {@code SIGINT} or {@code 2}, or 0 if it is unknown. */
  static int number(String signal) {
    String name = signal.toUpperCase(Locale.ROOT).replaceFirst("^SIG", "");
    Matcher realTime = REAL_TIME_SIGNAL.matcher(name);
    if (realTime.matches()) {
      return FIRST_REAL_TIME_SIGNAL + Integer.parseInt("0" + realTime.group(1));
    }
    return name.matches("\\d{1,2}") ? Integer.parseInt(name) : SIGNALS.indexOf(name) + 1;
  }
}
