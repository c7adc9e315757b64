package io.swarm4j.internal.history;

import io.swarm4j.HistoryEntry;
import io.swarm4j.HistoryEntry.Kind;
import io.swarm4j.internal.explain.Sentences;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.FieldChange;
import io.swarm4j.model.Hold;
import io.swarm4j.model.Id;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.AbortedRelease;
import io.swarm4j.store.Change;
import io.swarm4j.store.internal.Rewind;
import io.swarm4j.store.internal.history.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts the changes of one commit into human-readable {@link HistoryEntry} objects.
 *
 * <p>The entries are derived on demand from the objects before and after the commit. No text has to
 * be stored, but causes and authors that the commit does not record must be inferred.
 *
 * <p>An instance holds indexes of one commit's changes, and is confined to the thread that reads
 * the history.
 */
public final class CommitDescriber {
  private final Step step;
  private final List<Change> changes;
  private final Rewind before;

  /**
   * The objects other than tasks that the commit changed. They supply the service and node names
   * that appear in the entries.
   */
  private final Map<Id, StoreObject> changed = new HashMap<>();

  /**
   * Maps tasks to a message such as "volume data stayed on node w1". It contains the tasks that
   * this commit placed on a node other than the one that stores their volume.
   */
  private final Map<TaskId, String> leftBehind = new HashMap<>();

  /**
   * The tasks that ended in the commit that this object describes, keyed by service id and slot. A
   * task also counts as ended if the commit marked it for replacement because its node was lost.
   * The map is null until it is first needed.
   */
  private @Nullable Map<List<Object>, Task> ended;

  /**
   * Creates a formatter that describes the changes of one commit.
   *
   * @param before the swarm's state just before that commit
   */
  CommitDescriber(Step step, List<Change> changes, Rewind before) {
    this.step = step;
    this.changes = changes;
    this.before = before;
    for (Change change : changes) {
      if (!(change.latest() instanceof Task)) {
        changed.put(change.id(), change.latest());
      }
      if (change.after() instanceof Volume volume) {
        for (Volume.Claim claim : without(volume, (Volume) change.before())) {
          if (claim.movedBy() != null) {
            leftBehind.merge(
                claim.movedBy(),
                "volume " + claim.source() + " stayed on node " + claim.formerHome(),
                (a, b) -> a + ", " + b);
          }
        }
      }
    }
  }

  /** Returns the display name of an object, such as {@code web.2} for a task. */
  String name(StoreObject object) {
    return switch (object) {
      case Task task ->
          (object(task.serviceId()) instanceof Service service
                  ? service.name()
                  : task.serviceId().toString())
              + "."
              + task.slot();
      case Service service -> service.name();
      case Volume volume -> volume.qualifiedName();
      case Node node -> node.hostname();
      case Cluster _, Config _, Network _, Scope _, Secret _, StoredRecord _, UsageAccount _ ->
          object.id().toString();
    };
  }

  private @Nullable StoreObject object(Id id) {
    StoreObject latest = changed.get(id);
    return latest == null ? before.object(id) : latest;
  }

  private String host(@Nullable NodeId id) {
    return id == null ? "" : object(id) instanceof Node node ? node.hostname() : id.toString();
  }

  /** Returns the history entry that describes a change to a task, service, volume or node. */
  HistoryEntry entry(Change change) {
    StoreObject was = change.before();
    StoreObject is = change.after();
    return switch (change.latest()) {
      case Task _ -> task((Task) was, (Task) is);
      case Service _ -> service((Service) was, (Service) is);
      case Volume _ -> volume((Volume) was, (Volume) is);
      case Node _ -> node((Node) was, (Node) is);
      case Cluster _, Config _, Network _, Scope _, Secret _, StoredRecord _, UsageAccount _ ->
          throw new IllegalArgumentException("the history does not record " + change.id());
    };
  }

  private HistoryEntry entry(
      StoreObject object,
      Kind kind,
      List<FieldChange> fields,
      String text,
      String cause,
      String part) {
    String author = step.authorOf(object.id());
    return new HistoryEntry(
        step.revision(),
        step.at(),
        object.id(),
        name(object),
        kind,
        fields,
        text,
        cause,
        author.isEmpty() ? part : author);
  }

