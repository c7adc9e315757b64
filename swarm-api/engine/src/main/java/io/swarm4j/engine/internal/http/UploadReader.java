package io.swarm4j.engine.internal.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The Netty handler that passes the body of one request to an {@link Upload}. The connection closes
 * after the response. The state is confined to the channel's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed close needs no handling.
final class UploadReader extends SimpleChannelInboundHandler<HttpObject> {
  /**
   * How long the rest of a rejected body is discarded, so that the client can read the response.
   */
  private static final Duration LINGER = Duration.ofSeconds(2);

  private final Channel channel;
  private final Duration idleLimit;
  private final ChannelSink connection;
  private final Upload upload;
  private boolean awaitsContinue;
  private boolean answered;
  private @Nullable ScheduledFuture<?> deadline;

  UploadReader(Channel channel, HttpRequest request, Duration idleLimit) {
    this.channel = channel;
    this.idleLimit = idleLimit;
    this.connection = new ChannelSink(channel, false, () -> {});
    this.upload = new Upload(connection, () -> channel.eventLoop().execute(this::demand));
    this.awaitsContinue = HttpUtil.is100ContinueExpected(request);
  }

  Upload upload() {
    return upload;
  }

  private void demand() {
    if (answered) {
      return;
    } else if (awaitsContinue) {
      awaitsContinue = false;
      channel.writeAndFlush(
          new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
    after(
        idleLimit,
        () ->
            upload.fail(
                "the client has sent nothing for "
                    + idleLimit.toSeconds()
                    + " s; send the archive without pauses"));
    channel.read();
  }

  private void after(Duration time, Runnable action) {
    cancelDeadline();
    deadline = channel.eventLoop().schedule(action, time.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void cancelDeadline() {
    if (deadline != null) {
      deadline.cancel(false);
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
    if (part.decoderResult().isFailure()) {
      upload.fail("the body of the request is malformed or incomplete; send the archive again");
    } else if (part instanceof HttpContent content) {
      upload.add(content.content(), content instanceof LastHttpContent);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (answered) {
      discardRest();
    } else if (upload.wantsMore()) {
      demand();
    } else {
      cancelDeadline();
    }
  }

  /** Closes the connection after the response has been written. */
  void answered() {
    answered = true;
    upload.fail("the request has been answered");
    after(LINGER, channel::close);
    discardRest();
  }

  private void discardRest() {
    if (upload.isComplete()) {
      channel.close();
    } else {
      channel.read();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    cancelDeadline();
    upload.fail("the connection was closed before the end of the archive; send the archive again");
    connection.closed();
    context.fireChannelInactive();
  }
}
