package io.swarm4j.node.internal.networkstate;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Id;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.node.internal.networkstate.NetworkStateTable.Encoded;
import io.swarm4j.node.internal.rpc.RecordMarshaller;
import io.swarm4j.node.internal.rpc.StateChecksums;
import io.swarm4j.store.internal.CorruptDataException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * A compressed batch of changes to the objects that a worker node's data plane needs. The same
 * batch can be sent to any number of worker nodes.
 *
 * @param size the number of changed objects
 * @param puts the concatenated encodings of the new and changed objects, compressed with zlib
 * @param hashes the object hashes that the worker node must XOR into its {@link StateChecksums}
 * @param bases the ids of the objects whose previous encodings form zlib's preset dictionary for
 *     {@code puts}
 */
record ObjectBatch(int size, Payload puts, List<Id> deletes, List<Long> hashes, List<Id> bases) {
  /**
   * The maximum size of the preset dictionary. It is smaller than zlib's 32 KiB window, to leave
   * room for the new data.
   */
  private static final int MAX_DICTIONARY_BYTES = 24 << 10;

  static final RecordMarshaller<StoreObject> FORMAT = new RecordMarshaller<>(StoreObject.class);

  /**
   * The change of one object in a worker node's copy of the network state.
   *
   * @param from the version that the node currently has, or null if the node does not have the
   *     object
   * @param to the version that the node should have, or null if the node should not have the object
   */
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

  /**
   * Returns whether worker nodes keep the serialized bytes of this object. Those bytes serve as the
   * compression dictionary when the object's next version is sent.
   */
  static boolean canBeBase(StoreObject object) {
    return object instanceof Task || object instanceof Service;
  }

  /**
   * Creates a batch that contains each object in full, so that the worker needs no previous version
   * to read it.
   */
  static ObjectBatch of(List<Step> steps) {
    return of(steps, List.of());
  }

  /**
   * Creates a batch of updates for a worker node. Tasks and services are compressed with their
   * previous versions as the dictionary, because the worker already has those versions.
   */
  static ObjectBatch differences(List<Step> steps) {
    List<Encoded> bases = new ArrayList<>();
    int room = MAX_DICTIONARY_BYTES;
    for (Step step : steps) {
      Encoded from = step.from();
      if (from != null
          && step.to() != null
          && canBeBase(from.object())
          && from.bytes().size() <= room) {
        bases.add(from);
        room -= from.bytes().size();
      }
    }
    return of(steps, bases);
  }

  private static ObjectBatch of(List<Step> steps, List<Encoded> bases) {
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
    int level = bases.isEmpty() ? Deflater.BEST_SPEED : Deflater.DEFAULT_COMPRESSION;
    byte[] dictionary = dictionary(bases.stream().map(Encoded::bytes).toList());
    // Disables compression if the batch contains encryption keys. Text that occurs twice compresses
    // better, so the compressed size would reveal how much of a key matches the object names in the
    // same batch.
    return new ObjectBatch(
        steps.size(),
        pack(puts, hasKeys ? Deflater.NO_COMPRESSION : level, dictionary),
        deletes,
        toggled.hashes(),
        bases.stream().<Id>map(base -> base.object().id()).toList());
  }

  private static byte[] dictionary(List<Payload> bases) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    bases.forEach(base -> all.writeBytes(base.bytes()));
    return all.toByteArray();
  }

  private static Payload pack(ByteArrayOutputStream plain, int level, byte[] dictionary) {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    Deflater deflater = new Deflater(level);
    if (dictionary.length > 0) {
      deflater.setDictionary(dictionary);
    }
    try (OutputStream out = new DeflaterOutputStream(packed, deflater)) {
      plain.writeTo(out);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    } finally {
      deflater.end();
    }
    return new Payload(packed.toByteArray());
  }

  /**
   * Decompresses and decodes the new and changed objects of a batch.
   *
   * @param puts the compressed objects from {@link #puts}
   * @param bases the previous encodings of the objects that {@link #bases} lists, which together
   *     form the compression dictionary
   * @param reader receives each decoded object together with its encoding
   */
  static void unpack(Payload puts, List<Payload> bases, BiConsumer<StoreObject, byte[]> reader) {
    Inflater inflater = new Inflater();
    try {
      inflater.setInput(puts.bytes());
      ByteArrayOutputStream plain = new ByteArrayOutputStream();
      byte[] chunk = new byte[4096];
      while (!inflater.finished()) {
        int length = inflater.inflate(chunk);
        plain.write(chunk, 0, length);
        if (inflater.needsDictionary()) {
          // Supplies the compression dictionary, which is built from objects that this worker
          // already has. zlib fails if it differs from the dictionary that the leader compressed
          // with.
          inflater.setDictionary(dictionary(bases));
        } else if (length == 0 && !inflater.finished()) {
          throw new DataFormatException("the compressed data is truncated");
        }
      }
      FORMAT.decodeAll(plain.toByteArray(), reader);
    } catch (DataFormatException | IllegalArgumentException damaged) {
      throw new CorruptDataException("the network state from the leader cannot be read", damaged);
    } finally {
      inflater.end();
    }
  }
}
