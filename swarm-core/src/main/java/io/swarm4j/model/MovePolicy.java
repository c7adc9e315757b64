package io.swarm4j.model;

import io.swarm4j.model.internal.LabelReader;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Specifies how the tasks of a service move to other nodes for a planned reason. Tasks move when
 * their node is drained, when it no longer satisfies the placement constraints, or when the swarm
 * is rebalanced.
 *
 * <p>The policy is stored in labels of the service, so that the Java API, compose files and the
 * docker CLI can all set it. Use {@link #addedTo} to convert a policy to labels. See {@code
 * docs/updates.md} in the manual.
 *
 * @param maxMissing how many of the service's desired tasks may be unavailable at the same time.
 *     The label is {@code swarm4j.moves.max-missing}, and the default is 25%
 * @param parallelism how many tasks move at the same time, or 0 to use {@code maxMissing} with a
 *     minimum of one. The label is {@code swarm4j.moves.parallelism}, and the default is 0
 * @param onDrain how tasks leave a node that is drained. The label is {@code
 *     swarm4j.moves.on-drain}, with the value {@code gradual} (the default) or {@code at-once}
 * @param onPlacementChange how tasks leave a node that no longer satisfies their placement. The
 *     label is {@code swarm4j.moves.on-placement-change}, with the value {@code gradual} (the
 *     default), {@code at-once} or {@code new-tasks}
 * @param localData whether a new task prefers or requires the node that has its slot's named
 *     volume. The label is {@code swarm4j.moves.local-data}, with the value {@code requires} (the
 *     default) or {@code prefers}
 * @since 0.2.0
 */
