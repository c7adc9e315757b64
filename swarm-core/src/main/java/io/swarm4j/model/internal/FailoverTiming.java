package io.swarm4j.model.internal;

import io.swarm4j.model.Check;
import io.swarm4j.model.ClusterSpec;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The timeouts that follow from {@link ClusterSpec#failover}.
 *
 * <p>The worst case is a leader that dies silently while it runs a fenced task. Its successor is
 * elected within four {@linkplain #electionTimeout election timeouts}, a third of the time. It
 * cannot know when the last lease was granted, so it waits a whole {@link #fence}, 55 %. More than
 * a tenth remains to commit and start the replacement.
 *
 * <p>A {@link #lease} outlasts a heartbeat period and a usual election, so that the tasks of the
 * surviving nodes keep running.
 *
 * @param failover the time within which the tasks of a dead node run elsewhere
 */
public record FailoverTiming(Duration failover) implements NodeTiming {
  /** Below this, an ordinary pause of a JVM would cost a lease. */
  private static final Duration MIN_DURATION = Duration.ofSeconds(2);

  private static final Duration MAX_DURATION = Duration.ofMinutes(10);
  private static final Duration MAX_RECONNECT = Duration.ofSeconds(1);
  private static final Pattern TEXT = Pattern.compile("([0-9]{1,9})(ms|s|m)");

  /** The timing of a swarm; null if it has Docker's. */
  public static @Nullable FailoverTiming of(ClusterSpec spec) {
    return ofNullable(spec.failover());
  }

  /** The timing for a setting; null for none. */
  public static @Nullable FailoverTiming ofNullable(@Nullable Duration failover) {
    return failover == null ? null : new FailoverTiming(failover);
  }

  /** Records a fault unless the setting can be kept. */
  public static Check check(Check check, @Nullable Duration failover) {
    return check.that(
        failover == null || isPossible(failover),
        "failover",
        failover == null ? "" : text(failover),
        "from "
            + text(MIN_DURATION)
            + ", the shortest time that an election and a lease fit into, to "
            + MAX_DURATION.toMinutes()
            + "m");
  }

  /** Whether a setting is within the limits. */
  public static boolean isPossible(Duration failover) {
    return failover.compareTo(MIN_DURATION) >= 0 && failover.compareTo(MAX_DURATION) <= 0;
  }

  /** Reads a whole number with the unit {@code ms}, {@code s} or {@code m}; null for other text. */
  public static @Nullable Duration parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      return null;
    }
    long number = Long.parseLong(parts.group(1));
    return switch (parts.group(2)) {
      case "ms" -> Duration.ofMillis(number);
      case "s" -> Duration.ofSeconds(number);
      default -> Duration.ofMinutes(number);
    };
  }

  /** A duration as a user writes it: {@code 5s}, {@code 2500ms}. */
  public static String text(Duration time) {
    return time.toMillisPart() == 0 ? time.toSeconds() + "s" : time.toMillis() + "ms";
  }

  @Override
  public Duration heartbeat() {
    return failover.dividedBy(10);
  }

  /** How long a manager hears nothing of the leader before it stands for election, at least. */
  public Duration electionTimeout() {
    return failover.dividedBy(12);
  }

  /** How long a node may run fenced tasks after it has sent a heartbeat that was answered. */
  public Duration lease() {
    return failover.multipliedBy(9).dividedBy(20);
  }

  @Override
  public Duration lease(Duration after) {
    return lease();
  }

  /** The time between the stop signal and the forced end of a task whose lease has expired. */
  public Duration stopGrace() {
    return failover.dividedBy(20);
  }

  @Override
  public Duration stopGrace(Duration own) {
    return Collections.min(List.of(own, stopGrace()));
  }

  /**
   * How long after its last heartbeat a node runs no fenced task any more: the lease, the stop
   * grace, and as much again for the forced end.
   */
  public Duration fence() {
    return lease().plus(stopGrace().multipliedBy(2));
  }

  @Override
  public Duration fence(Duration after, Duration ownGrace) {
    return fence();
  }

  @Override
  public Duration reconnect() {
    Duration beats = heartbeat().multipliedBy(2);
    return beats.compareTo(MAX_RECONNECT) < 0 ? beats : MAX_RECONNECT;
  }

  @Override
  public boolean hasFailoverTime() {
    return true;
  }

  @Override
  public Duration heartbeatRetry() {
    return heartbeat();
  }

  /**
   * A node has to find the next leader before its lease expires. One that is told of elections
   * knows that a leader who stays in office is merely slow, and that a new connection would not
   * help.
   */
  @Override
  public int maxUnansweredHeartbeats(boolean toldOfElections) {
    return toldOfElections ? 5 : 2;
  }

  @Override
  public Duration maxBackoff() {
    return reconnect().dividedBy(2);
  }

  /** Grows with each attempt that is not answered, for a machine that is merely slow. */
  @Override
  public Duration registrationTimeout(int unanswered) {
    return Collections.min(List.of(lease().multipliedBy(1L + unanswered), DockerTiming.MAX_WAIT));
  }

  @Override
  public Duration registrationWindow() {
    return reconnect();
  }

  @Override
  public Duration minReconnectGrace() {
    return fence();
  }

  @Override
  public Duration isolationLimit(Duration after) {
    return Collections.max(List.of(after, lease()));
  }
}
