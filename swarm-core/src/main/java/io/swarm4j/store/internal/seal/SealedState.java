package io.swarm4j.store.internal.seal;

import io.swarm4j.model.StoreObject;
import io.swarm4j.model.SwarmException;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.NewerDataException;
import io.swarm4j.store.internal.StoredHistory;
import io.swarm4j.store.internal.codec.EncodeBuffer;
import io.swarm4j.store.internal.codec.RecordCodec;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Queue;

/**
 * Serializes a state as encrypted blocks of about 256 KiB, for snapshots and backups. Each block is
 * authenticated together with its sequence number and a last-block flag, so missing, repeated or
 * reordered blocks are detected.
 *
 * <pre>
 * magic      8 bytes
 * each block length (4 bytes, negated for the last block), then the encrypted block
 * plaintext  the revision (in the first block only), then the objects, each preceded by its
 *            length. The parts of the change history follow, each preceded by its negated
 *            length.
 * </pre>
 */
public final class SealedState {
  private static final long MAGIC = 0x53574D344A534E31L; // The ASCII bytes of "SWM4JSN1".
  private static final int BLOCK = 256 << 10;

  private static final int MAX_BLOCK = 1 << 30;

  private final RecordCodec codec = RecordCodec.create();
  private final Seal seal;

  public SealedState(Seal seal) {
    this.seal = seal;
  }

  /**
   * Returns whether the bytes start with the magic number of a serialized state, in any format
   * version.
   *
   * @since 0.2.0
   */
  public static boolean isBegin(byte[] bytes) {
    return bytes.length >= Long.BYTES
        && ByteBuffer.wrap(bytes).getLong() >>> Byte.SIZE == MAGIC >>> Byte.SIZE;
  }

  /**
   * Encrypts a state and writes it to the stream one block at a time. Does not close the stream.
   */
  public void write(View state, OutputStream stream) throws IOException {
    DataOutputStream out = new DataOutputStream(stream);
    out.writeLong(MAGIC);
    ByteArrayOutputStream block = new ByteArrayOutputStream(BLOCK + (BLOCK >> 2));
    DataOutputStream clear = new DataOutputStream(block);
    EncodeBuffer buffer = new EncodeBuffer();
    clear.writeLong(state.revision());
    int number = 0;
    for (StoreObject object : state.objects()) {
      buffer.reset();
      codec.encode(StoreObject.class, object, buffer);
      clear.writeInt(buffer.size());
      ByteBuffer bytes = buffer.asByteBuffer();
      clear.write(bytes.array(), bytes.arrayOffset(), bytes.remaining());
      if (block.size() >= BLOCK) {
        writeBlock(out, block, number++, false);
      }
    }

    for (byte[] part : StoredHistory.parts(state)) {
      clear.writeInt(-part.length);
      clear.write(part);
      if (block.size() >= BLOCK) {
        writeBlock(out, block, number++, false);
      }
    }
    writeBlock(out, block, number, true);
    out.flush();
  }

  private void writeBlock(
      DataOutputStream out, ByteArrayOutputStream block, int number, boolean last)
      throws IOException {
    byte[] sealed = seal.seal(block.toByteArray(), context(number, last));
    out.writeInt(last ? -sealed.length : sealed.length);
    out.write(sealed);
    block.reset();
  }

  /** Returns the associated data that binds a block to its sequence number and last-block flag. */
  static byte[] context(int number, boolean last) {
    return ByteBuffer.allocate(6).put((byte) 'S').putInt(number).put((byte) (last ? 1 : 0)).array();
  }

  /**
   * Reads and decrypts a state. Does not close the stream.
   *
   * @throws CorruptDataException if the data is truncated or damaged, or was encrypted with another
   *     key; the message gives the position
   */
  public View read(InputStream stream) throws IOException {
    Reader objects = new Reader(stream);
    try {
      View state = View.of(objects.readRevision(), () -> objects);
      return StoredHistory.restored(state, objects.history);
    } catch (ReadFailure unreadable) {
      if (unreadable.getCause() instanceof IOException failed) {
        throw failed;
      }
      throw (RuntimeException) Objects.requireNonNull(unreadable.getCause());
    } catch (SwarmException known) {
      throw known;
    } catch (RuntimeException incomplete) {
      throw new CorruptDataException(
          "the stored state is damaged: some of its objects are incomplete", incomplete);
    }
  }

