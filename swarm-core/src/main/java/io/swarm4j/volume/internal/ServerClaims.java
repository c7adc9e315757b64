package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.DataRemedies;
import io.swarm4j.agent.internal.DataUse;
import io.swarm4j.agent.internal.EngineVolumeNames;
import io.swarm4j.agent.internal.VolumeNeeds;
import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Quota;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.MountSources;
import io.swarm4j.model.internal.Sha256;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.Encoded;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores what nodes report about the {@linkplain DataUse data of their tasks}. The task of a server
 * has a <em>claim</em> on its data, and starts only when the orchestrator has granted that claim.
 *
 * <p>A claim outlasts its task if the swarm gives the task up while its node is down. It ends when
 * the node reports the task's end or is removed, or when the lease of a fenced task has ended. This
 * class is stateless.
 */
public final class ServerClaims {
  private static final RecordKind<Claim> RECORDS =
      RecordKind.of(StoredRecord.RESERVED + "server-claim", RecordFormat.encoded(Claim.class))
          .fromAnyScope();

  private static final int DIGEST_BYTES = 16;

  /**
   * The claim of one task.
   *
   * @param name the task's name, such as {@code db.1}
   * @param places the source of each server's data, by a digest of the scope, the program and the
   *     storage. The options of a volume may contain credentials, and are not stored here
   * @param kept the names of the volumes that the task uses although its spec lacks them
   * @param rival the task that keeps this claim from being granted, or null
   * @param shared whether other nodes can mount any of the places
   */
  public record Claim(
      TaskId task,
      NodeId node,
      String name,
      Map<String, String> places,
      List<String> kept,
      boolean granted,
      @Nullable TaskId rival,
      boolean shared) {
    public Claim decided(boolean isGranted, @Nullable TaskId newRival) {
      return new Claim(task, node, name, places, kept, isGranted, newRival, shared);
    }

    /**
     * Checks whether this granted claim keeps another one for the same data waiting. A node can see
     * for itself whether a lost node still has a container on the engine that they share.
     */
    public boolean blocks(State state, Claim other) {
      Node own = state.node(node);
      return own != null
          && (own.status().state() != Node.NodeState.DOWN
              || node.equals(other.node)
              || !Sites.shareAll(state, node, other.node));
    }

    /**
     * Returns a node that may still run the same server on this claim's data without a claim,
     * because a restore has lost that claim. Returns null if there is no such node.
     */
    public @Nullable Node unreportedNode(State state) {
      return shared
          ? LostRevisions.of(state).unreported().stream()
              .flatMap(id -> Stream.ofNullable(state.node(id)))
              .findFirst()
              .orElse(null)
          : null;
    }

    /** Returns the source of the data that another claim covers too, or null if there is none. */
    public @Nullable String sharedWith(Claim other) {
      return places.keySet().stream()
          .filter(other.places::containsKey)
          .map(places::get)
          .findFirst()
          .orElse(null);
    }
  }

  private ServerClaims() {}

  public static @Nullable Claim of(State state, @Nullable TaskId task) {
    StoredRecord record = task == null ? null : RECORDS.find(state, task);
    return record == null ? null : RECORDS.read(record);
  }

  /** Returns the claim in a stored object, or null if the object is of another kind. */
  public static @Nullable Claim in(@Nullable StoreObject object) {
    return object instanceof StoredRecord record && RECORDS.includes(record)
        ? RECORDS.read(record)
        : null;
  }

  public static List<Claim> all(State state) {
    return RECORDS.all(state).stream().map(RECORDS::read).toList();
  }

  public static void put(Transaction tx, Claim claim) {
    RECORDS.put(tx, claim.task(), claim);
  }

  public static void end(Transaction tx, TaskId task) {
    RECORDS.delete(tx, task);
  }

  static List<String> keptVolumes(State state, Task task) {
    Claim claim = of(state, task.id());
    return claim == null ? List.of() : claim.kept();
  }

  /** Stores a node's report of one of its tasks, after the task's status has been merged. */
  public static void report(Transaction tx, NodeId id, ToManager.TaskReport report) {
    Payload encoded = report.data();
    boolean ended = report.status().state().isTerminal();
    if (encoded == null && !ended) {
      return;
    }
    Claim known = of(tx, report.task());
    Task task = tx.task(report.task());
    Node node = tx.node(id);
    if (ended) {
      if (known != null && known.node().equals(id)) {
        end(tx, report.task());
      }
    } else if (encoded != null && task != null && node != null && id.equals(task.nodeId())) {
      DataUse use = Encoded.read(DataUse.class, encoded);
      boolean started = report.status().state().isAfter(TaskState.READY);
      if (known == null || (started && !known.granted())) {
        put(tx, claim(tx, task, node, use).decided(started, null));
      }
      if (task.isDesiredAlive() && (started || Home.of(tx, task).admits(id))) {
        record(tx, task, node, use, report.status().container() != null);
      }
    }
  }

