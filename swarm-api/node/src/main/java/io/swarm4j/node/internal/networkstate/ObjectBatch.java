package io.swarm4j.node.internal.networkstate;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Id;
import io.swarm4j.model.Payload;
import io.swarm4j.model.StoreObject;
import io.swarm4j.node.internal.networkstate.NetworkStateTable.Encoded;
import io.swarm4j.node.internal.rpc.RecordMarshaller;
import io.swarm4j.node.internal.rpc.StateChecksums;
import io.swarm4j.store.CorruptDataException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Changes to a worker's objects, ready to be sent to any number of workers.
 *
 * @param size how many objects change
 * @param puts the encoded objects, one after the other, in the format of zlib
 * @param hashes what to toggle in the worker's {@link StateChecksums}
 */
record ObjectBatch(int size, Payload puts, List<Id> deletes, List<Long> hashes) {
  static final RecordMarshaller<StoreObject> FORMAT = new RecordMarshaller<>(StoreObject.class);

  /** What a worker has of an object, and what it shall have; null for nothing. */
  record Step(@Nullable Encoded from, @Nullable Encoded to) {
    boolean changes() {
      return from == null ? to != null : to == null || from.hash() != to.hash();
    }

    StoreObject latest() {
      return Objects.requireNonNull(to == null ? from : to).object();
    }

    void toggleIn(StateChecksums checksums) {
      if (from != null) {
        checksums.toggle(from.hash());
      }
      if (to != null) {
        checksums.toggle(to.hash());
      }
    }
  }

  static ObjectBatch of(List<Step> steps) {
    StateChecksums toggled = new StateChecksums();
    ByteArrayOutputStream puts = new ByteArrayOutputStream();
    List<Id> deletes = new ArrayList<>();
    boolean hasKeys = false;
    for (Step step : steps) {
      step.toggleIn(toggled);
      hasKeys |= step.latest() instanceof Cluster cluster && !cluster.overlayKeys().isEmpty();
      if (step.to() == null) {
        deletes.add(step.latest().id());
      } else {
        puts.writeBytes(step.to().bytes().bytes());
      }
    }
    // A compressed size would tell how much a key has in common with the names beside it.
    int level = hasKeys ? Deflater.NO_COMPRESSION : Deflater.BEST_SPEED;
    return new ObjectBatch(steps.size(), pack(puts, level), deletes, toggled.hashes());
  }

  private static Payload pack(ByteArrayOutputStream plain, int level) {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    Deflater deflater = new Deflater(level);
    try (OutputStream out = new DeflaterOutputStream(packed, deflater)) {
      plain.writeTo(out);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    } finally {
      deflater.end();
    }
    return new Payload(packed.toByteArray());
  }

  /** The objects in {@link #puts}. */
  static List<StoreObject> unpack(Payload puts) {
    try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(puts.bytes()))) {
      return FORMAT.decodeAll(in.readAllBytes());
    } catch (IOException damaged) {
      throw new CorruptDataException("the network state from the leader cannot be read", damaged);
    }
  }
}
