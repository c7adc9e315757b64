package io.swarm4j.sim;

import io.swarm4j.model.Mount;
import io.swarm4j.model.Notice;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.sim.ConfirmedRows.Access;
import io.swarm4j.sim.ConfirmedRows.Flaw;
import io.swarm4j.sim.ConfirmedRows.Row;
import io.swarm4j.volume.internal.UnrecordedVolumes;
import io.swarm4j.volume.internal.VolumeFindings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks that {@code explain} and the doctor report each condition under which a task lacks its
 * rows, for as long as that condition lasts.
 */
final class ExpectedReports {
  /** The image that declares a volume at {@link #IMAGE_VOLUME}. */
  static final String IMAGE = "db:declares";

  static final String IMAGE_VOLUME = "/data/base";
  private static final Duration TIME_TO_REPORT = Duration.ofSeconds(20);

  private final ConfirmedRows rows;
  private Map<String, Duration> before = Map.of();
  private Map<String, Duration> unreportedSince = new HashMap<>();
  private List<Notice> notices;

  ExpectedReports(ConfirmedRows rows) {
    this.rows = rows;
  }

  void tick() {
    before = unreportedSince;
    unreportedSince = new HashMap<>();
    notices =
        rows.sim.swarm().doctor().check().stream()
            .flatMap(diagnosis -> diagnosis.notices().stream())
            .toList();
    rows.losses.removeIf(task ->
        !rows.serves(task)
            || rows.scope
                .tasks()
                .explain(task.task().toString())
                .toString()
                .contains("without its data"));
    rows.losses.forEach(task -> expect(false, Flaw.UNREPORTED_LOSS, task.context().name()));
    rows.abandoned.removeIf(row -> !rows.exists(row));
    // A machine that failed right after a first start has yet to report that it has the volume.
    rows.abandoned.stream()
        .filter(row -> rows.isAvailable(row.machine()))
        // A copy that a restore has overlooked may get its notice only while the slot writes
        // elsewhere.
        .filter(row -> !rows.limits.isOverlooked(row) || rows.isWritten(row.volume(), row.slot()))
        .forEach(this::checkAbandoned);
    for (String machine : rows.sim.cluster().machines()) {
      rows.running(machine).stream().filter(rows::serves).forEach(task -> check(machine, task));
    }
  }

  private void checkAbandoned(Row row) {
    boolean named =
        Stream.of(notices, VolumeFindings.all(rows.view()), UnrecordedVolumes.findings(rows.view()))
            .flatMap(List::stream)
            .map(Object::toString)
            .anyMatch(line -> line.contains(row.volume()) && line.contains(row.machine()));
    expect(named, Flaw.UNREPORTED_COPY, row.volume() + "@" + row.machine());
  }

  private void check(String machine, SimulatedContainer container) {
    Task task = container.context().task();
    Service service = rows.view().service(task.serviceId());
    ServiceSpec spec = container.context().service();
    for (Access access : rows.accesses(container)) {
      if (!access.writable()
          && rows.expected(access).stream()
              .filter(row -> !row.machine().equals(machine) && rows.exists(row))
              .anyMatch(row -> !rows.limits.maySeemCurrent(machine, row))) {
        expect(Flaw.UNREPORTED_READER, Notice.Kind.APART_FROM_DATA, service, access.volume());
      }
    }
    if (!spec.task().container().image().equals(service.spec().task().container().image())) {
      return;
    }
    if (service.spec().task().container().image().equals(IMAGE)) {
      expect(
          Flaw.UNREPORTED_IMAGE_VOLUME,
          Notice.Kind.IMAGE_VOLUME_BELOW_MOUNT,
          service,
          IMAGE_VOLUME);
    }
    for (Mount mount : service.spec().task().container().mounts()) {
      if (mount.type() == Mount.MountType.BIND && rows.requires(task)) {
        expect(
            Flaw.UNREPORTED_BIND_MOUNT,
            Notice.Kind.UNPROTECTED_BIND_MOUNT,
            service,
            mount.source());
      }
    }
  }

  /** Expects that the doctor and the service's explanation both name a volume or a path. */
  private void expect(Flaw flaw, Notice.Kind kind, Service service, String name) {
    boolean reported =
        notices.stream()
                .filter(notice -> notice.kind() == kind && notice.text().contains(name))
                .anyMatch(notice -> notice.subject().equals("service " + service.qualifiedName()))
            && rows.scope.services().explain(service.name()).problems().stream()
                .anyMatch(problem -> problem.text().contains(name));
    expect(reported, flaw, service.name() + " with " + name);
  }

  private void expect(boolean reported, Flaw flaw, String what) {
    if (!reported) {
      Duration since = before.getOrDefault(flaw + what, rows.sim.elapsed());
      unreportedSince.put(flaw + what, since);
      if (rows.sim.elapsed().minus(since).compareTo(TIME_TO_REPORT) > 0) {
        rows.found(flaw, what);
      }
    }
  }
}