  private HistoryEntry task(@Nullable Task was, @Nullable Task is) {
    if (is == null) {
      return entry(
          Objects.requireNonNull(was),
          Kind.REMOVED,
          List.of(),
          "was deleted from the records",
          "",
          "orchestrator");
    }
    List<FieldChange> fields = new ArrayList<>();
    FieldChanges.add(fields, "state", was == null ? null : was.state(), is.state());
    FieldChanges.add(
        fields, "desiredState", was == null ? null : was.desiredState(), is.desiredState());
    FieldChanges.add(fields, "node", was == null ? "" : host(was.nodeId()), host(is.nodeId()));
    boolean newState = was == null || was.state() != is.state();
    String text;
    String cause = Causes.of(is);
    String part;
    if (newState && is.state() == TaskState.RUNNING && moved(is)) {
      Takeover takeover = Objects.requireNonNull(is.takeover());
      text = "moved from " + host(takeover.from()) + " to " + host(is.nodeId());
      cause = takeover.detail();
      part = host(is.nodeId());
    } else if (was == null && is.nodeId() == null) {
      text = "was created";
      cause = cause.isEmpty() ? origin(is) : cause;
      part = "orchestrator";
    } else if (was == null || !Objects.equals(was.nodeId(), is.nodeId())) {
      text = "was assigned to " + host(is.nodeId());
      cause = origin(is);
      part = "scheduler";
    } else if (newState) {
      text =
          is.state() == TaskState.READY && cause.isEmpty()
              ? "is ready"
              : Sentences.verb(is.state(), true);
      part = is.state().isAfter(TaskState.ASSIGNED) ? host(is.nodeId()) : "orchestrator";
    } else if (isGivenUp(was, is)) {
      // Describes the event as a change of the task's node to none. The node was lost, so the
      // task's actual state is unknown.
      fields.add(new FieldChange("node", host(is.nodeId()), null));
      text = "is being replaced";
      part = "orchestrator";
    } else if (was.desiredState() != is.desiredState()) {
      text = is.desiredState().isAfter(TaskState.COMPLETE) ? "was told to stop" : "may start";
      part = "orchestrator";
    } else {
      text = Sentences.verb(is.state(), true);
      part = "orchestrator";
    }
    String left = leftBehind.get(is.id());
    if (left != null) {
      text += " without its data (" + left + ")";
    }
    return entry(is, was == null ? Kind.CREATED : Kind.CHANGED, fields, text, cause, part);
  }

  /**
   * Returns the reason why a task was created, such as an update or the failure of the slot's
   * previous task.
   */
  private String origin(Task task) {
    String cause = Causes.ofOrigin(task);
    Task earlier = cause.isEmpty() ? ended().get(slot(task)) : null;
    if (earlier == null) {
      return cause;
    }
    return earlier.state().isTerminal()
        ? "the task before it " + Sentences.verb(earlier.state(), true)
        : Causes.of(earlier);
  }

  /**
   * Returns whether the managers have just ordered a task to stop because its node was lost.
   *
   * @param was the task before the change, or null if the task is new
   * @param is the task after the change
   */
  private static boolean isGivenUp(@Nullable Task was, Task is) {
    return was != null
        && was.isDesiredAlive()
        && !is.isDesiredAlive()
        && is.status().reason() instanceof Reason.NodeLost;
  }

  private Map<List<Object>, Task> ended() {
    Map<List<Object>, Task> known = ended;
    if (known == null) {
      known = new HashMap<>();
      for (Change change : changes) {
        if (change.after() instanceof Task task
            && (task.state().isTerminal() || isGivenUp((Task) change.before(), task))) {
          known.put(slot(task), task);
        }
      }
      ended = known;
    }
    return known;
  }

  private static List<Object> slot(Task task) {
    return List.of(task.serviceId(), task.slot());
  }

  private static boolean moved(Task task) {
    return task.takeover() != null && task.takeover().isMove();
  }

  private HistoryEntry service(@Nullable Service was, @Nullable Service is) {
    if (is == null) {
      return entry(
          Objects.requireNonNull(was),
          Kind.REMOVED,
          List.of(),
          "was deleted from the records",
          "its last task has ended",
          "orchestrator");
    } else if (was == null) {
      return entry(is, Kind.CREATED, List.of(), "was created", "", "");
    } else if (was.removed() == null && is.removed() != null) {
      return entry(is, Kind.REMOVED, List.of(), "was removed", "", "");
    }
    UpdateStatus update = is.updateStatus();
    List<FieldChange> fields = new ArrayList<>(FieldChanges.of(was.spec(), is.spec()));
    if (!fields.isEmpty()) {
      AbortedRelease abort = was.hold() == null ? null : AbortedRelease.of(update);
      if (abort != null) {
        String cause = abort.cause() == null ? "" : "of " + abort.cause();
        return entry(
            is,
            Kind.CHANGED,
            fields,
            "has aborted its release: " + FieldChanges.text(fields),
            cause,
            cause.isEmpty() ? "" : "orchestrator");
      }
      return entry(is, Kind.CHANGED, fields, "was changed: " + FieldChanges.text(fields), "", "");
    }
    UpdateStatus.State old = was.updateStatus() == null ? null : was.updateStatus().state();
    FieldChanges.add(fields, "update", old, update == null ? null : update.state());
    if (was.hold() != null || is.hold() != null) {
      return held(was, is, fields);
    }
    return entry(
        is,
        Kind.CHANGED,
        fields,
        update == null ? "was changed" : rollout(update.state()),
        update == null || update.state().name().endsWith("COMPLETED")
            ? ""
            : Causes.ofRollout(update.message()),
        "orchestrator");
  }

