package io.swarm4j.engine.internal.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import org.jspecify.annotations.Nullable;

/** Writes the response to one request to the client's channel. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed close needs no handling.
final class ResponseWriter {
  private final ChannelHandlerContext context;
  private final HttpRequest request;
  private final Runnable next;
  private final Runnable close;
  private @Nullable ChannelSink sink;
  private boolean gone;

  /**
   * Creates a writer for one request.
   *
   * @param next runs on the channel's event loop when the response is complete and the connection
   *     can be reused
   * @param close runs instead if the connection cannot be reused
   */
  ResponseWriter(
      ChannelHandlerContext context, HttpRequest request, Runnable next, Runnable close) {
    this.close = close;
    this.context = context;
    this.request = request;
    this.next = next;
  }

  /** Writes the response. This method may be called from any thread, but only once. */
  void write(Response response) {
    context
        .executor()
        .execute(() -> {
          if (gone) {
            return;
          }
          switch (response) {
            case Response.Whole whole -> writeWhole(whole);
            case Response.Streamed streamed -> writeStreamed(streamed);
            case Response.TakenOver takenOver -> takeOver(takenOver);
          }
        });
  }

  private void writeWhole(Response.Whole whole) {
    boolean head = request.method().equals(HttpMethod.HEAD);
    DefaultFullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(whole.status()),
            head ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(whole.body()));
    addHeaders(response, whole);
    if (whole.status() != HttpResponseStatus.NO_CONTENT.code()) {
      response.headers().set(HttpHeaderNames.CONTENT_LENGTH, head ? 0 : whole.body().length);
    }
    boolean keep = HttpUtil.isKeepAlive(request);
    HttpUtil.setKeepAlive(response, keep);
    context
        .writeAndFlush(response)
        .addListener(done -> {
          if (keep && done.isSuccess()) {
            next.run();
          } else {
            close.run();
          }
        });
  }

  private void writeStreamed(Response.Streamed streamed) {
    HttpResponse response =
        new DefaultHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(streamed.status()));
    addHeaders(response, streamed);
    boolean keep = HttpUtil.isKeepAlive(request) && isHttp11();
    if (isHttp11()) {
      response.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
    }
    HttpUtil.setKeepAlive(response, keep);
    context.write(response).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    ChannelSink out = new ChannelSink(context.channel(), true, keep ? next : close);
    sink = out;
    try {
      // Start the source before the headers are flushed, so that a client that has seen the headers
      // misses no later event.
      streamed.source().start(out);
    } catch (RuntimeException failed) {
      var _ = context.close();
      throw failed;
    }
    context.flush();
    context.read(); // This read only serves to detect a disconnect.
  }

  /**
   * Returns whether the client uses HTTP/1.1. HTTP/1.0 has no chunked encoding, so a stream must
   * end by closing the connection.
   */
  private boolean isHttp11() {
    return request.protocolVersion().isKeepAliveDefault();
  }

  private void takeOver(Response.TakenOver takenOver) {
    boolean upgrade = request.headers().contains(HttpHeaderNames.UPGRADE);
    HttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            upgrade ? HttpResponseStatus.SWITCHING_PROTOCOLS : HttpResponseStatus.OK,
            Unpooled.EMPTY_BUFFER);
    addHeaders(response, takenOver);
    if (upgrade) {
      response
          .headers()
          .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE)
          .set(HttpHeaderNames.UPGRADE, "tcp");
    }
    ChannelSink out = new ChannelSink(context.channel(), false, context::close);
    sink = out;
    context
        .writeAndFlush(response)
        .addListener(
            (ChannelFutureListener)
                _ -> {
                  Response.Incoming incoming = takenOver.takeover().start(out);
                  context.pipeline().addLast(new RawReader(incoming, out));
                  context.pipeline().remove(RequestReader.class);
                  context.pipeline().remove(HttpServerCodec.class);
                  stayOpenAtEndOfInput(context.channel());
                  context.channel().config().setAutoRead(true);
                });
  }

  /**
   * Allows half-closure, so that the channel stays open for output after the client has closed its
   * own output.
   */
  static void stayOpenAtEndOfInput(Channel channel) {
    if (channel instanceof UnixChannel unix) {
      unix.stayOpenAtEndOfInput();
    } else {
      channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    }
  }

  private static void addHeaders(HttpResponse target, Response response) {
    response.headers().forEach((name, value) -> target.headers().set(name, value));
  }

  /** Notifies this writer that the client has disconnected, which ends a running stream. */
  void clientGone() {
    gone = true;
    if (sink != null) {
      sink.closed();
    }
  }
}
