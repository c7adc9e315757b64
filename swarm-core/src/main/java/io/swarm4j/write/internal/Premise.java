package io.swarm4j.write.internal;

import io.swarm4j.model.RecordId;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One read that an application's transaction has made, with the version that it saw. The read is of
 * a single object or of a list of records. The transaction can be committed only if all its reads
 * would still see the same versions.
 *
 * <p>This record is immutable. It holds only the key and the version of the read, not the data that
 * was read.
 *
 * @param version the version of the object that was read, or 0 if the object did not exist; for a
 *     list of records, a hash of their ids and versions
 */
public record Premise(Key key, long version) {

  /**
   * A request's result that also lists the objects that the request has read. The leader checks
   * exactly those reads for conflicts before it commits the request.
   */
  public interface Stated {
    List<Premise> premises();

    /** Returns the records that the request only sets, without depending on their former state. */
    default List<RecordId> overwrites() {
      return List.of();
    }

    /**
     * Returns a copy of this result that has the revision at which the leader committed the
     * request. A follower computes the result before that commit, so it cannot know the revision in
     * advance.
     */
    Stated committedAt(long revision);
  }

  /** The kinds of data that a transaction can read. */
  public enum Type {
    RECORD,
    LIST,
    SERVICE,
    NETWORK,
    SECRET,
    CONFIG,
    SCOPE
  }

  /**
   * Identifies what a transaction has read, which is either one stored object or the list of all
   * application records of one kind.
   *
   * <p>Unlike a {@link io.swarm4j.store.internal.ReadKey}, this key names what the application
   * asked for, and is part of the fingerprint of a request. Released managers exchange both types,
   * so neither can replace the other.
   *
   * @param kind the kind of the record or list of records, or an empty string for any other object
   */
  public record Key(Type type, String scope, String kind, String name) {

    /**
     * Returns the object that this key identifies. Returns null if the object does not exist, or if
     * the key stands for a list of records instead of a single object.
     */
    public @Nullable StoreObject find(State state) {
      return switch (type) {
        case RECORD -> state.record(RecordId.of(scope, kind, name));
        case SERVICE -> state.in(scope).serviceNamed(name);
        case NETWORK -> state.in(scope).networkNamed(name);
        case SECRET -> state.in(scope).secretNamed(name);
        case CONFIG -> state.in(scope).configNamed(name);
        case SCOPE -> state.scopeNamed(name);
        case LIST -> null;
      };
    }

    /**
     * Returns the key as text. The format must not change, because it is part of the fingerprints
     * of requests.
     */
    @Override
    public String toString() {
      return type + "/" + scope + "/" + kind + "/" + name;
    }

    /**
     * Returns a {@link Premise} that pairs this key with the version that its object or list has in
     * {@code state}. Comparing that version at commit time shows whether the object or list has
     * changed since it was read.
     */
    public Premise asIn(State state) {
      if (type != Type.LIST) {
        return new Premise(this, ForwardedWrites.version(find(state)));
      }
      long hash = 0;
      for (StoredRecord each : state.in(scope).records(kind)) {
        hash += (each.id().hi() | 1) * each.meta().version() + each.id().lo();
      }
      return new Premise(this, hash);
    }
  }

  /**
   * Checks whether this premise names a job that {@code tx} has written. The leader checks the
   * version of a written object anyway, and can then disregard the runs of a {@link BusyJob}.
   */
  public boolean isOfJobWrittenIn(Transaction tx) {
    return key.type == Type.SERVICE
        && key.find(tx) instanceof Service service
        && service.job() != null
        && version != 0
        && service.meta().version() != version;
  }

  /** Returns the first read whose data has changed in {@code state}, or null if there is none. */
  public static @Nullable Premise firstChanged(Iterable<Premise> premises, State state) {
    for (Premise premise : premises) {
      if (premise.key.asIn(state).version != premise.version) {
        return premise;
      }
    }
    return null;
  }
}
