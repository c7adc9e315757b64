package io.swarm4j.store;

import io.swarm4j.model.StoreObject;
import io.swarm4j.store.internal.ReadSet;
import io.swarm4j.store.internal.StoredKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Implements the bridge through which {@link ReadSet} makes views and transactions record their
 * queries.
 */
final class ReadSetAccess implements ReadSet.Access {
  @Override
  public View recording(View view, ReadSet reads) {
    return new View(view.tables(), reads);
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
}
