package io.swarm4j.store.internal;

import io.swarm4j.model.Check;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.Config;
import io.swarm4j.model.Id;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.history.Chronicle;
import io.swarm4j.store.internal.history.Noted;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The store's implementation of {@link Transaction}. It applies edits on top of an immutable {@link
 * View}, and produces a {@link LogEntry} and a new view.
 *
 * <p>The transaction owns the edited tables and a journal of every individual write, which
 * reconcilers and admission checks read. Savepoints allow one failed request to be rolled back
 * without affecting the other requests in the same transaction. The tables share structure with the
 * base view, so the cost depends mainly on the number of writes.
 *
 * <p>This class is not thread-safe. The store uses it on the manager's loop.
 */
public final class StoreTransaction extends StateReader implements Transaction {
  /**
   * The size in bytes at which {@link #isFull} returns true. Two sizes are compared with this
   * limit. One is the total content of the secrets, configs and records that the transaction
   * writes. The other is the size of the encoded log entry, which counts only if the log is
   * replicated.
   */
  private static final int FULL_PAYLOAD = 3 << 19; // 1.5 MiB

  /**
   * Maximum bytes of secret, config and record content in one transaction, so that its entry fits
   * in the log.
   */
  private static final int MAX_PAYLOAD = 6 << 20;

  private static final int MAX_SHARED_PARTS = 16_384;

  private final Tables base;
  private final long revision;
  private @Nullable Map<Object, Object> parts;
  private final Instant now;
  private final int fullSize;
  private final Meta newMeta;
  private final List<Change> journal = new ArrayList<>();
  private final List<Long> requests = new ArrayList<>(0);
  private final List<Authored> authors = new ArrayList<>(0);
  private int payloadBytes;

  /**
   * Whether the log entry must stay within the limit of {@link EntrySize}. The encoded size is only
   * tracked if this is true.
   */
  private boolean bounded;

  private long entryBytes;
  private TaskTable tasks;
  private ObjectTables objects;
  private @Nullable Meta lastMeta;
  private boolean deleted;
  private boolean touchedAgain;
  private @Nullable ReadSet reads;

  /**
   * Starts a transaction on top of {@code base}.
   *
   * @param now the timestamp for the objects that are written
   * @param fullSize the number of writes at which {@link #isFull()} returns true
   */
  public StoreTransaction(View base, Instant now, int fullSize) {
    this(TableView.inside(base).tables(), base.revision() + 1, now, fullSize);
  }

  /**
   * Starts a transaction for a replicated log. The transaction rejects writes that would exceed the
   * limit of {@link EntrySize}.
   */
  static StoreTransaction bounded(View base, Instant now, int fullSize) {
    StoreTransaction tx = new StoreTransaction(base, now, fullSize);
    tx.bounded = true;
    return tx;
  }

  private StoreTransaction(Tables base, long revision, Instant now, int fullSize) {
    this.base = base;
    this.revision = revision;
    this.now = now;
    this.fullSize = fullSize;
    this.newMeta = new Meta(revision, now, now);
    this.tasks = new TaskTable(base);
    this.objects = base.objects();
  }

  /** Builds a state from the given objects, without changing their metadata. */
  static View load(long revision, Iterable<StoreObject> objects) {
    StoreTransaction tx =
        new StoreTransaction(Tables.EMPTY, revision, Instant.EPOCH, Integer.MAX_VALUE);
    for (StoreObject object : objects) {
      tx.write(tx.sharingParts(object, null), null);
      tx.journal.clear();
    }
    return tx.result();
  }

  @Override
  public Instant now() {
    return now;
  }

  @Override
  public int size() {
    return journal.size();
  }

  @Override
  public boolean isFull() {
    return journal.size() >= fullSize || Math.max(payloadBytes, entryBytes) >= FULL_PAYLOAD;
  }

  /** Returns every write so far, in order. Repeated writes to the same object appear separately. */
  public List<Change> journal() {
    return journal;
  }

