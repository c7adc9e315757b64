package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.Volume;
import io.swarm4j.model.Volume.Claim;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the copy that a <em>follower</em> should use, which is a reader or a job. That copy belongs
 * to the service that writes to the volume. It is the copy of the writer's slot with the follower's
 * number if that slot exists, and otherwise that of the writer's lowest slot. For a writer that has
 * stopped, the {@link LastSlots} count.
 *
 * <p>The followed copy is only a preference, and is never claimed for the follower. If its node
 * cannot take the task now, {@link SlotData} alone decides. Following therefore never causes a
 * wait, and the replicas of a reader do not all wait for one node.
 */
public final class FollowedData {
  /** A claim of another service that has mounted a copy for writing. */
  private record Writer(Volume copy, Claim claim, @Nullable Service service, boolean isJob) {
    int slot() {
      return VolumeCopies.number(claim.slot());
    }

    boolean isDoubted(State state) {
      return VolumeCopies.of(state, copy).doubts().containsKey(slot());
    }
  }

  private FollowedData() {}

  /**
   * Returns the {@linkplain #node(State, ServiceId, ServiceSpec, SlotKey) followed node} of a task.
   */
  public static @Nullable NodeId node(State state, Task task) {
    return node(state, task.serviceId(), state.specOf(task), task.slot());
  }

  /**
   * Returns the node that a slot's next task should try before its home, or null if there is none.
   * That node has all copies that the slot follows, and all its other data.
   */
  public static @Nullable NodeId node(
      State state, ServiceId service, ServiceSpec spec, SlotKey slot) {
    List<VolumeName> names =
        DataPolicies.hasLocalData(spec) ? VolumeName.of(service, spec, slot) : List.of();
    return names.stream()
        .flatMap(name -> Stream.ofNullable(toJoin(state, name)))
        .map(Volume::home)
        .findFirst()
        .filter(node -> names.stream().allMatch(name -> hasData(state, name, node)))
        .orElse(null);
  }

  private static boolean hasData(State state, VolumeName name, NodeId node) {
    Service service = Objects.requireNonNull(state.service(name.service()));
    boolean required = DataPolicies.isRequired(state, service.id(), service.spec());
    Volume followed = toJoin(state, name);
    return followed != null
        ? followed.home().equals(node)
        : !name.hasHome(state, required)
            || SlotData.of(state, name, required).obstacle(state, node) == null;
  }

  /** Checks whether a node has the copy that a task may use in place of its {@link SlotData}. */
  static boolean isOn(State state, VolumeName name, @Nullable NodeId node) {
    Volume copy = toJoin(state, name);
    return copy != null && copy.home().equals(node);
  }

  /** Returns the followed copy, unless the slot must keep its own copy. */
  static @Nullable Volume toJoin(State state, VolumeName name) {
    Volume copy = of(state, name);
    Node home = copy == null ? null : DataPolicies.node(state, copy.home());
    if (copy == null || home == null || !DataPolicies.allows(name.spec(), home)) {
      return null;
    }
    Volume own = ClaimLookup.own(state, name);
    if (own == null || own.equals(copy) || state.node(own.home()) == null) {
      return copy;
    }
    CopyFacts facts = VolumeCopies.of(state, own);
    Claim claim = Objects.requireNonNull(ClaimLookup.claim(own, name));
    boolean yields =
        facts.isWriter(claim) ? startedAway(state, own, claim, copy) : facts.since() > 0;
    return yields ? copy : null;
  }

  /**
   * Returns the current and intact copy that a slot follows, or null if there is none. A slot that
   * has data of its own follows no copy.
   */
  static @Nullable Volume of(State state, VolumeName name) {
    Service service = state.service(name.service());
    if (service == null || !name.follows() || !name.isChecked(state, service.scope())) {

      return null;
    }
    boolean required = DataPolicies.isRequired(state, service.id(), service.spec());
    SlotData data = SlotData.of(state, name, required);
    // The usual case needs no search through all slots of the writer.
    Writer writer =
        writers(state, name, data.copies(), required)
            .filter(each ->
                each.slot() == data.slot() && !each.isJob && stillWrites(state, each, each.slot()))
            .findFirst()
            .or(() ->
                chosen(state, service.scope(), name, required, data.slot()).stream()
                    .min(
                        Comparator.comparing((Writer each) -> !each.copy.equals(data.best()))
                            .thenComparing(Writer::isJob)))
            .orElse(null);
    if (writer == null || data.copies().size() > 1 || hasOwnData(state, name, writer.copy)) {
      return null;
    }
    boolean lost = VolumeCopies.of(state, writer.copy).isLost();
    return lost || writer.isDoubted(state) ? null : writer.copy;
  }

  /** Checks whether a slot's own copy is data that does not stem from the followed writer. */
  private static boolean hasOwnData(State state, VolumeName name, Volume followed) {
    Volume own = ClaimLookup.own(state, name);
    if (own == null || own.equals(followed) || state.node(own.home()) == null) {
      return false;
    }
    CopyFacts facts = VolumeCopies.of(state, own);
    Claim claim = Objects.requireNonNull(ClaimLookup.claim(own, name));
    if (!facts.isWriter(claim)) {
      return facts.accepted() > 0 && facts.isOnlyRead(own.claims());
    }
    boolean sharedWithOthers =
        facts.users().values().stream().filter(CopyFacts.Use::writes).count() > 1;
    return !name.spec().mode().isJob()
        || !(sharedWithOthers || startedAway(state, own, claim, followed));
  }

