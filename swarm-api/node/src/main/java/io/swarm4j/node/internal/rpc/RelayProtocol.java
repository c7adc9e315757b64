package io.swarm4j.node.internal.rpc;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.MethodType;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * The gRPC protocol of the TCP relay. Each TCP connection is one streaming call, whose messages are
 * the bytes that either side sends. An empty message means that the sender has no more data.
 */
public final class RelayProtocol {
  public static final String SERVICE = "swarm4j.Relay";

  /** The header with the id of the target task. */
  public static final Metadata.Key<String> TASK =
      Metadata.Key.of("swarm4j-task", Metadata.ASCII_STRING_MARSHALLER);

  /** The header with the target address and port of the task. */
  public static final Metadata.Key<String> PLACE =
      Metadata.Key.of("swarm4j-place", Metadata.ASCII_STRING_MARSHALLER);

  /**
   * The header that marks a call as a probe, which only checks whether the task accepts
   * connections.
   */
  public static final Metadata.Key<String> PROBE =
      Metadata.Key.of("swarm4j-probe", Metadata.ASCII_STRING_MARSHALLER);

  public static final MethodDescriptor<byte[], byte[]> CONNECT =
      MethodDescriptor.<byte[], byte[]>newBuilder()
          .setType(MethodType.BIDI_STREAMING)
          .setFullMethodName(SERVICE + "/Connect")
          .setRequestMarshaller(new Bytes())
          .setResponseMarshaller(new Bytes())
          .build();

  private RelayProtocol() {}

  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new Known(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        return stream instanceof KnownLength
            ? stream.readNBytes(stream.available())
            : stream.readAllBytes();
      } catch (IOException broken) {
        throw Status.INTERNAL.withCause(broken).asRuntimeException();
      }
    }
  }

  private static final class Known extends ByteArrayInputStream implements KnownLength {
    Known(byte[] bytes) {
      super(bytes);
    }
  }
}