  /**
   * Returns the history entry for a service update that has moved on to another stage. This applies
   * to updates that wait for jobs, canary tasks or approval before they replace tasks.
   */
  private HistoryEntry held(Service was, Service is, List<FieldChange> fields) {
    Hold before = was.hold();
    Hold after = is.hold();
    FieldChanges.add(
        fields,
        "hold",
        before == null ? null : before.stage(),
        after == null ? null : after.stage());
    String message = is.updateStatus() == null ? "" : is.updateStatus().message();
    if (after == null && before != null && before.stableVersion() == 0) {
      return entry(
          is, Kind.CHANGED, fields, "has run the jobs before its first tasks", "", "orchestrator");
    } else if (after == null) {
      boolean byHand =
          was.updateStatus() != null && was.updateStatus().state() == UpdateStatus.State.PAUSED;
      return entry(
          is,
          Kind.CHANGED,
          fields,
          "was promoted, and rolls out its release",
          "",
          byHand ? "" : "orchestrator");
    } else if (after.promoted() && before != null && !before.promoted()) {
      return entry(is, Kind.CHANGED, fields, "is to be promoted", "", "");
    } else if (after.stage() == Hold.Stage.FAILED) {
      return entry(
          is,
          Kind.CHANGED,
          fields,
          "holds a failed release",
          Causes.ofRollout(message),
          "orchestrator");
    }
    return entry(
        is,
        Kind.CHANGED,
        fields,
        message.replaceFirst("^release held,?", "holds its release and"),
        "",
        "orchestrator");
  }

  private HistoryEntry volume(@Nullable Volume was, @Nullable Volume is) {
    if (is == null) {
      return entry(Objects.requireNonNull(was), Kind.REMOVED, List.of(), "was released", "", "");
    }
    List<String> texts = new ArrayList<>();
    if (was == null) {
      texts.add("was created");
    }
    for (Volume.Claim claim : without(is, was)) {
      texts.add(
          "holds the data of "
              + claim
              + (claim.movedBy() == null
                  ? ""
                  : ", whose earlier data is on " + claim.formerHome()));
    }
    without(was, is).forEach(claim -> texts.add("no longer holds the data of " + claim));
    Kind kind = was == null ? Kind.CREATED : Kind.CHANGED;
    return entry(is, kind, List.of(), String.join(" and ", texts), "", "orchestrator");
  }

  /**
   * Returns the claims that {@code one} has and {@code other} does not have. The arguments are two
   * versions of the same volume. A claim records that a slot of a service uses the volume.
   */
  private static List<Volume.Claim> without(@Nullable Volume one, @Nullable Volume other) {
    Set<Volume.Claim> others = other == null ? Set.of() : Set.copyOf(other.claims());
    return one == null
        ? List.of()
        : one.claims().stream().filter(claim -> !others.contains(claim)).toList();
  }

  private static String rollout(UpdateStatus.State state) {
    return switch (state) {
      case UPDATING -> "is being updated";
      case PAUSED -> "has paused its update";
      case COMPLETED -> "has completed its update";
      case ROLLBACK_STARTED -> "is being rolled back";
      case ROLLBACK_PAUSED -> "has paused its rollback";
      case ROLLBACK_COMPLETED -> "has completed its rollback";
    };
  }

  private HistoryEntry node(@Nullable Node was, @Nullable Node is) {
    if (is == null) {
      return entry(Objects.requireNonNull(was), Kind.REMOVED, List.of(), "was removed", "", "");
    } else if (was == null) {
      return entry(is, Kind.CREATED, List.of(), "joined", "", is.hostname());
    }
    List<FieldChange> fields = FieldChanges.of(was, is);
    List<String> texts = new ArrayList<>();
    String cause = "";
    if (was.status().state() != is.status().state()) {
      texts.add("is " + lower(is.status().state()));
      cause = Causes.ofNode(is.status().message());
    }
    if (was.spec().availability() != is.spec().availability()) {
      texts.add(
          switch (is.spec().availability()) {
            case ACTIVE -> "is active";
            case PAUSE -> "is paused";
            case DRAIN -> "is drained";
          });
    }
    if (was.role() != is.role()) {
      texts.add("is a " + lower(is.role()) + " now");
    }
    if (FieldChanges.leads(was.manager()) != FieldChanges.leads(is.manager())) {
      texts.add(
          FieldChanges.leads(is.manager()) ? "leads the managers" : "no longer leads the managers");
    }
    if (texts.isEmpty()) {
      texts.add(
          fields.isEmpty() ? "has a new status" : "was changed: " + FieldChanges.text(fields));
      cause = fields.isEmpty() ? Causes.ofNode(is.status().message()) : "";
    }
    String part = was.spec().equals(is.spec()) ? "dispatcher" : "";
    return entry(is, Kind.CHANGED, fields, String.join(" and ", texts), cause, part);
  }

  private static String lower(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