  private static Claim claim(State state, Task task, Node node, DataUse use) {
    ServiceSpec spec = SharedStorage.specOf(state, task);
    MountSources sources = new MountSources(task.serviceId(), spec, task.slot(), task, node);
    Map<String, Mount> byTarget = new HashMap<>();
    spec.task()
        .container()
        .mounts()
        .forEach(mount -> byTarget.put(FenceLabels.normalized(mount.target()), mount));
    Map<String, String> places = new TreeMap<>();
    List<String> kept = new ArrayList<>();
    for (DataUse.Data data : use.data()) {
      Mount mount = byTarget.get(FenceLabels.normalized(data.target()));
      if (data.kind() == DataUse.Kind.KEPT) {
        kept.add(data.source());
      } else if (data.kind() == DataUse.Kind.SERVER && mount != null) {
        String site = data.shared() ? "" : Sites.of(node, spec, task.scope());
        for (String place : SharedStorage.places(sources, mount)) {
          byte[] digest = Sha256.of(String.join("\0", task.scope(), use.program(), site, place));
          places.put(HexFormat.of().formatHex(digest, 0, DIGEST_BYTES), sources.nameOf(mount));
        }
      }
    }
    boolean shared =
        use.data().stream().anyMatch(data -> data.kind() == DataUse.Kind.SERVER && data.shared());
    return new Claim(task.id(), node.id(), state.nameOf(task), places, kept, false, null, shared);
  }

  /** Records the local folders and the kept volumes of a task. */
  private static void record(Transaction tx, Task task, Node node, DataUse use, boolean exists) {
    Service service = Objects.requireNonNull(tx.service(task.serviceId()));
    Set<String> folders = new HashSet<>();
    List<VolumeName> names = new ArrayList<>();
    for (DataUse.Data data : use.data()) {
      if (data.kind() == DataUse.Kind.KEPT) {
        names.add(VolumeName.kept(service, tx.specOf(task), task.slot(), data.source()));
      } else if (!data.shared()) {
        folders.add(FenceLabels.normalized(data.target()));
      }
    }
    for (Volume copy :
        exists ? VolumeIndex.claimedBy(tx, service, task.slot()) : List.<Volume>of()) {
      if (EngineVolumeNames.isKept(copy.name())
          && names.stream().noneMatch(name -> name.source().equals(copy.name()))) {
        VolumeClaims.removeClaims(tx, copy, _ -> true); // The slot no longer has that VOLUME.
      }
    }
    VolumeName.of(tx, task).stream()
        .filter(name -> name.isFolder() && name.canHaveRecord())
        .filter(name ->
            name.mounts().stream()
                .anyMatch(mount -> folders.contains(FenceLabels.normalized(mount.target()))))
        .filter(name -> exists || !VolumeClaims.isRecordedOn(tx, name, node))
        .forEach(names::add);
    for (VolumeName name : names) {
      Volume copy = VolumeClaims.claim(tx, task, node, name);
      if (exists) {
        VolumeCopies.setCreated(tx, copy);
      }
    }
  }

  /** Ends the claims of those tasks on a node that are known to have ended. */
  public static void release(Transaction tx, NodeId node, Predicate<TaskId> hasEnded) {
    for (StoredRecord record : List.copyOf(RECORDS.all(tx))) {
      if (hasEnded.test(TaskId.parse(record.name())) && RECORDS.read(record).node().equals(node)) {
        tx.delete(record.id());
      }
    }
  }

  /** Returns the leader's answer to the claim of a task that has not started. */
  static VolumeNeeds.Permit permit(State state, Task task) {
    Claim claim = of(state, task.id());
    if (claim == null || claim.granted()) {
      return new VolumeNeeds.Permit(claim != null, null, "");
    }
    Claim rival = of(state, claim.rival());
    String source = rival == null ? null : claim.sharedWith(rival);
    if (rival == null || source == null) {
      return afterRestore(state, task, claim);
    }
    Task other = state.task(rival.task());
    Node node = state.node(rival.node());
    String what = "task " + rival.name() + " runs the same server on " + DataRemedies.noun(source);
    if (node != null && node.status().state() == Node.NodeState.DOWN) {
      return new VolumeNeeds.Permit(
          false,
          new Reason.AwaitingStorage(rival.task()),
          "task "
              + rival.name()
              + " may still run on "
              + DataRemedies.noun(source)
              + ", on node "
              + node.hostname()
              + "; "
              + bringBackOrRemove(node)
              + "; the label "
              + FenceLabels.SINGLE_WRITER
              + " makes such a failover automatic");
    } else if (other == null
        || !other.isDesiredAlive()
        || (other.serviceId().equals(task.serviceId()) && other.slot().equals(task.slot()))) {
      return new VolumeNeeds.Permit(
          false, new Reason.AwaitingPredecessor(rival.task()), what + ", and must stop first");
    }
    return new VolumeNeeds.Permit(
        false, new Reason.AwaitingStorage(rival.task()), what + "; " + remedy(state, task, other));
  }

