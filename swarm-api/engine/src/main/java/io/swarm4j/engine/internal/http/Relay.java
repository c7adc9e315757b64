package io.swarm4j.engine.internal.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import java.util.Map;
import java.util.Objects;

/**
 * Proxies a client's connection to another server, beginning with the current request. The bytes
 * are copied without being parsed, so any body or protocol works. The connection closes after the
 * response or, for an upgraded connection, when the stream ends.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed close needs no handling.
final class Relay {
  private Relay() {}

  /**
   * Replaces the HTTP handlers of the client's connection with a relay to the peer, and forwards
   * the request.
   *
   * @param context the context of the {@link RequestReader} that received the request head
   */
  static void begin(ChannelHandlerContext context, HttpRequest request, Peer peer) {
    Channel client = context.channel();
    ChannelPipeline pipeline = context.pipeline();
    Pump toPeer = new Pump();
    Pump toClient = new Pump();
    pipeline.addLast(toPeer);
    pipeline.remove(RequestReader.class);
    pipeline.remove(HttpServerCodec.class);
    ResponseWriter.stayOpenAtEndOfInput(client);
    peer.connect(client.eventLoop(), toClient)
        .addListener(
            (ChannelFutureListener)
                connected -> {
                  if (!connected.isSuccess()) {
                    refuse(client, peer, connected.cause());
                    return;
                  }
                  connected
                      .channel()
                      .write(head(request))
                      .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
                  toClient.open(connected.channel(), client);
                  toPeer.open(client, connected.channel());
                  if (!client.isActive()) {
                    connected.channel().close();
                  }
                });
  }

  /**
   * Serializes the request head for the peer. Unless the request is an upgrade, {@code Connection:
   * close} is set, so that the peer closes the connection after its response.
   */
  private static ByteBuf head(HttpRequest request) {
    boolean upgrade = request.headers().contains(HttpHeaderNames.UPGRADE);
    StringBuilder head = new StringBuilder(256);
    head.append(request.method()).append(' ').append(request.uri()).append(' ');
    head.append(request.protocolVersion().text()).append("\r\n");
    for (Map.Entry<String, String> header : request.headers()) {
      if (upgrade || !header.getKey().equalsIgnoreCase("Connection")) {
        head.append(header.getKey()).append(": ").append(header.getValue()).append("\r\n");
      }
    }
    head.append(upgrade ? "\r\n" : "Connection: close\r\n\r\n");
    return Unpooled.copiedBuffer(head, ISO_8859_1);
  }

  private static void refuse(Channel client, Peer peer, Throwable cause) {
    byte[] body = RequestReader.error(503, unreachable(peer, cause)).body();
    String head =
        "HTTP/1.1 503 Service Unavailable\r\n"
            + "Content-Type: application/json\r\n"
            + "Connection: close\r\n"
            + "Content-Length: "
            + body.length
            + "\r\n\r\n";
    client
        .writeAndFlush(Unpooled.wrappedBuffer(head.getBytes(ISO_8859_1), body))
        .addListener(ChannelFutureListener.CLOSE);
  }

  static String unreachable(Peer peer, Throwable cause) {
    return "the container engine at "
        + peer.address()
        + " is unreachable ("
        + Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName())
        + "); check that the engine is running";
  }
}
