package io.swarm4j.store.internal;

import io.swarm4j.model.Payload;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.State;
import java.util.Map;

/**
 * The kinds of the records that serve as receipts. A receipt shows that a request has been applied,
 * so that a retry is not applied again.
 */
public final class ReceiptKinds {

  /** The kind of the receipts for requests with a user-supplied request id. */
  public static final String OF_REQUESTS = StoredRecord.RESERVED + "request";

  /** The kind of the receipts that are needed only while their API call is in progress. */
  public static final String OF_WRITES = StoredRecord.RESERVED + "write";

  /** The receipts of {@link #OF_REQUESTS}, whose value is the fingerprint of a transaction. */
  public static final RecordKind<Payload> REQUESTS = RecordKind.of(OF_REQUESTS, RecordFormat.BYTES);

  /** The receipts of {@link #OF_WRITES}, whose value is a fingerprint or empty. */
  public static final RecordKind<Payload> WRITES = RecordKind.of(OF_WRITES, RecordFormat.BYTES);

  private ReceiptKinds() {}

  /** Returns whether the records of the given kind are receipts. */
  public static boolean includes(String kind) {
    return kind.equals(OF_REQUESTS) || kind.equals(OF_WRITES);
  }

  /** Returns the number of users' request ids in all scopes, without recording the read. */
  public static int requestIds(State state) {
    return StateReader.of(state).objectTables().records().receipts().requestIds();
  }

  /** Returns the number of request ids in each scope that has any, without recording the read. */
  public static Map<String, Integer> requestIdsByScope(State state) {
    return StateReader.of(state).objectTables().records().receipts().requestIdsByScope();
  }
}