  @Override
  @SuppressWarnings("unchecked") // withMeta returns the type of its receiver.
  public <T extends StoreObject> T put(T given) {
    StoreObject before = object(given.id());
    T object = FeatureGate.admit(this, given, before);
    requireRoom(Payloads.bytes(object));
    if (object instanceof Task task && before instanceof Task old) {
      requireForward(old, task);
    } else if (object instanceof Service service && before instanceof Service old) {
      requireSpecs(old, service);
    }
    Meta meta =
        before == null ? created(object) : updated(before.meta()).ownedBy(before.meta().owner());
    T stored = (T) object.withMeta(meta.ownedBy(object.meta().owner()));
    if (bounded) {
      Change change = new Change(before, stored);
      long bytes = entryBytes + growth(change);
      EntrySize.check(bytes, change);
      entryBytes = bytes;
    }
    write(stored, before);
    return stored;
  }

  /**
   * Returns the number of bytes that a change adds to this transaction's log entry. If the
   * transaction has already written the same object, the new version replaces the earlier one, so
   * only the difference in size counts.
   */
  private long growth(Change change) {
    StoreObject before = change.before();
    boolean counted = before != null && before.meta().version() == revision;
    return change.after() == null ? 0 : EntrySize.growth(counted ? before : null, change.after());
  }

  private void requireRoom(int bytes) {
    if (bytes == 0) {
      // Skips the size check if the written object holds no secret, config or record data, which is
      // the common case.
      return;
    }
    Check.of("request")
        .that(
            payloadBytes + bytes <= MAX_PAYLOAD,
            "data",
            (payloadBytes + bytes) + " bytes of secrets and configs",
            "at most "
                + MAX_PAYLOAD
                + " bytes per request; create some of the secrets and configs in a separate request"
                + " first")
        .orThrow();
    payloadBytes += bytes;
  }

  /**
   * Returns the metadata for a new object. A task gets the scope of its service, and any other
   * object keeps the scope that it specifies.
   */
  private Meta created(StoreObject object) {
    String scope = object.scope();
    if (object instanceof Task task && !objects.scopes().isEmpty()) {
      Service service = service(task.serviceId());
      scope = service == null ? scope : service.scope();
    }
    if (!scope.isEmpty() && scopeNamed(scope) == null) {
      throw NotFoundException.of("scope", scope);
    }
    return newMeta.in(scope);
  }

  private Meta updated(Meta before) {
    // Returns the metadata of a new object if the object has never been stored. This applies to the
    // default cluster object with which an empty store starts.
    if (before.version() == 0) {
      return newMeta;
    }
    if (lastMeta == null
        || !lastMeta.createdAt().equals(before.createdAt())
        || !lastMeta.scope().equals(before.scope())) {
      // Caches the new Meta to save memory. The next object with the same creation time and scope
      // reuses the instance.
      lastMeta = new Meta(revision, before.createdAt(), now, before.scope(), null);
    }
    return lastMeta;
  }

  private static void requireForward(Task before, Task after) {
    if (after.state().isBefore(before.state())
        || after.desiredState().isBefore(before.desiredState())) {
      throw new IllegalStateException(
          "task "
              + after.id()
              + " would go back from "
              + before.state()
              + "/"
              + before.desiredState()
              + " to "
              + after.state()
              + "/"
              + after.desiredState());
    }
  }

  private void requireSpecs(Service before, Service after) {
    Set<Long> dropped = new LinkedHashSet<>();
    before.history().stream()
        .map(Service.SpecRevision::version)
        .filter(version -> after.specAt(version) == null)
        .forEach(dropped::add);
    if (after.specAt(before.specVersion()) == null) {
      dropped.add(before.specVersion());
    }
    if (!dropped.isEmpty()) {
      dropped.retainAll(specVersionsInUse(before.id()));
    }
    if (!dropped.isEmpty()) {
      throw new IllegalStateException(
          "service "
              + after.name()
              + " would lose spec versions "
              + dropped
              + ", which tasks still use");
    }
  }

  private void write(StoreObject object, @Nullable StoreObject before) {
    if (object instanceof Task task) {
      tasks.put(task);
    }
    recordChange(before, object);
  }

  private void recordChange(@Nullable StoreObject before, @Nullable StoreObject after) {
    touchedAgain |= before == null ? deleted : before.meta().version() == revision;
    deleted |= after == null;
    Change change = new Change(before, after);
    journal.add(change);
    objects = objects.after(change);
  }

