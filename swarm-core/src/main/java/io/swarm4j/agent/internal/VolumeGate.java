package io.swarm4j.agent.internal;

import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.internal.ContainerAbilities.Location;
import io.swarm4j.agent.internal.VolumeNeeds.Need;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.internal.Encoded;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one task from getting its volumes until they hold its data, have no former writer, and the
 * leader permits its server to run. The leader states its conditions in {@link VolumeNeeds}, and
 * the node's records say which volumes must exist, and which must not. A waiting task does not
 * fail, so it uses no restart attempt.
 *
 * <p>This class is confined to the agent's loop.
 */
final class VolumeGate {
  private static final Duration POLL = Duration.ofSeconds(5);

  private final Agent agent;
  private final Loop loop;
  private final TaskRun run;
  private VolumeNeeds needs = VolumeNeeds.NONE;
  private Map<String, Location> located = Map.of();
  private @Nullable DataUse use;
  private @Nullable Runnable waiting;
  private @Nullable CompletableFuture<Void> blockedContainer;
  private Timer poll = Timer.NONE;

  private boolean starts;

  private boolean asking;

  /** Whether a question to the runtime has failed, or has stayed open until a poll. */
  private boolean overdue;

  private boolean reported;

  /**
   * Whether the leader may still count the task as waiting for a volume. A user can release or
   * replace the volume of such a task, and a node that is cut off would not notice that.
   */
  private boolean countsAsWaiting;

  VolumeGate(Agent agent, Loop loop, TaskRun run) {
    this.agent = agent;
    this.loop = loop;
    this.run = run;
  }

  /** Takes over the conditions of a new assignment. */
  void update(Payload encoded) {
    needs = Encoded.read(VolumeNeeds.class, encoded);
    located = Map.of(); // A volume may have been removed while the task has waited.
    if (waiting != null && reported) {
      run.report(run.status()); // The leader clears the reason when it orders the task to run.
    }
    check();
  }

  /** Handles the leader's acknowledgement of a status. */
  void acknowledged(TaskStatus status) {
    if (countsAsWaiting
        && !(status.reason() instanceof Reason.AwaitingVolume)
        && !(run.status().reason() instanceof Reason.AwaitingVolume)) {
      countsAsWaiting = false;
      check();
    }
  }

  /** Returns the encoded {@link DataUse} for the task's reports, or null if there is none. */
  @Nullable Payload dataUse() {
    return use == null || use.data().isEmpty() ? null : Encoded.of(DataUse.class, use);
  }

  /** Checks whether the task's slot keeps one of its image's volumes under a name. */
  boolean keeps(String volume) {
    return use != null
        && use.data().stream()
            .anyMatch(data -> data.kind() == DataUse.Kind.KEPT && data.source().equals(volume));
  }

  /** Runs {@code prepare} once the container may create its volumes. */
  void beforePreparation(Runnable prepare) {
    if (run.abilities().keepsVolumeData()) {
      run.abilities()
          .createVolumesAfter(() -> {
            CompletableFuture<Void> open = new CompletableFuture<>();
            loop.execute(() -> {
              blockedContainer = open;
              await(false, () -> open.complete(null));
            });
            return open;
          });
    }
    await(false, prepare);
  }

  /** Runs {@code start} once the prepared task may start. */
  void beforeStart(Runnable start) {
    await(true, start);
  }

  /** Notes the start of the task. Lists the volumes if its status does not say that they exist. */
  void started(ContainerStatus status) {
    needs.volumes().forEach(need -> agent.volumes().records().setGivenUp(key(need.name()), false));
    if (status.localVolumes() == null
        && !needs.volumes().stream().allMatch(need -> mustExist(need.name()))) {
      var _ = agent.volumes().list();
    }
  }

  /** Reports the data of an adopted container, which needs no permit because it runs already. */
  void adopted(ContainerAbilities container) {
    container
        .dataUse()
        .whenCompleteAsync(
            (found, failure) -> {
              if (failure == null) {
                described(found);
              } else if (run.isLive()) {
                poll = loop.schedule(POLL, () -> adopted(container));
              }
            },
            loop);
  }

