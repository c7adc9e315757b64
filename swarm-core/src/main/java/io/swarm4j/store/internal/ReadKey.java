package io.swarm4j.store.internal;

import io.swarm4j.model.Id;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.State;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes one query of the state, so that the query can be repeated on another state to detect a
 * conflict.
 *
 * @param scope the only scope that the reader could see, or null if it could see all scopes
 * @param kind the type of object that was queried, as the name of a {@link StoredKind}. For a query
 *     of an application's records, it is the kind of those records. It is empty if the query does
 *     not select by type
 * @param name the name that was looked up, or an empty string if the query has no name
 * @param id the object, owner, service or node that the query refers to, or null if there is none
 */
public record ReadKey(
    Query query, @Nullable String scope, String kind, String name, @Nullable Id id) {
  /**
   * The kinds of queries that are recorded for conflict detection. Every getter of {@link State} is
   * recorded as one of these kinds.
   */
  public enum Query {
    OBJECT,
    NAMED,
    ALL,
    RECORDS,
    RECORD_TOTALS,
    OWNED_BY,
    TASKS_OF,
    TASKS_ON
  }

  /**
   * Returns whether the query reads the application's stored records, or the objects that a record
   * owns. The leader's reconcilers do not change the answer to such a query.
   */
  public boolean isAboutRecords() {
    return switch (query) {
      case RECORDS, RECORD_TOTALS, OWNED_BY -> true;
      case OBJECT -> id instanceof RecordId;
      case NAMED, ALL, TASKS_OF, TASKS_ON -> false;
    };
  }

  /**
   * Runs the query that this key describes, and returns its answer.
   *
   * @param whole a transaction that sees all scopes
   * @return the stored objects, ids or numbers that the query finds
   */
  public List<?> answerIn(StoreTransaction whole) {
    State state = scope == null ? whole : whole.in(scope);
    return switch (query) {
      case OBJECT -> Stream.ofNullable(state.object(subject())).toList();
      case NAMED -> Stream.ofNullable(named(state)).toList();
      case ALL -> all(state);
      case RECORDS -> state.records(kind);
      case RECORD_TOTALS -> List.of((long) state.recordCount(), state.recordBytes());
      case OWNED_BY -> whole.ownedBy((RecordId) subject());
      case TASKS_OF -> state.tasksOf((ServiceId) subject());
      case TASKS_ON -> state.tasksOn((NodeId) subject());
    };
  }

  private Id subject() {
    return Objects.requireNonNull(id, "the query names no object");
  }

  private @Nullable StoreObject named(State state) {
    return switch (StoredKind.valueOf(kind)) {
      case SERVICE -> state.serviceNamed(name);
      case NETWORK -> state.networkNamed(name);
      case SECRET -> state.secretNamed(name);
      case CONFIG -> state.configNamed(name);
      case SCOPE -> state.scopeNamed(name);
      default -> throw new IllegalArgumentException("objects of kind " + kind + " have no name");
    };
  }

  private List<?> all(State state) {
    return StateReader.of(state).list(StoredKind.valueOf(kind));
  }

  /**
   * Runs the query that this key describes, and returns a hash of the ids and versions of the
   * objects that it finds. For the same state, the hash is the same on every manager.
   */
  public long digestIn(StoreTransaction whole) {
    long digest = 0;
    for (Object each : answerIn(whole)) {
      if (each instanceof StoreObject object) {
        digest += mix(hash(object.id()) + object.meta().version());
      } else if (each instanceof Id owned) {
        digest += hash(owned);
      } else {
        digest = mix(digest + (Long) each);
      }
    }
    return digest;
  }

  private static long hash(Id id) {
    return mix(mix(id.hi()) + id.lo());
  }

  /** The output function of SplitMix64, which spreads each bit over the whole result. */
  private static long mix(long value) {
    long bits = value + 0x9e3779b97f4a7c15L;
    bits = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
    bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
    return bits ^ (bits >>> 31);
  }
}
