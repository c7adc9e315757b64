package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.SwarmException;
import io.swarm4j.store.internal.codec.RecordCodec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.apache.ratis.thirdparty.io.grpc.Drainable;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * A gRPC marshaller for records in the store's encoding. An unreadable message fails only its own
 * call, with the status {@code INVALID_ARGUMENT}.
 */
public final class RecordMarshaller<T> implements MethodDescriptor.Marshaller<T> {
  private static final RecordCodec CODEC = RecordCodec.create();

  private final Class<T> type;

  public RecordMarshaller(Class<T> type) {
    this.type = type;
  }

  @Override
  public InputStream stream(T value) {
    return new Encoded(encode(value));
  }

  /** Returns a stream from which {@link #parse} can read an encoded value. */
  static InputStream streamOf(byte[] encoded) {
    return new Encoded(encoded);
  }

  public byte[] encode(T value) {
    return CODEC.encode(type, value);
  }

  /**
   * Decodes a sequence of concatenated values, and passes each value to {@code reader} together
   * with its encoding.
   */
  public void decodeAll(byte[] bytes, BiConsumer<T, byte[]> reader) {
    ByteBuffer rest = ByteBuffer.wrap(bytes);
    while (rest.hasRemaining()) {
      int from = rest.position();
      T value = CODEC.decode(type, rest);
      reader.accept(value, Arrays.copyOfRange(bytes, from, rest.position()));
    }
  }

  @Override
  public T parse(InputStream stream) {
    try {
      return CODEC.decode(type, bytes(stream));
    } catch (IOException | SwarmException damaged) {
      throw Status.INVALID_ARGUMENT
          .withDescription(
              "a message of type "
                  + type.getSimpleName()
                  + " cannot be read: "
                  + damaged.getMessage())
          .withCause(damaged)
          .asRuntimeException();
    }
  }

  /**
   * Reads all bytes of the stream. The known length is used where possible, because {@code
   * readAllBytes} allocates 8 KiB even for a small message.
   */
  private static byte[] bytes(InputStream stream) throws IOException {
    return stream instanceof KnownLength
        ? stream.readNBytes(stream.available())
        : stream.readAllBytes();
  }

  /**
   * An encoded message whose length gRPC can query, and which gRPC can write to its buffers without
   * an intermediate copy.
   */
  private static final class Encoded extends ByteArrayInputStream
      implements KnownLength, Drainable {
    Encoded(byte[] bytes) {
      super(bytes);
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      int rest = available();
      target.write(buf, pos, rest);
      pos = count;
      return rest;
    }
  }
}
