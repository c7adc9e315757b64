package io.swarm4j.write.internal;

import io.swarm4j.model.RecordId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.write.internal.LeaderLink.Write;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a forwarded write to the leader's versions of the records that the write only sets. A
 * request that has not read such a record would set it in the same way on the newest state. Without
 * this step, one busy record could hold up all the ordered transactions of a follower's thread.
 *
 * <p>A record with an owner is left to the usual checks, because its owner may have been removed.
 */
final class Overwrites {
  private Overwrites() {}

  /** Returns the write as the follower would have made it with these records of {@code state}. */
  static Write rebase(Write write, State state) {
    if (write.overwrites().isEmpty() || write.premises() == null) {
      return write;
    }
    Set<RecordId> blind = new HashSet<>(write.overwrites());
    Set<Premise.Key> rebased = new HashSet<>();
    LogEntry entry = write.changes();
    List<StoreObject> puts = new ArrayList<>(entry.puts());
    List<Long> expected = new ArrayList<>(write.expected());
    for (int i = 0; i < puts.size(); i++) {
      if (puts.get(i) instanceof StoredRecord made && blind.contains(made.id())) {
        StoredRecord present = state.record(made.id());
        if (!hasOwner(made) && !hasOwner(present)) {
          puts.set(i, present == null ? made : made.withMeta(present.meta()));
          expected.set(i, ForwardedWrites.version(present));
          rebased.add(new Premise.Key(Premise.Type.RECORD, made.scope(), made.kind(), made.name()));
        }
      }
    }
    return write.rebased(
        puts,
        expected,
        write.premises().stream().filter(each -> !rebased.contains(each.key())).toList());
  }

  private static boolean hasOwner(@Nullable StoredRecord record) {
    return record != null && record.meta().owner() != null;
  }
}
