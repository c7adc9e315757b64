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
 * The timeouts that are derived from {@link ClusterSpec#failover}.
 *
 * <p>The timeouts must cover the worst case, in which the leader dies silently while it runs a
 * fenced task. A fenced task may run only while its node holds a lease, and its replacement must
 * wait until that lease has expired. The failover time is divided as follows:
 *
 * <ol>
 *   <li>A third is for electing a new leader, which takes at most four {@linkplain #electionTimeout
 *       election timeouts}.
 *   <li>55% is for the {@link #fence}, the wait for the lease to expire. The new leader waits for
 *       all of it, because it cannot know when the last lease was granted.
 *   <li>More than 10% remains to commit and start the replacement task.
 * </ol>
 *
 * <p>A {@link #lease} is longer than a heartbeat period plus a typical election, so the tasks of
 * the surviving nodes keep running.
 *
 * @param failover the time within which the tasks of a dead node must run on another node
 */
public record FailoverTiming(Duration failover) implements NodeTiming {
  /**
   * The shortest supported failover time. The failover time limits how long it takes to restart the
   * tasks of a lost node elsewhere. With a shorter time, an ordinary JVM pause would make a task's
   * lease expire.
   */
  private static final Duration MIN_DURATION = Duration.ofSeconds(2);

  private static final Duration MAX_DURATION = Duration.ofMinutes(10);
  private static final Duration MAX_RECONNECT = Duration.ofSeconds(1);
  private static final Pattern TEXT = Pattern.compile("([0-9]{1,9})(ms|s|m)");

  /**
   * Returns the timeouts that are derived from the swarm's failover time. The failover time is the
   * configured time within which work moves off a lost node. Returns null if no failover time is
   * set, in which case the swarm uses Docker's timing.
   */
  public static @Nullable FailoverTiming of(ClusterSpec spec) {
    return ofNullable(spec.failover());
  }

  /**
   * Returns the timeouts that are derived from the given failover time, or null if that time is
   * null. The failover time is the configured time within which work moves off a lost node.
   */
  public static @Nullable FailoverTiming ofNullable(@Nullable Duration failover) {
    return failover == null ? null : new FailoverTiming(failover);
  }

  /** Records a fault if a failover time is set and is outside the supported range. */
  public static Check check(Check check, @Nullable Duration failover) {
    return check.that(
        failover == null || isPossible(failover),
        "failover",
        failover == null ? "" : text(failover),
        "from "
            + text(MIN_DURATION)
            + " to "
            + MAX_DURATION.toMinutes()
            + "m; a shorter time cannot cover an election and a lease");
  }

  /** Returns whether a failover time is within the supported range of 2 seconds to 10 minutes. */
  public static boolean isPossible(Duration failover) {
    return failover.compareTo(MIN_DURATION) >= 0 && failover.compareTo(MAX_DURATION) <= 0;
  }

  /**
   * Parses a duration that consists of a whole number and the unit {@code ms}, {@code s} or {@code
   * m}. Returns null if the text has any other form.
   */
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

  /** Formats a duration as a user would write it, such as {@code 5s} or {@code 2500ms}. */
  public static String text(Duration time) {
    return Durations.inSeconds(time);
  }

  @Override
  public Duration heartbeat() {
    return failover.dividedBy(10);
  }

  /**
   * Returns the minimum time without contact with the leader after which a manager starts an
   * election.
   */
  public Duration electionTimeout() {
    return failover.dividedBy(12);
  }

  /**
   * Returns how long a node may keep running fenced tasks without contact with the leader. A fenced
   * task must have stopped before its replacement starts. The time is measured from the moment when
   * the node sent its last acknowledged heartbeat.
   */
  public Duration lease() {
    return failover.multipliedBy(9).dividedBy(20);
  }

  @Override
  public Duration lease(Duration after) {
    return lease();
  }

  /**
   * Returns the time between the stop signal and the forced kill of a task whose lease has expired.
   * A lease is the task's time-limited permission to run.
   */
  public Duration stopGrace() {
    return failover.dividedBy(20);
  }

  @Override
  public Duration stopGrace(Duration own) {
    return Collections.min(List.of(own, stopGrace()));
  }

  /**
   * Returns how long after a node's last heartbeat all of its fenced tasks have certainly stopped.
   * A fenced task may run only while its node holds a lease. The result is the duration of the
   * lease plus two stop grace periods. The second grace period allows time for the forced kill.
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
  public Duration heartbeatRetry(boolean hasOtherManagers) {
    return heartbeat();
  }

  /**
   * Returns how many unanswered heartbeats a node tolerates before it reconnects. The limit is low,
   * because the leader may have failed, and the node must find the next leader before its lease
   * expires.
   *
   * <p>The limit is higher for a node that is notified whenever a new leader is elected. Without
   * such a notification, that node knows that the leader is unchanged and merely slow, so
   * reconnecting would not help.
   */
  @Override
  public int maxUnansweredHeartbeats(boolean toldOfElections) {
    return toldOfElections ? 5 : 2;
  }

  @Override
  public Duration maxBackoff() {
    return reconnect().dividedBy(2);
  }

  /**
   * Returns how long a node waits for the leader to answer its registration. The timeout grows with
   * each unanswered attempt, so that a slow machine can still register.
   */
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
