package io.swarm4j.store.internal;

import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Volume;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.queue.RequestTable;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link ReadSet.Access}, through which a {@link ReadSet} attaches itself to a view or
 * transaction. The view or transaction then records each of its queries in that read set.
 */
final class ReadSetAccess implements ReadSet.Access {
  @Override
  public View recording(View view, ReadSet reads) {
    return TableView.viewOf(TableView.inside(view).tables(), reads);
  }

  @Override
  public @Nullable ReadSet swap(Transaction tx, @Nullable ReadSet reads) {
    StoreTransaction whole = (StoreTransaction) Confinement.whole(tx);
    ReadSet former = whole.reads();
    whole.recordInto(reads);
    return former;
  }

  @Override
  public List<StoreObject> list(State state, StoredKind kind) {
    return ((StateReader) state).list(kind);
  }

  @Override
  public RequestTable requests(State state, String scope) {
    return ((StateReader) state).objectTables().records().requestsOf(scope);
  }

  @Override
  public int requestIds(State state) {
    return ((StateReader) state).objectTables().records().receipts().requestIds();
  }

  @Override
  public Map<String, Integer> requestIdsByScope(State state) {
    return ((StateReader) state).objectTables().records().receipts().requestIdsByScope();
  }

  @Override
  public List<Volume> volumesNamed(State state, String name) {
    StateReader reader = (StateReader) state;
    return reader.volumes(new VolumeTable.Named(reader.rule().scope(), name));
  }

  @Override
  public List<Volume> volumesOf(State state, String service, @Nullable SlotKey slot) {
    StateReader reader = (StateReader) state;
    return reader.volumes(new VolumeTable.OfService(reader.rule().scope(), service, slot));
  }

  @Override
  public List<ServiceId> mounting(State state, String name) {
    return ((StateReader) state).mounting(name);
  }

  @Override
  public Iterable<ServiceId> users(State state, String scope, StoredKind kind, String reference) {
    return ((StateReader) state).serviceTable().usersOf(scope, kind, reference);
  }

  @Override
  public Demand demand(State state) {
    return ((StateReader) state).serviceTable().demand();
  }

  @Override
  public long payloadBytes(State state) {
    return ((StateReader) state).serviceTable().payloadBytes();
  }

  @Override
  public int count(State state, StoredKind kind) {
    return ((StateReader) state).objectTables().table(kind).size();
  }
}