  /**
   * Checks whether a job has got its own copy by starting on another node than the followed data.
   */
  private static boolean startedAway(State state, Volume own, Claim claim, Volume followed) {
    return claim.movedBy() != null
        && (claim.formerHome().equals(followed.hostname())
            || followed.claims().stream()
                .anyMatch(its -> its.formerHome().equals(claim.formerHome()))
            || VolumeCopies.of(state, followed)
                .born()
                .isBefore(VolumeCopies.of(state, own).born()));
  }

  /** Returns the writers of a volume, without the jobs that have only followed another writer. */
  private static List<Writer> allWriters(State state, VolumeName name, boolean required) {
    List<Writer> all = writers(state, name, ClaimLookup.copiesOf(state, name), required).toList();
    return all.stream().allMatch(Writer::isJob)
        ? all
        : all.stream().filter(writer -> !writer.isJob() || isIndependent(state, writer)).toList();
  }

  private static Stream<Writer> writers(
      State state, VolumeName name, List<Volume> copies, boolean required) {
    String source = name.source();
    Predicate<Claim> ofOthers =
        claim ->
            !claim.service().equalsIgnoreCase(name.spec().name())
                && claim.slot() instanceof SlotKey.Numbered
                && claim.source().equals(source);
    return copies.stream()
        .filter(copy ->
            copy.claims().stream().anyMatch(ofOthers) && DataPolicies.counts(state, copy, required))
        .flatMap(copy ->
            copy.claims().stream()
                .filter(ofOthers)
                .filter(VolumeCopies.of(state, copy)::isWriter)
                .map(claim ->
                    new Writer(
                        copy,
                        claim,
                        state.in(copy.scope()).serviceNamed(claim.service()),
                        ClaimLookup.isOfJob(state, copy, claim))));
  }

  /** Checks whether a job has filled a copy that no other service has written to. */
  private static boolean isIndependent(State state, Writer job) {
    return job.service != null
        && job.claim.movedBy() == null
        && VolumeCopies.of(state, job.copy).users().values().stream()
                .filter(CopyFacts.Use::writes)
                .count()
            == 1;
  }

  /** Returns the claim of the followed slot for each writer, preferring writers that have slots. */
  private static List<Writer> chosen(
      State state, String scope, VolumeName name, boolean required, int number) {
    List<Writer> writers = allWriters(state, name, required);
    List<Writer> chosen = new ArrayList<>();
    boolean anyActive = false;
    for (String service :
        writers.stream().map(writer -> writer.claim.service()).distinct().toList()) {
      List<Writer> own =
          writers.stream().filter(writer -> writer.claim.service().equals(service)).toList();
      NavigableSet<Integer> slots =
          own.get(0).isJob() ? slotsOf(own) : writingSlots(state, own.get(0));
      anyActive |= !own.get(0).isJob() && !slots.isEmpty();
      chosen.addAll(inSlot(own, slots, number));
    }
    if (!anyActive) {
      List<Writer> stopped = writers.stream().filter(writer -> !writer.isJob()).toList();
      NavigableSet<Integer> slots = slotsOf(stopped);
      LastSlots.ofWriters(state, scope, name)
          .map(LastSlots.Stop::slots)
          .filter(last -> last.stream().anyMatch(slots::contains))
          .ifPresent(slots::retainAll);
      List<Writer> last = inSlot(stopped, slots, number);
      List<Writer> current = last.stream().filter(writer -> !writer.isDoubted(state)).toList();
      chosen.addAll(current.isEmpty() ? last : current);
    }
    return chosen;
  }

  private static NavigableSet<Integer> slotsOf(List<Writer> writers) {
    return writers.stream().map(Writer::slot).collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the existing slots of a writer's service that write to the same volume. */
  private static NavigableSet<Integer> writingSlots(State state, Writer writer) {
    NavigableSet<Integer> slots =
        writer.service == null ? new TreeSet<>() : LastSlots.current(state, writer.service);
    slots.removeIf(slot -> !stillWrites(state, writer, slot));
    return slots;
  }

  /** Checks whether a writer's service now has a slot that writes to the same volume. */
  private static boolean stillWrites(State state, Writer writer, int number) {
    Service service = writer.service;
    SlotKey slot = new SlotKey.Numbered(number);
    return service != null
        && service.spec().mode() instanceof ServiceMode.Replicated
        && !LastSlots.isStopped(service)
        && LastSlots.exists(state, service, slot)
        && VolumeName.of(service.id(), service.spec(), slot).stream()
            .anyMatch(name -> name.isWritten() && name.source().equals(writer.claim.source()));
  }

  private static List<Writer> inSlot(
      List<Writer> writers, NavigableSet<Integer> slots, int number) {
    return slots.isEmpty()
        ? List.of()
        : writers.stream().filter(writer -> writer.slot() == slot(slots, number)).toList();
  }

  /** Returns which of a writer's slots a follower with the given number uses. */
  static int slot(NavigableSet<Integer> ofWriter, int number) {
    return ofWriter.contains(number) ? number : ofWriter.first();
  }
}