  private void described(DataUse found) {
    use = found;
    if (!found.data().isEmpty() && run.isLive()) {
      run.report(run.status());
    }
  }

  private void await(boolean isStart, Runnable next) {
    starts = isStart;
    located = Map.of();
    waiting = next;
    check();
  }

  private void checkAfresh() {
    located = Map.of();
    check();
  }

  /** Continues the waiting step if nothing keeps it, or cancels it if the task is being stopped. */
  void check() {
    Runnable next = waiting;
    poll.cancel();
    if (next == null || !run.isLive() || run.isStopping()) {
      if (blockedContainer != null) {
        blockedContainer.cancel(false);
      }
      return;
    }
    boolean isOpen =
        hasItsVolumes()
            && needs.volumes().stream().allMatch(this::hasNoFormerWriter)
            && (!starts || isPermitted());
    if (isOpen && reported) {
      reported = false;
      run.report(run.status().because(null, ""));
    }
    if (!isOpen || countsAsWaiting) {
      poll =
          loop.schedule(
              POLL,
              () -> {
                overdue |= asking;
                checkAfresh();
              });
      return;
    }
    waiting = null;
    if (starts || blockedContainer != null) {
      needs.volumes().forEach(need -> agent.volumes().records().beginCreation(key(need.name())));
    }
    run.attempt(next);
  }

  /**
   * Checks that the leader has no objection to any local volume, that no required one is missing,
   * and that no former copy stands in for a new one.
   */
  private boolean hasItsVolumes() {
    List<String> required = requiredVolumes();
    List<String> fresh = newVolumes();
    List<String> unknown =
        Stream.concat(
                needs.volumes().stream().filter(need -> need.hold() != null).map(Need::name),
                Stream.concat(required.stream(), fresh.stream()))
            .filter(name -> !located.containsKey(name))
            .distinct()
            .toList();
    if (!unknown.isEmpty()
        && !ask(
            () -> locate(unknown),
            found -> {
              found.putAll(located);
              located = found;
            })) {
      String name = unknown.getFirst();
      return overdue
          && waitFor(
              name,
              DataRemedies.noun(name)
                  + " cannot be checked, because the node's engine does not answer; repair that engine");
    }
    for (Need need : needs.volumes()) {
      VolumeNeeds.Hold hold = need.hold();
      if (hold != null && located.get(need.name()) != Location.SHARED) {
        return waitFor(need.name(), hold.message());
      }
    }
    String scope = run.assignment().task().scope();
    for (String name : required) {
      if (located.get(name) == Location.ABSENT) {
        return listAndWaitFor(name, DataRemedies.missing(scope, name, hostname()));
      }
    }
    for (String name : fresh) {
      if (located.get(name) == Location.LOCAL) {
        return listAndWaitFor(
            name,
            DataRemedies.formerCopy(name, hostname())
                + "; "
                + DataRemedies.acceptOrDelete(scope, name, hostname()));
      }
    }
    return true;
  }

  private String hostname() {
    return agent.runtime().describe().hostname();
  }

  private boolean listAndWaitFor(String volume, String message) {
    if (!reported) {
      agent.volumes().report(); // The leader learns from the list which volumes exist.
    }
    return waitFor(volume, message);
  }

  /** Returns the volumes that the task must create, instead of using ones that exist. */
  private List<String> newVolumes() {
    return needs.volumes().stream()
        .filter(need -> !need.cache() && run.abilities().keepsVolumeData())
        .map(Need::name)
        .filter(name -> agent.volumes().records().mustBeAbsent(key(name)))
        .toList();
  }

  private List<String> requiredVolumes() {
    Stream<String> named =
        needs.volumes().stream().filter(need -> needs.required() && !need.cache()).map(Need::name);
    Stream<String> kept =
        Stream.ofNullable(use)
            .flatMap(known -> known.data().stream())
            .filter(data -> data.kind() == DataUse.Kind.KEPT)
            .map(DataUse.Data::source);
    return Stream.concat(named, kept).filter(this::mustExist).toList();
  }