  @Override
  public void delete(Id id) {
    StoreObject before = object(id);
    if (before == null) {
      return;
    }
    if (id instanceof TaskId task) {
      tasks.remove(task);
    } else if (before instanceof Cluster) {
      throw new IllegalArgumentException("the cluster object cannot be deleted");
    }
    recordChange(before, null);
  }

  /**
   * Applies a committed log entry without validating it or changing the metadata of its objects.
   */
  void replay(LogEntry entry) {
    for (StoreObject object : entry.puts()) {
      StoreObject before = object(object.id());
      write(sharingParts(object, before), before);
    }
    entry.deletes().forEach(this::delete);
  }

  /**
   * Returns an object that equals a decoded one, but reuses the parts that are already in memory.
   * Decoding creates a separate copy of each part, even where the leader's objects share it.
   */
  private StoreObject sharingParts(StoreObject decoded, @Nullable StoreObject before) {
    return switch (decoded) {
      case Service service when before instanceof Service earlier ->
          service.sharingSpecsOf(earlier);
      // The tasks that one turn creates are alike, and a mistyped number can create very many.
      case Task task when task.nodeId() == null ->
          new Task(
              task.id(),
              shared(task.meta()),
              shared(task.serviceId()),
              task.specVersion(),
              task.slot(),
              null,
              task.desiredState(),
              shared(task.status()),
              task.attachments(),
              task.assigned(),
              task.iteration(),
              task.generation(),
              task.takeover());
      case StoredRecord record -> {
        Meta usual = before == null ? newMeta.in(record.scope()) : updated(before.meta());
        yield new StoredRecord(
            before instanceof StoredRecord earlier ? earlier.id() : record.id(),
            usual.equals(record.meta()) ? usual : record.meta(),
            record.kind().intern(),
            record.name(),
            record.value());
      }
      case Cluster _,
          Config _,
          Network _,
          Node _,
          Scope _,
          Secret _,
          Service _,
          Task _,
          UsageAccount _,
          Volume _ ->
          decoded;
    };
  }

  @SuppressWarnings("unchecked") // Equal values have the same class.
  private <T> T shared(T part) {
    if (parts == null || parts.size() >= MAX_SHARED_PARTS) {
      parts = new HashMap<>();
    }
    return (T) parts.computeIfAbsent(part, same -> same);
  }

  /**
   * Returns the journal reduced to one change per object, in the order in which the objects were
   * first written.
   */
  public List<Change> netChanges() {
    if (!touchedAgain) {
      return new ArrayList<>(journal);
    }
    Map<Id, Change> net = new LinkedHashMap<>(journal.size() * 2);
    for (Change change : journal) {
      Change earlier = net.put(change.id(), change);
      if (earlier != null) {
        net.put(change.id(), new Change(earlier.before(), change.after()));
      }
    }
    List<Change> changes = new ArrayList<>(net.size());
    for (Change change : net.values()) {
      if (change.before() != null || change.after() != null) {
        changes.add(change);
      }
    }
    return changes;
  }

  /**
   * Records that this transaction applies a request that another manager has forwarded to the
   * leader. The request's number is stored in the log entry, so that the forwarding manager can see
   * that its request was applied.
   */
  public void carries(long request) {
    requests.add(request);
  }

  /** Builds the log entry with which the other replicas apply this transaction. */
  LogEntry toEntry(long term, List<Change> net) {
    List<StoreObject> puts = new ArrayList<>(net.size());
    List<Id> deletes = new ArrayList<>();
    for (Change change : net) {
      if (change.after() != null) {
        puts.add(change.after());
      } else {
        deletes.add(Objects.requireNonNull(change.before()).id());
      }
    }
    return new LogEntry(
        term, revision, now, puts, deletes, List.copyOf(requests), List.copyOf(authors));
  }

  /**
   * Attributes all writes since the given savepoint to the named user or client.
   *
   * @since 0.2.0
   */
  public void by(String actor, Savepoint since) {
    Set<Id> written = new LinkedHashSet<>();
    for (Change change : journal.subList(since.journalSize, journal.size())) {
      written.add(change.id());
    }
    if (!written.isEmpty()) {
      authors.add(new Authored(actor, List.copyOf(written)));
    }
  }

  /**
   * Records which users or clients requested the writes that another manager has forwarded.
   *
   * @since 0.2.0
   */
  public void by(List<Authored> others) {
    authors.addAll(others);
  }

