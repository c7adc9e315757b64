package io.swarm4j.volume.internal;

import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.Volume;
import io.swarm4j.model.Volume.Claim;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and writes which volume holds the data of which slot. A slot has one claim per source. */
public final class VolumeClaims {
  private static final SlotKey FIRST = new SlotKey.Numbered(1);
  private static final SlotKey FIRST_OF_JOB = new SlotKey.Numbered(0);

  /** A job can have any number of slots; later ones get no claim on a volume that exists. */
  private static final int MAX_OF_JOB = 1_000;

  private VolumeClaims() {}

  /** The volume on which a slot has a claim. */
  static @Nullable Volume own(State state, VolumeName name) {
    return inScope(state, name).volumesClaimed(name.source(), name.slot()).stream()
        .filter(volume -> claim(volume, name) != null)
        .findFirst()
        .orElse(null);
  }

  private static State inScope(State state, VolumeName name) {
    Service service = state.service(name.service());
    return service == null ? state : state.in(service.scope());
  }

  /** The claim of a slot on a volume. */
  static @Nullable Claim claim(Volume volume, VolumeName name) {
    String source = name.source();
    for (Claim claim : volume.claims()) {
      if (claim.slot().equals(name.slot())
          && claim.service().equalsIgnoreCase(name.spec().name())
          && claim.source().equals(source)) {
        return claim;
      }
    }
    return null;
  }

  /**
   * The volume that a slot without a claim shares with another service: that of the slot with the
   * same number. The first slot of a job counts as 1, and so do all of a job that requires its
   * data.
   */
  static @Nullable Volume shared(State state, VolumeName name, boolean required) {
    if (!(name.slot() instanceof SlotKey.Numbered slot)) {
      return null;
    }
    boolean job = name.spec().mode().isJob();
    boolean first = job ? required || slot.number() == 0 : slot.number() == 1;
    return (first ? Stream.of(FIRST, FIRST_OF_JOB) : Stream.of(slot))
        .flatMap(
            key ->
                inScope(state, name).volumesClaimed(name.source(), key).stream()
                    .filter(volume -> isClaimedByOther(volume, key, name.spec())))
        .filter(volume -> state.node(volume.home()) != null)
        .findFirst()
        .orElse(null);
  }

  private static boolean isClaimedByOther(Volume volume, SlotKey slot, ServiceSpec spec) {
    return volume.claims().stream()
        .anyMatch(
            claim -> claim.slot().equals(slot) && !claim.service().equalsIgnoreCase(spec.name()));
  }

  /**
   * Makes a task's node the home of its volumes that have none, so that tasks which share them and
   * are placed next follow it.
   */
  public static void assigned(Transaction tx, Task task) {
    if (VolumeCatalog.isStored(tx)) {
      record(tx, task, Occasion.ASSIGNED);
    }
  }

  /** Whether a task may have written to its volumes. */
  public static boolean hasStarted(Task task) {
    return switch (task.state()) {
      case STARTING, RUNNING, COMPLETE -> true;
      case FAILED -> task.status().container() != null;
      default -> false;
    };
  }

  private static boolean isAtWork(Task task) {
    return task.isDesiredAlive() && hasStarted(task) && !task.state().isTerminal();
  }

  /**
   * A slot has its data where its newest task works. If none does, it is where one has just been
   * seen to start, unless that is a late report of a task that was replaced.
   */
  public static void follow(Transaction tx, ServiceId service, SlotKey slot, @Nullable Task seen) {
    List<Task> tasks = tx.tasksIn(service, slot);
    Task user =
        tasks.stream()
            .filter(VolumeClaims::isAtWork)
            .max(Comparator.comparingLong(Task::generation))
            .orElse(null);
    if (user == null
        && seen != null
        && tasks.stream()
            .noneMatch(task -> task.generation() > seen.generation() && hasStarted(task))) {
      user = seen;
    }
    if (user != null) {
      boolean isNews = seen != null && seen.id().equals(user.id());
      record(tx, user, isNews ? Occasion.STARTED : Occasion.RESUMED);
    }
  }

