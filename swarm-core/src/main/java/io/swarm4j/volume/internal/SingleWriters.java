package io.swarm4j.volume.internal;

import io.swarm4j.model.Mount;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.MountSources;
import io.swarm4j.model.internal.Sha256;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps one internal record for each service that has had a task as a single writer. The records
 * are an index of these services, so that other services cost no search. Each record lists digests
 * of the storage on which the service has run, which must not be empty at a later start.
 *
 * <p>The methods need the state of the whole swarm.
 */
public final class SingleWriters {
  private static final RecordKind<List<String>> USED =
      RecordKind.of(StoredRecord.RESERVED + "single-writer", RecordFormat.lines(line -> line));

  private SingleWriters() {}

  /** Returns the services that have or have had a task as a single writer. */
  public static List<Service> services(State state) {
    return USED.all(state).stream()
        .flatMap(record -> Stream.ofNullable(state.service(ServiceId.parse(record.name()))))
        .toList();
  }

  /** Records the service of a task, and the storage on which the tasks of its slot have run. */
  public static void note(Transaction tx, Task writer) {
    StoredRecord present = USED.find(tx, writer.serviceId());
    Set<String> used = new TreeSet<>(present == null ? List.of() : USED.read(present));
    boolean changed = present == null;
    for (Task task : tx.tasksIn(writer.serviceId(), writer.slot())) {
      if (task.status().container() != null) {
        for (Mount mount : tx.specOf(task).task().container().mounts()) {
          changed |=
              SharedStorage.isDeclared(tx.specOf(writer), mount)
                  && used.add(digest(tx, task, mount));
        }
      }
    }
    if (changed) {
      USED.put(tx, writer.serviceId(), List.copyOf(used));
    }
  }

  /** Deletes the record of a service that no longer exists. */
  public static void forget(Transaction tx, ServiceId service) {
    USED.delete(tx, service);
  }

  /** Returns the spec for a task's node, which lists the mounts that the service has used. */
  public static ServiceSpec withUsedMounts(State state, Task task, ServiceSpec spec) {
    if (!FenceLabels.isSingleWriter(spec)) {
      return spec;
    }
    Set<String> used = Set.copyOf(USED.get(state, task.serviceId(), List.of()));
    return spec.withLabel(
        FenceLabels.USED,
        spec.task().container().mounts().stream()
            .filter(mount -> SharedStorage.isDeclared(spec, mount))
            .filter(mount -> used.contains(digest(state, task, mount)))
            .map(Mount::target)
            .collect(Collectors.joining(",")));
  }

  private static String digest(State state, Task task, Mount mount) {
    List<String> places =
        SharedStorage.places(
            MountSources.of(task.serviceId(), state.specOf(task), task.slot()), mount);
    return HexFormat.of().formatHex(Sha256.of(places.getLast()), 0, 8);
  }
}
