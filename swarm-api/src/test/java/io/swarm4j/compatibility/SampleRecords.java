package io.swarm4j.compatibility;

import static org.junit.platform.commons.support.ReflectionSupport.invokeMethod;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.agent.internal.FileRequest;
import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.internal.admission.CronCalendar;
import io.swarm4j.internal.workers.WorkerPauses;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Ip;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.orchestrator.internal.RunBacklog;
import io.swarm4j.store.Change;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Epochs;
import io.swarm4j.store.internal.LanClaims;
import io.swarm4j.store.internal.ScopeLogins;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.store.internal.queue.CallTickets;
import io.swarm4j.store.internal.queue.QueuedRequest;
import io.swarm4j.volume.internal.JoinOrder;
import io.swarm4j.volume.internal.LastSlots;
import io.swarm4j.volume.internal.PendingDeletions;
import io.swarm4j.volume.internal.ServerClaims;
import io.swarm4j.volume.internal.SingleWriters;
import io.swarm4j.volume.internal.StorageClaims;
import io.swarm4j.volume.internal.TaskGrants;
import io.swarm4j.volume.internal.UnrecordedVolumes;
import io.swarm4j.volume.internal.VolumeCopies;
import io.swarm4j.volume.internal.VolumeMarks;
import io.swarm4j.volume.internal.VolumeProbes;
import io.swarm4j.volume.internal.VolumeTransfer;
import io.swarm4j.volume.internal.VolumeTransfers;
import io.swarm4j.write.internal.RequestReceipts;
import java.lang.reflect.Constructor;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Has the owner of each kind of the swarm's own records write a sample. All ids and times are
 * fixed, so the samples have the same bytes in every run.
 */
final class SampleRecords {
  private static final Instant NOW = Instant.parse("2026-03-04T05:06:07.089Z");
  private static final NodeId NODE = new NodeId(0, 1);
  private static final ScopeId TENANT = new ScopeId(0, 2);
  private static final NetworkId LAN = new NetworkId(0, 3);

  private final StoreTransaction tx = new StoreTransaction(View.EMPTY, NOW, Integer.MAX_VALUE);
  private long lastId = 9;

  private SampleRecords() {}

  static List<StoredRecord> write() throws ReflectiveOperationException {
    SampleRecords samples = new SampleRecords();
    samples.writeSwarm();
    samples.writeTaskRecords();
    samples.writeVolumeRecords();
    samples.writeJobRecords();
    samples.writeReceipts();
    samples.writeLogins();
    View state = samples.tx.result();
    return Stream.of(state, Epochs.begin(state, NOW))
        .flatMap(view -> StreamSupport.stream(view.objects().spliterator(), false))
        .filter(StoredRecord.class::isInstance)
        .map(StoredRecord.class::cast)
        .distinct()
        .toList();
  }

  private void writeSwarm() {
    tx.put(new Cluster(new ClusterId(0, 4), Meta.NEW, ClusterSpec.DEFAULT).withFeatureLevel(11));
    tx.put(new Scope(TENANT, Meta.NEW, "acme", ScopeQuota.NONE, 1, null));
    tx.put(new Network(LAN, Meta.NEW, NetworkSpec.overlay("lan"), List.of(), 0, true));
    tx.put(
        new Node(
            NODE,
            Meta.NEW,
            NodeSpec.of(Node.NodeRole.WORKER),
            NodeDescription.UNKNOWN.withHostname("host"),
            new NodeStatus(Node.NodeState.DOWN, "", "", NOW),
            Node.NodeRole.WORKER,
            null));
  }

  private void writeTaskRecords() throws ReflectiveOperationException {
    Service writer =
        service(
            withMounts("db", Mount.volume("data", "/data"), Mount.volume("logs", "/logs"))
                .withLabel(FenceLabels.SINGLE_WRITER, "/data,/logs"));
    Task task = task(writer, 1);
    SingleWriters.note(tx, task);
    StorageClaims.keep(tx, task);
    LanClaims.keep(tx, task);
    call(VolumeMarks.class, "setShared", tx, Scope.DEFAULT, "data");
    call(VolumeMarks.class, "setShared", tx, Scope.DEFAULT, "logs");
    call(VolumeMarks.class, "setFormerCopies", tx, "acme", "data");
    ServerClaims.put(
        tx,
        new ServerClaims.Claim(
            task.id(),
            NODE,
            "db.1",
            Map.of("3f9a", "data"),
            List.of("kept"),
            false,
            task.id(),
            true));
    TaskGrants.setAddress(tx, task, "10.0.0.7");
    TaskGrants.withhold(tx, task(writer, 2));

    Class<?> attempts = Class.forName("io.swarm4j.orchestrator.internal.DeletedAttempts");
    call(attempts, "add", tx, task, 5);
    call(attempts, "add", tx, task.withMeta(new Meta(1, NOW, NOW.plusSeconds(1))), 5);
  }