  /** Gives each slot the home that its tasks show. */
  public static void adopt(Transaction tx) {
    for (Service service : tx.services()) {
      if (VolumeHomes.isEverKept(service)) {
        tx.tasksOf(service.id()).stream()
            .filter(VolumeHomes::hasRun)
            .sorted(
                Comparator.comparing(VolumeClaims::isAtWork)
                    .thenComparingLong(Task::generation)
                    .reversed())
            .forEach(task -> record(tx, task, Occasion.ADOPTED));
      }
    }
  }

  /**
   * Forgets the volumes of a removed node, except those that a slot may still miss: its next task
   * says that it has started without them. The slots of global services went with the node.
   */
  public static void nodeRemoved(Transaction tx, NodeId node) {
    for (Volume volume : tx.volumes()) {
      if (volume.home().equals(node)) {
        keep(
            tx,
            volume,
            volume.claims().stream()
                .filter(claim -> claim.slot() instanceof SlotKey.Numbered)
                .toList());
      }
    }
  }

  /** What is known of a task whose volumes are recorded. */
  private enum Occasion {
    /** It has a node, and may never start there: data on another node stays the slot's. */
    ASSIGNED,
    /** It has started: the slot's data is on its node from now on. */
    STARTED,
    /** It works on after a newer task of its slot has ended: the claim returns to its node. */
    RESUMED,
    /** It ran before volumes were stored: it counts for a slot that has no claim yet. */
    ADOPTED
  }

  /** Records that the volumes of a task are on its node. */
  private static void record(Transaction tx, Task task, Occasion occasion) {
    Node node = task.nodeId() == null ? null : tx.node(task.nodeId());
    if (node == null) {
      return;
    }
    for (VolumeName name : VolumeName.of(task.serviceId(), tx.specOf(task), task.slot())) {
      if (name.outlivesTask()) {
        record(tx, task, node, name, occasion);
      }
    }
  }

  private static void record(
      Transaction tx, Task task, Node node, VolumeName name, Occasion occasion) {
    Volume own = own(tx, name);
    Volume data =
        own != null || occasion == Occasion.ADOPTED
            ? own
            : shared(tx, name, VolumeHomes.isRequired(tx, task));
    boolean away = data != null && !data.home().equals(node.id());
    boolean moves = occasion == Occasion.STARTED || occasion == Occasion.RESUMED;
    if ((own != null && !away) || (away && !moves)) {
      return;
    }
    if (own != null) {
      List<Claim> others = new ArrayList<>(own.claims());
      others.remove(claim(own, name));
      keep(tx, own, others);
    }
    String filled = name.forTask(task, node);
    VolumeId id = VolumeId.of(task.scope(), filled, node.id());
    Volume here = tx.volume(id);
    if (here == null) {
      here =
          new Volume(id, Meta.NEW.in(task.scope()), filled, node.id(), node.hostname(), List.of());
    } else if (name.spec().mode().isJob()
        && task.slot() instanceof SlotKey.Numbered slot
        && slot.number() >= MAX_OF_JOB) {
      return;
    }
    Volume left = away && occasion == Occasion.STARTED ? data : null;
    List<Claim> claims = new ArrayList<>(here.claims());
    claims.add(
        new Claim(
            name.spec().name(),
            task.slot(),
            name.source(),
            left == null ? null : task.id(),
            left == null ? "" : left.hostname()));
    tx.put(here.withClaims(claims));
  }

  /** A volume without claims stays, because its node still has the data, unless that is gone. */
  private static void keep(Transaction tx, Volume volume, List<Claim> claims) {
    if (claims.isEmpty() && tx.node(volume.home()) == null) {
      tx.delete(volume.id());
    } else if (!claims.equals(volume.claims())) {
      tx.put(volume.withClaims(claims));
    }
  }
}
