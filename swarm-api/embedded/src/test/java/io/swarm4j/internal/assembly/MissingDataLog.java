package io.swarm4j.internal.assembly;

import io.swarm4j.store.Commit;
import io.swarm4j.store.StoreTransaction;
import java.time.Instant;
import java.util.function.Consumer;

/** Passes commits to {@link DataWaitWarnings}, which the managers of the simulator lack. */
public final class MissingDataLog implements Consumer<Commit> {
  private final DataWaitWarnings warnings = new DataWaitWarnings();

  @Override
  public void accept(Commit commit) {
    warnings.reconcile(
        commit.changes(), new StoreTransaction(commit.after(), Instant.EPOCH, Integer.MAX_VALUE));
  }
}
