package io.swarm4j.internal.admission;

import io.swarm4j.model.Check;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ServiceSpec;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Limits the length of those lists in a service spec that are expensive for a manager to process.
 *
 * <p>The limits are checked at admission rather than in the model's constructors, because a spec
 * stored by an earlier version may exceed them. Such a spec can still be loaded and updated, as
 * long as its lists do not grow.
 */
final class SpecLimits {
  static final int MAX_ENTRIES = 1000;

  private record Limit(String path, String entries, ToIntFunction<ServiceSpec> count) {}

  private static final List<Limit> LIMITS =
      List.of(
          new Limit("task.placement", "placement rules", spec -> rules(spec.task().placement())),
          new Limit("task.dependsOn", "dependencies", spec -> spec.task().dependsOn().size()),
          new Limit("job.schedule.cron", "entries", SpecLimits::scheduleEntries));

  private SpecLimits() {}

  /**
   * Rejects a service spec in which a list has more than {@link #MAX_ENTRIES} entries. An existing
   * service may keep a list that is already too long, provided that the list does not grow.
   *
   * @param present the service's current spec, or null for a new service
   */
  static void check(ServiceSpec spec, @Nullable ServiceSpec present) {
    Check check = Check.of("ServiceSpec");
    for (Limit limit : LIMITS) {
      int count = limit.count.applyAsInt(spec);
      if (count > MAX_ENTRIES && (present == null || count > limit.count.applyAsInt(present))) {
        check.that(
            false,
            limit.path,
            count + " " + limit.entries,
            "at most " + MAX_ENTRIES + " " + limit.entries + " for one service");
      }
    }
    check.orThrow();
  }

  private static int rules(Placement placement) {
    return placement.constraints().size()
        + placement.preferences().size()
        + placement.platforms().size()
        + placement.affinities().size()
        + placement.topology().size()
        + placement.wishes().size();
  }

  private static int scheduleEntries(ServiceSpec spec) {
    JobSchedule schedule = spec.effectiveJob().schedule();
    return schedule == null ? 0 : CronExpression.entries(schedule.cron());
  }
}
