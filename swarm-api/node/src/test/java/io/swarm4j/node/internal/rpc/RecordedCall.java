package io.swarm4j.node.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.Marshaller;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** A fake server-side gRPC call that records the messages and the status that are sent to it. */
final class RecordedCall extends ServerCall<String, String> {
  private final String method;
  private final List<String> sent = new ArrayList<>();
  private @Nullable Status ended;

  RecordedCall(String method) {
    this.method = method;
  }

  List<String> sent() {
    return sent;
  }

  /** Returns the status with which the call was closed, or null while it is open. */
  @Nullable Status ended() {
    return ended;
  }

  @Override
  public void request(int messages) {}

  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public void sendMessage(String message) {
    sent.add(message);
  }

  @Override
  public void close(Status status, Metadata trailers) {
    assertThat(ended).as("closed once").isNull();
    ended = status;
  }

  @Override
  public boolean isCancelled() {
    return false;
  }

  @Override
  public MethodDescriptor<String, String> getMethodDescriptor() {
    Marshaller<String> none =
        new Marshaller<>() {
          @Override
          public InputStream stream(String value) {
            return new ByteArrayInputStream(new byte[0]);
          }

          @Override
          public String parse(InputStream stream) {
            return "";
          }
        };
    return MethodDescriptor.<String, String>newBuilder()
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(method)
        .setRequestMarshaller(none)
        .setResponseMarshaller(none)
        .build();
  }
}
