package io.swarm4j.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The timed steps that a {@link Scenario} applies to a simulated swarm. All times are virtual and
 * are counted from the moment when the swarm is ready. This class is not thread-safe.
 */
public final class Plan {
  private final List<Step> steps = new ArrayList<>();
  private @Nullable Plan epilogue;

  /**
   * One step of a plan. When a failing plan is minimized, a step's beginning and end are kept or
   * dropped together.
   *
   * @param at when the step begins
   * @param until when the step ends, or null if it has no end action
   */
  record Step(
      Duration at,
      String text,
      Consumer<SimulatedCluster> action,
      @Nullable Duration until,
      @Nullable Consumer<SimulatedCluster> end) {

    @Override
    public String toString() {
      return at + (until == null ? "" : " to " + until) + ": " + text;
    }
  }

  /**
   * Adds a step that runs an action at the given time.
   *
   * @param text the description of the step in reports
   */
  public Plan at(Duration at, String text, Consumer<SimulatedCluster> action) {
    steps.add(new Step(at, text, action, null, null));
    return this;
  }

  /**
   * Adds a step that begins a fault at the given time. The fault lasts until the simulation heals
   * all faults after the last step.
   *
   * @since 0.2.0
   */
  public Plan at(Duration at, InjectedFault fault) {
    return at(at, fault.toString(), fault::begin);
  }

  /**
   * Adds a step that begins a fault at {@code from} and ends it at {@code to}.
   *
   * @since 0.2.0
   */
  public Plan during(Duration from, Duration to, InjectedFault fault) {
    steps.add(new Step(from, fault.toString(), fault::begin, to, fault::end));
    return this;
  }

  /**
   * Returns the follow-up plan, which runs after this plan has finished and the swarm has settled.
   * The start times of its steps are relative to the moment at which the swarm settled.
   */
  Plan epilogue() {
    if (epilogue == null) {
      epilogue = new Plan();
    }
    return epilogue;
  }

  /** Returns the steps, sorted by start time. */
  List<Step> steps() {
    List<Step> sorted = new ArrayList<>(steps);
    // The sort is stable, so simultaneous steps keep their order.
    sorted.sort(Comparator.comparing(Step::at));
    return sorted;
  }
}
