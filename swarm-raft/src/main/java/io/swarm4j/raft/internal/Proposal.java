package io.swarm4j.raft.internal;

import io.swarm4j.store.internal.LogEntry;
import java.util.List;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * A batch of store entries that is submitted to Ratis in encrypted form. The entry objects are
 * included, so that the leader can apply them without decoding.
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
record Proposal(List<LogEntry> entries, byte[] sealed) implements Message {

  @Override
  public ByteString getContent() {
    return UnsafeByteOperations.unsafeWrap(sealed);
  }
}
