package io.swarm4j.internal.admission;

import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.WorkerLabels;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Rejects changes to the service of a declared worker if they would break guarantees on which the
 * application's code relies. A declared worker is a singleton, shard or job that the application
 * registers through {@link io.swarm4j.Workers}.
 */
public final class WorkerCheck {
  private static final List<String> LABELS =
      List.of(WorkerLabels.KIND, WorkerLabels.DECLARATION, WorkerLabels.SEEN, WorkerLabels.PAUSED);

  private final Check check = Check.of("ServiceSpec");
  private final ServiceSpec before;
  private final ServiceSpec after;

  private WorkerCheck(ServiceSpec before, ServiceSpec after) {
    this.before = before;
    this.after = after;
  }

  /**
   * Rejects a spec that changes a protected field of a declared worker, or that turns an ordinary
   * service into a declared worker. A declared worker is a singleton, shard or job that the
   * application declares in code.
   */
  public static void requireAllowedChange(@Nullable ServiceSpec before, ServiceSpec after) {
    if (before == null || !WorkerLabels.isWorker(before)) {
      Check.of("ServiceSpec")
          .that(
              !WorkerLabels.isWorker(after),
              Fault.Code.UNSUPPORTED,
              "labels",
              WorkerLabels.KIND,
              "another label, because this label is reserved for the workers that nodes declare")
          .orThrow();
      return;
    }
    WorkerCheck change = new WorkerCheck(before, after);
    change.same("name", ServiceSpec::name);
    change.same("mode", ServiceSpec::mode);
    change.same("task.container.image", spec -> spec.task().container().image());
    change.same("disconnect", spec -> spec.isFenced() ? "a fence" : "no fence");
    if (before.mode().isJob()) {
      change.same("job", spec -> spec.effectiveJob().runsAtOnce() ? "at once" : "when it is due");
    }
    LABELS.forEach(label -> change.same("labels." + label, spec -> spec.labels().get(label)));
    change.check.orThrow();
  }

  private void same(String path, Function<ServiceSpec, @Nullable Object> part) {
    check.that(
        Objects.equals(part.apply(before), part.apply(after)),
        Fault.Code.UNSUPPORTED,
        path,
        part.apply(after),
        part.apply(before)
            + ": "
            + before.name()
            + (WorkerLabels.isPaused(before)
                ? " is a paused worker; resume it first"
                : " is a declared worker; change its declaration"));
  }
}