  private boolean mustExist(String volume) {
    return agent.volumes().records().mustExist(key(volume));
  }

  /**
   * Looks for volumes through the container, or else in a new list of the runtime. A list shows
   * only which volumes are absent. Any other may be shared, or the runtime may have made it for
   * this task.
   */
  private CompletionStage<Map<String, Location>> locate(List<String> names) {
    Map<String, CompletableFuture<Location>> answers = new LinkedHashMap<>();
    for (String name : names) {
      answers.put(name, run.abilities().locate(name).toCompletableFuture());
    }
    CompletableFuture<Void> all =
        CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new));
    Function<@Nullable Void, CompletableFuture<Boolean>> listIfNeeded =
        _ ->
            answers.values().stream().anyMatch(answer -> answer.join() == Location.UNKNOWN)
                ? agent.volumes().list()
                : CompletableFuture.completedFuture(true);
    return (all.isDone() ? all.thenCompose(listIfNeeded) : all.thenComposeAsync(listIfNeeded, loop))
        .thenApply(listed -> {
          if (!listed) {
            throw new UnavailableException("the runtime does not list its volumes");
          }
          Map<String, Location> found = new HashMap<>();
          answers.forEach((name, answer) ->
              found.put(
                  name,
                  answer.join() != Location.UNKNOWN
                      ? answer.join()
                      : agent.volumes().holds(key(name)) ? Location.UNKNOWN : Location.ABSENT));
          return found;
        });
  }

  private boolean hasNoFormerWriter(Need need) {
    for (TaskId id : need.formerWriters()) {
      TaskRun writer = agent.run(id);
      if (writer != null && writer.isLive() && writer.abilities().keepsVolumeData()) {
        if (report(
            new Reason.AwaitingPredecessor(id),
            "waiting for a stopping task that writes to volume " + need.name())) {
          writer.over().thenRunAsync(this::checkAfresh, loop);
        }
        return false;
      }
    }
    return true;
  }

  /**
   * Reports the task's data to the leader, and checks whether the leader has answered with a
   * permit.
   */
  private boolean isPermitted() {
    if (use == null
        && run.abilities().keepsVolumeData()
        && !ask(run.abilities()::dataUse, this::described)) {
      return false;
    }
    VolumeNeeds.Permit permit = needs.permit();
    if (use == null || use.data().isEmpty() || permit == null || permit.granted()) {
      return true;
    }
    Reason reason = permit.reason();
    if (reason != null) {
      report(reason, permit.message());
    }
    return false;
  }

  /**
   * Asks the runtime, and returns whether the answer has been passed on already. A later answer
   * causes another check. After a failure, the next poll asks again.
   */
  private <T> boolean ask(Supplier<CompletionStage<T>> question, Consumer<T> answered) {
    if (asking) {
      return false;
    }
    CompletableFuture<T> answer = question.get().toCompletableFuture();
    if (answer.state() == Future.State.SUCCESS) {
      overdue = false;
      answered.accept(answer.resultNow());
      return true;
    }
    asking = true;
    var _ =
        answer.whenCompleteAsync(
            (value, failure) -> {
              asking = false;
              overdue = failure != null;
              if (failure == null) {
                answered.accept(value);
                check();
              }
            },
            loop);
    return false;
  }

  /** Reports that the task waits for a volume, and returns false. */
  private boolean waitFor(String volume, String message) {
    countsAsWaiting = true;
    report(new Reason.AwaitingVolume(volume), message);
    return false;
  }

  /** Sets the reason why the task waits, and returns whether the reason is new. */
  private boolean report(Reason reason, String message) {
    TaskStatus status = run.status().because(reason, message);
    boolean changed = !status.equals(run.status());
    reported = true;
    if (changed) {
      run.report(status);
    }
    return changed;
  }

  private Volumes.Held key(String volume) {
    return new Volumes.Held(run.assignment().scope(), volume);
  }
}