public record MovePolicy(
    Allowance maxMissing,
    int parallelism,
    OnDrain onDrain,
    OnPlacementChange onPlacementChange,
    LocalData localData) {
  private static final String PREFIX = "swarm4j.moves.";
  private static final String MAX_MISSING = "max-missing";
  private static final String PARALLELISM = "parallelism";
  private static final String ON_DRAIN = "on-drain";
  private static final String ON_PLACEMENT_CHANGE = "on-placement-change";
  private static final String LOCAL_DATA = "local-data";
  static final String LOCAL_DATA_LABEL = PREFIX + LOCAL_DATA;

  /**
   * The default policy. All moves are gradual, and a quarter of the tasks, but at least one, may be
   * unavailable at a time.
   */
  public static final MovePolicy DEFAULT =
      new MovePolicy(
          Allowance.percent(25), 0, OnDrain.GRADUAL, OnPlacementChange.GRADUAL, LocalData.REQUIRES);

  /** Specifies how tasks leave a node that is drained. */
  public enum OnDrain {
    /**
     * Each task is stopped only after its replacement has been prepared on another node, within the
     * limits of the move policy.
     */
    GRADUAL,
    /** All affected tasks are stopped immediately and then replaced, as in Docker. */
    AT_ONCE
  }

  /** Specifies how tasks leave a node that no longer satisfies the service's placement. */
  public enum OnPlacementChange {
    /**
     * Each task is stopped only after its replacement has been prepared on another node, within the
     * limits of the move policy.
     */
    GRADUAL,
    /** All affected tasks are stopped immediately and then replaced, as in Docker. */
    AT_ONCE,
    /** Running tasks stay on their nodes, and the placement applies only to new tasks. */
    NEW_TASKS
  }

  /**
   * Specifies whether a new task must run on the node that holds the local volume of its slot, or
   * only prefers that node.
   */
  public enum LocalData {
    /**
     * The volumes are caches. The task runs on their node if possible, and otherwise starts on
     * another node without the data. This has no effect on a volume that another service requires.
     */
    PREFERS,
    /**
     * The task waits until the node that has its volume can run it, even if that node was removed.
     */
    REQUIRES
  }

  /**
   * A number of tasks, given either as an absolute count or as a percentage of a service's desired
   * tasks. A positive percentage is rounded down, but allows at least one task.
   *
   * @param count the number of tasks, or the percentage from 0 to 100
   * @param isPercent whether {@code count} is a percentage
   */
  public record Allowance(int count, boolean isPercent) {
    /**
     * Creates and validates a limit on a number of tasks.
     *
     * @param count the number of tasks, or the percentage from 0 to 100
     * @param isPercent whether {@code count} is a percentage
     * @throws InvalidSpecException if the count is negative, or the percentage exceeds 100
     */
    public Allowance {
      Check.of("MovePolicy")
          .that(
              count >= 0 && !(isPercent && count > 100),
              "maxMissing",
              text(count, isPercent),
              "0 or more tasks, or a percentage from 0% to 100%")
          .orThrow();
    }

    /**
     * {@return a limit that is a fixed number of tasks}
     *
     * @param count the number of tasks
     * @throws InvalidSpecException if the count is negative
     */
    public static Allowance tasks(int count) {
      return new Allowance(count, false);
    }

    /**
     * {@return a limit that is a percentage of the service's desired tasks}
     *
     * @param percent the percentage, from 0 to 100
     * @throws InvalidSpecException if the percentage is out of range
     */
    public static Allowance percent(int percent) {
      return new Allowance(percent, true);
    }

    /**
     * Parses the label value for an allowance.
     *
     * @param text a number of tasks such as {@code 2}, or a percentage such as {@code 25%}
     * @return the parsed allowance
     * @throws IllegalArgumentException if the text is malformed or out of range
     */
    static Allowance parse(String text) {
      boolean percent = text.endsWith("%");
      int count = Integer.parseInt(percent ? text.substring(0, text.length() - 1).strip() : text);
      if (count < 0 || (percent && count > 100)) {
        throw new IllegalArgumentException(text);
      }
      return new Allowance(count, percent);
    }

    /**
     * {@return the number of tasks that this limit permits for a service of the given size}
     *
     * @param wanted the desired number of tasks of the service
     */
    public int of(int wanted) {
      return !isPercent || count == 0 ? count : Math.max(1, (int) ((long) wanted * count / 100));
    }

    private static String text(int count, boolean isPercent) {
      return isPercent ? count + "%" : String.valueOf(count);
    }

    @Override
    public String toString() {
      return text(count, isPercent);
    }
  }

  /**
   * Creates and validates a move policy.
   *
   * @param maxMissing how many of the service's desired tasks may be unavailable at the same time
   * @param parallelism how many tasks move at the same time, or 0 to use {@code maxMissing} with a
   *     minimum of one
   * @param onDrain how tasks leave a node that is drained
   * @param onPlacementChange how tasks leave a node that no longer satisfies their placement
   * @param localData whether a new task prefers or requires the node that has its slot's named
   *     volume
   * @throws InvalidSpecException if the parallelism is negative
   */
  public MovePolicy {
    Check.of("MovePolicy")
        .that(
            parallelism >= 0,
            "parallelism",
            parallelism,
            "1 or more, or 0 to use the value of maxMissing")
        .orThrow();
  }

  /**
   * Reads the move policy from the labels of a service.
   *
   * @param labels the labels of the service
   * @return the policy, with defaults for the labels that are absent
   * @throws InvalidSpecException if a label with the prefix {@code swarm4j.moves.} is unknown or
   *     has an invalid value
   */
  public static MovePolicy of(Map<String, String> labels) {
    if (!LabelReader.isAny(PREFIX, labels)) {
      return DEFAULT;
    }
    LabelReader reader = new LabelReader("ServiceSpec", PREFIX, labels);
    MovePolicy read =
        new MovePolicy(
            reader.read(
                MAX_MISSING,
                DEFAULT.maxMissing,
                "0 or more tasks, or a percentage such as 25%",
                Allowance::parse),
            reader.number(PARALLELISM),
            reader.choice(ON_DRAIN, OnDrain.class, DEFAULT.onDrain),
            reader.choice(ON_PLACEMENT_CHANGE, OnPlacementChange.class, DEFAULT.onPlacementChange),
            reader.choice(LOCAL_DATA, LocalData.class, DEFAULT.localData));
    reader.end();
    return read;
  }

  /**
   * Reads the move policy from the labels of a service, and tolerates invalid labels, which an
   * earlier version may have stored.
   *
   * @param labels the labels of the service
   * @return the policy, or {@link #DEFAULT} if any label of the policy is unknown or invalid
   */
  public static MovePolicy orDefault(Map<String, String> labels) {
    try {
      return of(labels);
    } catch (InvalidSpecException storedByAnEarlierVersion) {
      return DEFAULT;
    }
  }

  /**
   * {@return a copy of a service's labels to which the labels of this policy are added}
   *
   * @param labels the current labels of the service
   */
  public Map<String, String> addedTo(Map<String, String> labels) {
    Map<String, String> all = new LinkedHashMap<>(labels);
    all.put(PREFIX + MAX_MISSING, maxMissing.toString());
    all.put(PREFIX + PARALLELISM, String.valueOf(parallelism));
    all.put(PREFIX + ON_DRAIN, LabelReader.text(onDrain));
    all.put(PREFIX + ON_PLACEMENT_CHANGE, LabelReader.text(onPlacementChange));
    all.put(LOCAL_DATA_LABEL, LabelReader.text(localData));
    return all;
  }

  /**
   * {@return the maximum number of a service's tasks that may move at the same time}
   *
   * @param wanted the desired number of tasks of the service
   */
  public int mostMoves(int wanted) {
    return parallelism > 0 ? parallelism : Math.max(1, maxMissing.of(wanted));
  }
}