  private void writeVolumeRecords() {
    Service store =
        service(
            withMounts("store", Mount.volume("part-{{.Task.Slot}}", "/data"))
                .withLabel("swarm4j.moves.local-data", "requires"));
    Volume first = volume("part-1", NODE, new Volume.Claim("store", slot(1), "part-1", null, ""));

    task(store, 1);
    task(store, 2);
    LastSlots.stopping(tx, store, store.spec());
    List<TaskId> started = List.of(task(store, 1).id());
    UnaryOperator<CopyFacts> change = facts -> facts.withStartedWithout(started);
    call(VolumeCopies.class, "update", tx, first, change);
    call(VolumeProbes.class, "ask", tx, NODE, new Held(TENANT, "data"));

    VolumeStorage.Name moved = new VolumeStorage.Name("acme", TENANT, "files");
    FileRequest.Target target =
        new FileRequest.Target(
            new FileRequest.Place(moved, "", "app", false), "0123456789ab", false, "3f9a");
    VolumeTransfers.put(
        tx,
        new VolumeTransfer(
            target.transfer(),
            NODE,
            new NodeId(0, 5),
            List.of(NODE),
            List.of(target),
            7,
            VolumeTransfer.Phase.UNDOING,
            512,
            "",
            new VolumeTransfer.Failure(true, "lost")));
    for (String name : List.of("old", "older")) {
      JoinOrder.follow(tx, new Change(null, volume(name, new NodeId(0, 5))));
    }
    UnrecordedVolumes.report(tx, NODE, List.of(new Held(null, "stray"), new Held(TENANT, "a/b")));
    PendingDeletions.add(tx, NODE, Scope.DEFAULT, "gone");
    PendingDeletions.add(tx, NODE, "acme", "");
  }

  private void writeJobRecords() throws ReflectiveOperationException {
    WorkerPauses.pause(tx, "Mailer");
    WorkerPauses.pause(tx, "report");
    WorkerPauses.resume(tx, "report", true);

    Service job =
        Service.create(new ServiceId(0, ++lastId), ServiceSpec.of("Import", "app"))
            .withMeta(Meta.NEW.in("acme"));
    Map<String, String> parameters = new TreeMap<>(Map.of("CITY", "Köln", "EMPTY", ""));
    Constructor<?> ticket =
        Class.forName(CallTickets.class.getName() + "$Ticket").getDeclaredConstructors()[0];
    ticket.setAccessible(true);
    call(CallTickets.class, "add", tx, job, "3f9a", ticket.newInstance(NOW, "alice", parameters));

    Service hourly = job.withSpec(ServiceSpec.of("Import", "app").withSchedule("0 * * * *"));
    new RunBacklog(CronCalendar.INSTANCE)
        .add(
            tx,
            hourly,
            new JobStatus(0, NOW, 0, null, List.of(), List.of()),
            NOW,
            NOW.plus(Duration.ofDays(5)));

    QueuedRequest.Progress due = QueuedRequest.Progress.dueAt(NOW.plus(Duration.ofHours(1)));
    for (String key : List.of("", "order-1")) {
      RecordId id = new RecordId(0, ++lastId);
      tx.put(
          new QueuedRequest(id, job.name(), key, parameters, "alice", 7, null, due)
              .toRecord(job.scope()));
    }
  }

  private void writeReceipts() {
    tx.put(RequestReceipts.of("acme", 0x3f9a));
    tx.put(StoredRecord.of("acme", RequestReceipts.OF_REQUESTS, "order-1", Payload.of("hash")));
    RequestReceipts.advanceHorizon(tx, 0x0102030405L);
  }

  private void writeLogins() {
    tx.put(tx.cluster().withFeatureLevel(13));
    ScopeLogins.put(tx, "acme", "registry.example.com:5000", "acme", "gehe\"im ä");
    ScopeLogins.put(tx, "acme", "docker.io", "acme", "token");
  }

  private static ServiceSpec withMounts(String name, Mount... mounts) {
    ServiceSpec spec = ServiceSpec.of(name, "app");
    return spec.withTask(
        spec.task().withContainer(spec.task().container().withMounts(List.of(mounts))));
  }

  private Service service(ServiceSpec spec) {
    return tx.put(Service.create(new ServiceId(0, ++lastId), spec));
  }

  private Task task(Service service, int slot) {
    TaskStatus.ContainerStatus container =
        new TaskStatus.ContainerStatus("c", 1, null, List.of(), null).withLocalVolumes(List.of());
    return tx.put(
        new Task(
            new TaskId(0, ++lastId),
            Meta.NEW,
            service.id(),
            service.specVersion(),
            slot(slot),
            NODE,
            TaskState.RUNNING,
            TaskStatus.of(TaskState.RUNNING, NOW, "").withContainer(container),
            Stream.of("192.168.1.9", "fd00::9")
                .map(address -> new Attachment(LAN, Ip.parse(address), List.of()))
                .toList(),
            List.of(),
            0,
            1,
            null));
  }

  private Volume volume(String name, NodeId home, Volume.Claim... claims) {
    return tx.put(
        new Volume(VolumeId.of(name, home), Meta.NEW, name, home, "host", List.of(claims), false));
  }

  private static SlotKey slot(int number) {
    return new SlotKey.Numbered(number);
  }

  /** Calls a static method that is not visible from this package. */
  private static Object call(Class<?> owner, String name, Object... arguments) {
    return invokeMethod(
        Arrays.stream(owner.getDeclaredMethods())
            .filter(method -> method.getName().equals(name))
            .filter(method -> method.getParameterCount() == arguments.length)
            .findFirst()
            .orElseThrow(),
        null,
        arguments);
  }
}
