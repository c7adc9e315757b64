package io.swarm4j.assembly.internal;

import io.swarm4j.model.RecordId;
import io.swarm4j.model.SinceLevel;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a transaction has read. It may be committed only while that is unchanged.
 *
 * @param version of the object, 0 if there was none; of a list, a hash of its ids and versions
 */
@SinceLevel(3)
public record Premise(Key key, long version) {

  /** The result of a request that says what it has read, so that the leader can check just that. */
  public interface Stated {
    List<Premise> premises();

    /**
     * The same once the leader has committed it; a follower cannot know the revision beforehand.
     */
    Stated committedAt(long revision);
  }

  /** What can be read. */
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
   * Names an object or a list of records.
   *
   * @param kind empty unless it names records
   */
  public record Key(Type type, String scope, String kind, String name) {

    /** The object that has this name; null also for a list. */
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

    /** Part of the fingerprints of requests, so it must not change. */
    @Override
    public String toString() {
      return type + "/" + scope + "/" + kind + "/" + name;
    }

    /** The premise that it stays as it is in {@code state}. */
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

  /** Whether all of them hold in a state. */
  public static boolean hold(Iterable<Premise> premises, State state) {
    for (Premise premise : premises) {
      if (premise.key.asIn(state).version != premise.version) {
        return false;
      }
    }
    return true;
  }
}