  /** Returns the answer to a claim that has no rival, and that only a restore can keep waiting. */
  private static VolumeNeeds.Permit afterRestore(State state, Task task, Claim claim) {
    String first = claim.places().values().stream().findFirst().orElse(null);
    Node unreported = claim.unreportedNode(state);
    if (first != null && LostRevisions.of(state).unconfirmed()) {
      return new VolumeNeeds.Permit(
          false,
          new Reason.AwaitingVolume(first),
          DataRemedies.restored(first) + "; " + DataRemedies.confirm(task.scope()));
    } else if (first != null && unreported != null) {
      return new VolumeNeeds.Permit(
          false,
          new Reason.AwaitingVolume(first),
          "the swarm was restored, and node "
              + unreported.hostname()
              + " has not reported whether it still runs a server on "
              + DataRemedies.noun(first)
              + "; "
              + bringBackOrRemove(unreported));
    }
    return new VolumeNeeds.Permit(false, null, "");
  }

  private static String bringBackOrRemove(Node node) {
    return "bring that node back, or switch it off and run docker node rm --force "
        + node.hostname();
  }

  /** Returns the advice for a task that cannot run beside another one. */
  public static String remedy(State state, Task task, Task other) {
    ServiceSpec own = state.specOf(task);
    ServiceSpec rival = state.specOf(other);
    String stack = own.labels().get(Quota.NAMESPACE);
    String advice;
    if (other.serviceId().equals(task.serviceId())) {
      // A limit for each node moves no slot that has a record, and does not separate users of a
      // share.
      List<VolumeName> local =
          VolumeName.of(state, task).stream()
              .filter(name -> VolumeClaims.canRecord(state, name))
              .toList();
      boolean mayMove =
          Objects.equals(task.nodeId(), other.nodeId())
              && own.task().container().mounts().stream().noneMatch(SharedStorage::isNetworkVolume)
              && !local.isEmpty()
              && local.stream().allMatch(name -> VolumeClaims.own(state, name) == null);
      advice =
          "give each replica its own data with "
              + (mayMove ? "max_replicas_per_node: 1, or with " : "")
              + "{{.Task.Slot}} in the name of a new volume";
    } else {
      advice =
          "stop it with docker service rm "
              + rival.name()
              + (stack != null && stack.equals(rival.labels().get(Quota.NAMESPACE))
                  ? ", or deploy with Leftovers.PRUNE or --prune if that service has left the stack's file"
                  : "");
    }
    return advice
        + "; only if the program can share its files, set the label "
        + VolumeSharing.LABEL
        + "=true, which destroys a database";
  }

  /**
   * Returns the name of a slot's mount that has a certain source, or null if it has no such mount.
   */
  private static @Nullable VolumeName mountOf(Service service, SlotKey slot, String source) {
    return VolumeName.of(service, service.spec(), slot).stream()
        .filter(name -> name.source().equals(source) && name.isWritten())
        .findFirst()
        .orElse(null);
  }

  /**
   * Describes two replicas of a service that share a server's data, and would still share it under
   * the current spec. Returns an empty string if there are none.
   *
   * @param onlyRunning whether to leave out a replica that waits for the other
   */
  public static String sharingReplicas(State state, Service service, boolean onlyRunning) {
    if (VolumeSharing.isDeclared(service.spec())
        || service.spec().task().container().mounts().isEmpty()) {
      return "";
    }
    Map<String, Task> users = new HashMap<>();
    for (Task task : state.tasksOf(service.id())) {
      Claim claim = task.isDesiredAlive() ? of(state, task.id()) : null;
      if (claim == null || (onlyRunning && !claim.granted())) {
        continue;
      }
      for (Map.Entry<String, String> place : claim.places().entrySet()) {
        Task other =
            keepsSharing(state, service, task, place.getValue())
                ? users.putIfAbsent(place.getKey(), task)
                : null;
        if (other != null && !other.slot().equals(task.slot())) {
          return "the tasks "
              + state.nameOf(other)
              + " and "
              + state.nameOf(task)
              + " run the same server on "
              + DataRemedies.noun(place.getValue())
              + "; "
              + remedy(state, task, other);
        }
      }
    }
    return "";
  }

  /** Checks whether the successor of a task will mount the same files. */
  private static boolean keepsSharing(State state, Service service, Task task, String source) {
    boolean isWritten =
        service.spec().task().container().mounts().stream()
            .anyMatch(mount ->
                !mount.readOnly()
                    && MountSources.of(service.id(), service.spec(), task.slot())
                        .nameOf(mount)
                        .equals(source));
    VolumeName name = mountOf(service, task.slot(), source);
    boolean leaves =
        name != null
            && name.isPerNode()
            && VolumeClaims.canRecord(state, name)
            && VolumeClaims.own(state, name) == null;
    return isWritten && !leaves;
  }
}