  /** Returns the users and clients that requested this transaction's writes. */
  List<Authored> authors() {
    return List.copyOf(authors);
  }

  /**
   * Returns the state that results from committing this transaction, with the transaction appended
   * to the change history.
   */
  View result(List<Change> net, List<Authored> by) {
    Duration age = cluster().spec().historyAge();
    if (age.isZero()) {
      return result(Chronicle.EMPTY);
    }
    Noted noted = hasWrittenTasksOnly() ? Noted.ofTasks(net) : Noted.of(net, Payloads::bytes);
    if (noted.changes().isEmpty()) {
      return result();
    }
    long size = cluster().spec().historyBytes();
    return result(base.chronicle().and(revision, now, by, noted, age, size));
  }

  @SuppressWarnings("ReferenceEquality") // An unchanged table is the same instance.
  private boolean hasWrittenTasksOnly() {
    return objects == base.objects();
  }

  /**
   * Reconstructs an earlier state by reverting some objects of a later state.
   *
   * @param differing the earlier value of each object that has changed since; an empty value means
   *     that the object did not exist yet
   */
  static View past(Tables later, long revision, Map<Id, Optional<StoreObject>> differing) {
    StoreTransaction tx =
        new StoreTransaction(later.withoutPayloads(), revision, Instant.EPOCH, Integer.MAX_VALUE);
    differing.forEach((id, then) ->
        then.ifPresentOrElse(object -> tx.write(object, tx.object(id)), () -> tx.delete(id)));
    return tx.result(Chronicle.EMPTY);
  }

  /** Returns a snapshot of the state with all writes so far. The transaction remains usable. */
  public View result() {
    return result(base.chronicle());
  }

  private View result(Chronicle chronicle) {
    TaskTable.Frozen frozen = tasks.freeze();
    return TableView.viewOf(
        new Tables(revision, objects, frozen.tasks(), frozen.slots(), frozen.onNode(), chronicle));
  }

  /** Returns a savepoint that can be passed to {@link #rollback}. */
  public Savepoint savepoint() {
    return new Savepoint(
        journal.isEmpty() ? TableView.viewOf(base) : result(),
        journal.size(),
        requests.size(),
        payloadBytes,
        authors.size());
  }

  /** Undoes all writes since {@code savepoint}. */
  public void rollback(Savepoint savepoint) {
    Tables to = TableView.inside(savepoint.state).tables();
    tasks = new TaskTable(to);
    objects = to.objects();
    List<Change> undone = journal.subList(savepoint.journalSize, journal.size());
    if (bounded) {
      undone.forEach(change -> entryBytes -= growth(change));
    }
    undone.clear();
    requests.subList(savepoint.requestCount, requests.size()).clear();
    authors.subList(savepoint.authorCount, authors.size()).clear();
    payloadBytes = savepoint.payloadBytes;
  }

  /** A position within a transaction to which the transaction can be rolled back. */
  public record Savepoint(
      View state, int journalSize, int requestCount, int payloadBytes, int authorCount) {}

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public Transaction in(String scope) {
    return scope.isEmpty() && objects.scopes().isEmpty()
        ? this
        : new ScopedTransaction(this, Confinement.to(scope));
  }

  @Override
  @Nullable ReadSet reads() {
    return reads;
  }

  void recordInto(@Nullable ReadSet set) {
    reads = set;
  }

  @Override
  Confinement rule() {
    return Confinement.NONE;
  }

  @Override
  ObjectTables objectTables() {
    return objects;
  }

  @Override
  TaskIndex taskIndex() {
    return tasks;
  }

  @Override
  public @Nullable StoreObject object(Id id) {
    return id instanceof ClusterId ? cluster() : super.object(id);
  }

  /**
   * Returns the ids of the objects that name the given record as their owner.
   *
   * @since 0.3.0
   */
  public List<Id> ownedBy(RecordId owner) {
    note(ReadKey.Query.OWNED_BY, "", "", owner);
    return objects.records().ownedBy(owner);
  }

  /**
   * Returns the ids of all records that other objects name as their owner. An id may refer to a
   * record that has since been deleted.
   *
   * @since 0.3.0
   */
  public Iterable<RecordId> owners() {
    return objects.records().owned().keys();
  }
}
