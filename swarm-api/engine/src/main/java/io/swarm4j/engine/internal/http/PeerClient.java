package io.swarm4j.engine.internal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Time;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client for one {@link Peer}, which opens a new connection for each request. This class is
 * thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed close needs no handling.
public final class PeerClient implements AutoCloseable {
  private static final int MAX_BYTES = 16 << 20;
  private static final int MAX_LINE_LENGTH = 1 << 20;
  private static final int ANSWER_SECONDS = 30;

  private final Peer peer;
  private final EventLoopGroup loops;

  /** Creates a client with one I/O thread, whose name begins with {@code name}. */
  public PeerClient(String name, Time time, Peer peer) {
    this.peer = peer;
    this.loops = EventLoops.start(1, time.newThreads(name + "-peer"));
  }

  /**
   * Sends a request and returns the complete response, whatever its status. The stage fails with
   * {@link UnavailableException} if no response arrives.
   *
   * @param target the path and query
   * @param body a JSON body, or an empty array for no body
   */
  public CompletionStage<Response.Whole> ask(String method, String target, byte[] body) {
    return ask(method, target, Map.of(), body);
  }

  /**
   * Sends a request with additional headers and returns the complete response, whatever its status.
   * The stage fails with {@link UnavailableException} if no response arrives.
   */
  public CompletionStage<Response.Whole> ask(
      String method, String target, Map<String, String> headers, byte[] body) {
    CompletableFuture<Response.Whole> answer = new CompletableFuture<>();
    send(
        method,
        target,
        headers,
        body,
        answer,
        new ReadTimeoutHandler(ANSWER_SECONDS, TimeUnit.SECONDS),
        new HttpClientCodec(),
        new HttpObjectAggregator(MAX_BYTES),
        new Collector(peer, answer));
    return answer;
  }

  /**
   * Sends a GET request and forwards the lines of the streamed response to a sink, transforming
   * each line.
   *
   * @param edit returns the bytes to write for a received line
   */
  public CompletionStage<@Nullable Void> stream(
      String target, UnaryOperator<byte[]> edit, Sink sink) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    send(
        "GET",
        target,
        Map.of(),
        new byte[0],
        done,
        new HttpClientCodec(),
        new SuccessfulContentHandler(peer, done),
        new LineBasedFrameDecoder(MAX_LINE_LENGTH, false, true),
        new Forwarder(edit, sink, done));
    return done;
  }

  private void send(
      String method,
      String target,
      Map<String, String> headers,
      byte[] body,
      CompletableFuture<?> failing,
      ChannelHandler... handlers) {
    DefaultFullHttpRequest request =
        new DefaultFullHttpRequest(
            HttpVersion.HTTP_1_1, HttpMethod.valueOf(method), target, Unpooled.wrappedBuffer(body));
    request
        .headers()
        .set(HttpHeaderNames.HOST, "docker")
        .set(HttpHeaderNames.CONNECTION, "close")
        .set(HttpHeaderNames.CONTENT_LENGTH, body.length);
    headers.forEach(request.headers()::set);
    if (body.length > 0) {
      request.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/json");
    }
    peer.connect(loops, handlers)
        .addListener(
            (ChannelFutureListener)
                connected -> {
                  if (connected.isSuccess()) {
                    connected.channel().config().setAutoRead(true);
                    connected
                        .channel()
                        .writeAndFlush(request)
                        .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
                  } else {
                    request.release();
                    failing.completeExceptionally(
                        new UnavailableException(Relay.unreachable(peer, connected.cause())));
                  }
                });
  }

  /** Completes a future with the aggregated response to one request. */
  private static final class Collector extends SimpleChannelInboundHandler<FullHttpResponse> {
    private final Peer peer;
    private final CompletableFuture<Response.Whole> answer;

    private Collector(Peer peer, CompletableFuture<Response.Whole> answer) {
      this.peer = peer;
      this.answer = answer;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
      String type = response.headers().get(HttpHeaderNames.CONTENT_TYPE, "application/json");
      answer.complete(
          new Response.Whole(
              response.status().code(),
              Map.of("Content-Type", type),
              ByteBufUtil.getBytes(response.content())));
      context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      answer.completeExceptionally(
          new UnavailableException(
              "the container engine at "
                  + peer.address()
                  + " closed the connection before its response was complete"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable broken) {
      answer.completeExceptionally(
          new UnavailableException(Relay.unreachable(peer, broken), broken));
      context.close();
    }
  }

  /**
   * Passes the body of a response down the pipeline if the status is 200, and fails the request
   * otherwise.
   */
  private static final class SuccessfulContentHandler
      extends SimpleChannelInboundHandler<HttpObject> {
    private final Peer peer;
    private final CompletableFuture<@Nullable Void> done;

    private SuccessfulContentHandler(Peer peer, CompletableFuture<@Nullable Void> done) {
      this.peer = peer;
      this.done = done;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
      if (part instanceof HttpResponse response
          && !response.status().equals(HttpResponseStatus.OK)) {
        done.completeExceptionally(
            new UnavailableException(
                "the container engine at "
                    + peer.address()
                    + " responded with status "
                    + response.status()));
        context.close();
      }
      if (part instanceof HttpContent content && !done.isDone()) {
        context.fireChannelRead(content.content().retain());
      }
      if (part instanceof LastHttpContent) {
        done.complete(null);
        context.close();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      done.completeExceptionally(
          new UnavailableException(
              "the container engine at "
                  + peer.address()
                  + " closed the connection before its response was complete"));
      context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable broken) {
      done.completeExceptionally(new UnavailableException(Relay.unreachable(peer, broken), broken));
      context.close();
    }
  }

  /** Writes each received line to a sink, and pauses reading while the sink's client is behind. */
  private static final class Forwarder extends SimpleChannelInboundHandler<ByteBuf> {
    private final UnaryOperator<byte[]> edit;
    private final Sink sink;
    private final CompletableFuture<@Nullable Void> done;

    private Forwarder(
        UnaryOperator<byte[]> edit, Sink sink, CompletableFuture<@Nullable Void> done) {
      this.edit = edit;
      this.sink = sink;
      this.done = done;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      sink.whenEnded(() -> {
        done.complete(null); // Ends the forwarding, because the client has disconnected.
        context.close();
      });
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf line) {
      if (!sink.write(edit.apply(ByteBufUtil.getBytes(line)))) {
        Channel source = context.channel();
        source.config().setAutoRead(false);
        sink.whenReady(() -> source.config().setAutoRead(true));
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable tooLong) {
      done.completeExceptionally(tooLong);
      context.close();
    }
  }

  /** Closes all connections and stops the I/O thread. This method is idempotent. */
  @Override
  public void close() {
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
  }
}
