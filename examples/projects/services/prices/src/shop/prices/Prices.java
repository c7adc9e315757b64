package shop.prices;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * A gRPC service that returns the price of an item. Its messages are plain strings, so the build
 * does not need protoc.
 */
public final class Prices {

  /** The gRPC method that takes the name of an item and returns its price in cents. */
  public static final MethodDescriptor<String, String> QUOTE =
      MethodDescriptor.newBuilder(new Text(), new Text())
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("shop.Prices/Quote")
          .build();

  private Prices() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    int port = Integer.parseInt(System.getenv().getOrDefault("PRICES_PORT", "9090"));
    Server server =
        Grpc.newServerBuilderForPort(port, InsecureServerCredentials.create())
            .addService(
                ServerServiceDefinition.builder("shop.Prices")
                    .addMethod(QUOTE, ServerCalls.asyncUnaryCall(Prices::quote))
                    .build())
            .build()
            .start();
    System.out.println("prices listens on port " + port);
    server.awaitTermination();
  }

  private static void quote(String item, StreamObserver<String> answer) {
    answer.onNext(Integer.toString(100 * item.length()));
    answer.onCompleted();
  }

  private static final class Text implements MethodDescriptor.Marshaller<String> {
    @Override
    public InputStream stream(String text) {
      return new ByteArrayInputStream(text.getBytes(UTF_8));
    }

    @Override
    public String parse(InputStream bytes) {
      try {
        return new String(bytes.readAllBytes(), UTF_8);
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
  }
}
