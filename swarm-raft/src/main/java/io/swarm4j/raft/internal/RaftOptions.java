package io.swarm4j.raft.internal;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.time.Time;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a {@link RaftLog}.
 *
 * @param id the permanent id of this manager, which is independent of its address. A removed
 *     manager must never rejoin with the same id
 * @param group the id of the Raft group, which is the same for all members. A directory that
 *     belongs to another group is rejected
 * @param directory the directory for entries and snapshots, which is created if it does not exist
 * @param founders the ids of the initial members of a new group, including this manager, or an
 *     empty list for a manager that waits for a leader to {@linkplain RaftLog#add add} it. Ignored
 *     once the directory contains a log
 * @param transport the transport through which the managers communicate
 * @param timing the election timeouts
 * @param keys the keys that encrypt entries and snapshots, which are the same for all members
 * @param missingKeys fetches the keys from an up-to-date manager when data is encrypted with an
 *     unknown key, or null if there is no such manager. It may block, and is retried if it throws
 *     {@link io.swarm4j.model.UnavailableException}
 * @param snapshotAfter the bytes of new entries that trigger a snapshot, or 0 for the default of 32
 *     MiB. If the last snapshot was larger, its size is used instead
 * @param time the source of threads and random numbers, which must use real time
 */
@RecordBuilder
public record RaftOptions(
    String id,
    UUID group,
    Path directory,
    List<String> founders,
    RaftTransport transport,
    RaftTiming timing,
    KeyVault keys,
    @Nullable Supplier<KeyRing> missingKeys,
    long snapshotAfter,
    Time time)
    implements RaftOptionsBuilder.With {

  /** The default value of {@link #snapshotAfter}, which is 32 MiB. */
  public static final long SNAPSHOT_AFTER = 32L << 20;

  @Override
  public RaftOptions withMissingKeys(@Nullable Supplier<KeyRing> source) {
    return RaftOptionsBuilder.builder(this).missingKeys(source).build();
  }

  public RaftOptions {
    Objects.requireNonNull(group, "group");
    Objects.requireNonNull(directory, "directory");
    Objects.requireNonNull(transport, "transport");
    Objects.requireNonNull(timing, "timing");
    Objects.requireNonNull(keys, "keys");
    Objects.requireNonNull(time, "time");
    founders = founders == null ? List.of() : List.copyOf(founders);
    snapshotAfter = snapshotAfter == 0 ? SNAPSHOT_AFTER : snapshotAfter;
    Check.of("RaftOptions")
        .that(
            id.matches("[A-Za-z0-9][A-Za-z0-9.-]{0,62}"), Fault.Code.INVALID, "id", id, "a node id")
        .that(
            founders.isEmpty() || founders.contains(id),
            "founders",
            founders,
            "an empty list, or a list that contains " + id)
        .that(snapshotAfter > 0, "snapshotAfter", snapshotAfter, "1 or more")
        .orThrow();
  }
}
