package io.swarm4j.examples.bench;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/**
 * A minimal gRPC client for etcd, which encodes and decodes the messages without generated code.
 * The field numbers are those of etcd's {@code rpc.proto}.
 */
final class EtcdClient implements AutoCloseable {
  private static final MethodDescriptor<byte[], byte[]> PUT = method("etcdserverpb.KV/Put");
  private static final MethodDescriptor<byte[], byte[]> RANGE = method("etcdserverpb.KV/Range");
  private static final MethodDescriptor<byte[], byte[]> STATUS =
      method("etcdserverpb.Maintenance/Status");
  private static final MethodDescriptor<byte[], byte[]> TXN = method("etcdserverpb.KV/Txn");
  private static final MethodDescriptor<byte[], byte[]> LEASE_GRANT =
      method("etcdserverpb.Lease/LeaseGrant");
  private static final int TXN_IF = 1;
  private static final int TXN_THEN = 2;
  private static final int TXN_ELSE = 3;
  private static final int OP_RANGE = 1;
  private static final int OP_PUT = 2;
  private static final int COMPARE_CREATE_REVISION = 1;
  private static final int BUFFER_BYTES = 64;

  private final ManagedChannel channel;

  EtcdClient(String address) {
    channel = NettyChannelBuilder.forTarget(address).usePlaintext().build();
  }

  private static MethodDescriptor<byte[], byte[]> method(String name) {
    return MethodDescriptor.<byte[], byte[]>newBuilder()
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(name)
        .setRequestMarshaller(new Bytes())
        .setResponseMarshaller(new Bytes())
        .build();
  }

  CompletableFuture<?> put(byte[] key, byte[] value) {
    return call(PUT, putRequest(key, value, 0));
  }

  /** Reads a key linearizably, which is etcd's default. The result fails if the key is missing. */
  CompletableFuture<?> get(byte[] key) {
    return call(RANGE, field(1, key))
        .thenAccept(reply -> {
          if (number(reply, 4) != 1) {
            throw new IllegalStateException("etcd did not find the key");
          }
        });
  }

  /** Creates a lease, and returns its id. Keys that are attached to a lease expire with it. */
  long grantLease(Duration life) {
    return number(call(LEASE_GRANT, message(out -> out.writeInt64(1, life.toSeconds()))).join(), 2);
  }

  /**
   * Writes a value at most once for a request. If the key {@code receipt} does not exist, the
   * transaction writes the value and the receipt. Otherwise it reads the receipt, and the result
   * fails, because the benchmark never repeats a request.
   *
   * @param fingerprint the value of the receipt
   * @param lease the lease with which the receipt expires
   */
  CompletableFuture<?> putOnce(
      byte[] key, byte[] value, byte[] receipt, byte[] fingerprint, long lease) {
    byte[] isAbsent =
        message(out -> {
          out.writeEnum(2, COMPARE_CREATE_REVISION);
          out.writeByteArray(3, receipt);
          out.writeInt64(5, 0);
        });
    byte[] request =
        message(out -> {
          out.writeByteArray(TXN_IF, isAbsent);
          out.writeByteArray(TXN_THEN, field(OP_PUT, putRequest(key, value, 0)));
          out.writeByteArray(TXN_THEN, field(OP_PUT, putRequest(receipt, fingerprint, lease)));
          out.writeByteArray(TXN_ELSE, field(OP_RANGE, field(1, receipt)));
        });
    return call(TXN, request)
        .thenAccept(reply -> {
          if (number(reply, 2) == 0) {
            throw new IllegalStateException("etcd found a receipt for a new request");
          }
        });
  }

  private static byte[] putRequest(byte[] key, byte[] value, long lease) {
    return message(out -> {
      out.writeByteArray(1, key);
      out.writeByteArray(2, value);
      if (lease != 0) {
        out.writeInt64(3, lease);
      }
    });
  }

  private interface Fields {
    void writeTo(CodedOutputStream out) throws IOException;
  }

  private static byte[] field(int number, byte[] content) {
    return message(out -> out.writeByteArray(number, content));
  }

  private static byte[] message(Fields fields) {
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(message, BUFFER_BYTES);
      fields.writeTo(out);
      out.flush();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return message.toByteArray();
  }

  private CompletableFuture<byte[]> call(MethodDescriptor<byte[], byte[]> method, byte[] request) {
    CompletableFuture<byte[]> done = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        channel.newCall(method, CallOptions.DEFAULT),
        request,
        new StreamObserver<>() {
          @Override
          public void onNext(byte[] reply) {
            done.complete(reply);
          }

          @Override
          public void onError(Throwable failed) {
            done.completeExceptionally(failed);
          }

          @Override
          public void onCompleted() {
            // onNext has already completed the future.
          }
        });
    return done;
  }

  /**
   * Returns whether this etcd member reports itself as the leader. Returns false if it does not
   * respond.
   */
  boolean leads() {
    try {
      byte[] reply = status();
      long member = number(bytes(reply, 1), 2);
      return member != 0 && member == number(reply, 4);
    } catch (StatusRuntimeException notYet) {
      return false;
    }
  }

  /** Returns the version that this etcd member reports, such as {@code 3.5.30}. */
  String version() {
    return new String(bytes(status(), 2), StandardCharsets.UTF_8);
  }

  private byte[] status() {
    return ClientCalls.blockingUnaryCall(
        channel, STATUS, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.SECONDS), new byte[0]);
  }

  private static byte[] bytes(byte[] message, int field) {
    try {
      CodedInputStream in = CodedInputStream.newInstance(message);
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) == field) {
          return in.readByteArray();
        }
        in.skipField(tag);
      }
      return new byte[0];
    } catch (IOException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }

  private static long number(byte[] message, int field) {
    try {
      CodedInputStream in = CodedInputStream.newInstance(message);
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) == field) {
          return in.readUInt64();
        }
        in.skipField(tag);
      }
      return 0;
    } catch (IOException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        return stream.readAllBytes();
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
  }
}
