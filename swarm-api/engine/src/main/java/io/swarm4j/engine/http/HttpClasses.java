package io.swarm4j.engine.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.swarm4j.model.Internal;

/** The classes of Netty that the first {@link HttpServer} of a JVM would wait for. */
@Internal
public final class HttpClasses {
  private HttpClasses() {}

  /** Answers a request in memory. No other thread should begin to use Netty meanwhile. */
  public static void load() {
    EmbeddedChannel channel = new EmbeddedChannel(new HttpServerCodec());
    ByteBuf request = channel.alloc().ioBuffer();
    request.writeCharSequence("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n", US_ASCII);
    channel.writeInbound(request);
    channel.writeOutbound(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK));
    channel.finishAndReleaseAll();
  }
}