  /**
   * Carries a failure of the {@link Reader} through the code that builds the state, so that it is
   * not mistaken for an incomplete object.
   */
  private static final class ReadFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    ReadFailure(Exception cause) {
      super(cause);
    }
  }

  /**
   * Decodes the objects of a state one block at a time, so that the heap never holds all decoded
   * objects beside the state that is built from them.
   */
  private final class Reader implements Iterator<StoreObject> {
    private final DataInputStream in;
    private final Queue<StoreObject> decoded = new ArrayDeque<>();
    private final List<byte[]> history = new ArrayList<>();
    private long revision;
    private long at;
    private int number;
    private boolean last;

    Reader(InputStream stream) {
      in = new DataInputStream(new BufferedInputStream(stream, BLOCK));
    }

    /** Reads the header and the first block. Must be called before the iteration begins. */
    long readRevision() {
      advance();
      return revision;
    }

    @Override
    public boolean hasNext() {
      while (decoded.isEmpty() && !last) {
        advance();
      }
      return !decoded.isEmpty();
    }

    @Override
    public StoreObject next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return decoded.remove();
    }

    private void advance() {
      try {
        if (number == 0) {
          readHeader();
        }
        decodeBlock();
      } catch (EOFException early) {
        throw new ReadFailure(damaged(at, new CorruptDataException("it ends too early", early)));
      } catch (NewerDataException newer) {
        throw new ReadFailure(newer);
      } catch (CorruptDataException damage) {
        throw new ReadFailure(damaged(at, damage));
      } catch (IOException | RuntimeException other) {
        throw new ReadFailure(other);
      }
    }

    private void readHeader() throws IOException {
      long magic = in.readLong();
      Magic.requireKnownVersion("the state", magic, MAGIC);
      if (magic != MAGIC) {
        throw new CorruptDataException("it does not start with a snapshot header");
      }
      at = Long.BYTES;
    }

    private void decodeBlock() throws IOException {
      int length = in.readInt();
      last = length < 0;
      ByteBuffer clear = readBlock(in, Math.abs(length), context(number, last));
      if (number == 0) {
        requireRoom(clear, Long.BYTES);
        revision = clear.getLong();
      }
      while (clear.hasRemaining()) {
        requireRoom(clear, Integer.BYTES);
        int size = clear.getInt();
        requireRoom(clear, Math.abs((long) size));
        if (size < 0) {
          byte[] part = new byte[-size];
          clear.get(part);
          history.add(part);
        } else {
          decoded.add(codec.decode(StoreObject.class, clear.slice().limit(size)));
          clear.position(clear.position() + size);
        }
      }
      number++;
      at += Integer.BYTES + Math.abs(length);
    }
  }

  private static void requireRoom(ByteBuffer block, long bytes) {
    if (bytes > block.remaining()) {
      throw new CorruptDataException(
          String.format(
              Locale.ROOT,
              "an item needs %d bytes, but only %d are left in the block",
              bytes,
              block.remaining()));
    }
  }

  private ByteBuffer readBlock(DataInputStream in, int length, byte[] context) throws IOException {
    if (length < Seal.OVERHEAD || length > MAX_BLOCK) {
      throw new CorruptDataException("the block has the invalid length of " + length + " bytes");
    }
    byte[] sealed = in.readNBytes(length);
    if (sealed.length < length) {
      throw new EOFException();
    }
    return ByteBuffer.wrap(seal.open(ByteBuffer.wrap(sealed), context));
  }

  private static CorruptDataException damaged(long at, CorruptDataException cause) {
    return new CorruptDataException(
        String.format(
            Locale.ROOT,
            "the stored state is damaged in the block at byte %d: %s",
            at,
            cause.getMessage()),
        cause);
  }
}
