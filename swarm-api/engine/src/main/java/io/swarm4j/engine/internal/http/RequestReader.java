package io.swarm4j.engine.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;
import io.swarm4j.engine.http.HttpLimits;
import io.swarm4j.engine.internal.budget.BudgetedService;
import io.swarm4j.engine.internal.budget.ClientConnections;
import io.swarm4j.store.internal.Actor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The Netty handler that reads the HTTP requests of one connection and dispatches them to a worker
 * thread.
 *
 * <p>The handler owns the partially received request, the connection's timeout, and the
 * connection's share of the server's memory budget. This state is confined to the channel's event
 * loop. Requests that exceed the {@link HttpLimits} are rejected, and requests that the {@link
 * Outlet} selects are handed to a {@link Relay}. The body of a {@code PUT} of an archive is not
 * collected, but streamed as an {@link Upload}.
 *
 * <p>The next request is read only after the previous response has been written. This bounds the
 * memory for each connection, but rules out pipelining: a connection that sends a request early is
 * closed after the current response.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed close needs no handling.
final class RequestReader extends SimpleChannelInboundHandler<HttpObject> {
  /**
   * The headers that the checks against cross-origin requests and DNS rebinding use. They are
   * dropped on Unix sockets, which browsers cannot reach.
   */
  private static final Set<String> BROWSER_HEADERS = Set.of("host", "origin");

  /**
   * The size up to which a request body does not count against the shared memory budget, and so is
   * never rejected for lack of memory.
   */
  private static final int SMALL = 16 << 10;

  private final HttpLimits limits;
  private final RequestMemoryBudget allHeld;
  private final Function<Request, CompletionStage<Response>> service;
  private final EventExecutor worker;
  private final Outlet outlet;
  private final boolean local;

  /**
   * The entry that counts this connection and its uploads against the limits for clients, or null
   * if the service has no such limits.
   */
  private final ClientConnections.@Nullable Connection share;

  private @Nullable HttpRequest head;
  private @Nullable ByteBuf body;
  private @Nullable ScheduledFuture<?> deadline;
  private @Nullable ResponseWriter answering;
  private @Nullable String client;
  private @Nullable X509Certificate certificate;
  private boolean outOfTurn;
  private boolean ofOperator;
  private long held;

  /**
   * Creates a reader for one connection.
   *
   * @param allHeld the memory budget that all connections share
   * @param local whether the connection uses a Unix socket. Browsers cannot reach such a socket,
   *     and its clients send arbitrary host names.
   */
  RequestReader(
      HttpLimits limits,
      RequestMemoryBudget allHeld,
      Function<Request, CompletionStage<Response>> service,
      EventExecutor worker,
      Outlet outlet,
      boolean local,
      ClientConnections.@Nullable Connection share) {
    this.share = share;
    this.limits = limits;
    this.allHeld = allHeld;
    this.service = service;
    this.worker = worker;
    this.outlet = outlet;
    this.local = local;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    // A client that connects and sends nothing gets the same timeout as a slow request.
    startTimeout(context, limits.requestTime());
    context.read();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
    if (answering != null) {
      // Drops a request that arrives while the previous request is still being answered. The flag
      // makes the connection close after the current response.
      outOfTurn = true;
      return;
    }
    if (part.decoderResult().isFailure()) {
      refuse(context, 400, "malformed HTTP request");
      return;
    }
    if (part instanceof HttpRequest request) {
      begin(context, request);
    }
    if (part instanceof HttpContent content && head != null) {
      add(context, content);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (answering == null && !context.isRemoved()) {
      context.read();
    }
  }

  private void begin(ChannelHandlerContext context, HttpRequest request) {
    if (client == null) {
      client = Client.name(context.channel());
      certificate = Client.certificate(context.channel());
    }
    Request bare = withoutBody(request);
    ofOperator =
        bare != null && service instanceof BudgetedService budgeted && budgeted.isOperator(bare);
    if (share != null && ofOperator) {
      share.belongsToOperator();
    }
    Peer elsewhere = bare == null ? null : outlet.of(bare);
    if (elsewhere != null) {
      cancelTimeout();
      Relay.begin(context, request.setUri(outlet.target(request.uri())), elsewhere);
      return;
    }
    if (bare != null && bare.method().equals("PUT") && bare.path().endsWith("/archive")) {
      beginUpload(context, request);
      return;
    }
    startTimeout(context, limits.requestTime());
    if (HttpUtil.getContentLength(request, 0L) > limits.bodyBytes()) {
      tooLarge(context);
      return;
    }
    head = request;
    body = Unpooled.EMPTY_BUFFER;
    if (HttpUtil.is100ContinueExpected(request)) {
      context
          .writeAndFlush(
              new DefaultFullHttpResponse(
                  HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER))
          .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }
  }

  /** Dispatches a request at once, and leaves its body to an {@link UploadReader}. */
  private void beginUpload(ChannelHandlerContext context, HttpRequest request) {
    cancelTimeout();
    UploadReader reader =
        new UploadReader(context.channel(), request, limits.requestTime().multipliedBy(2));
    context.pipeline().addBefore(context.name(), null, reader);
    HttpUtil.setKeepAlive(request, false);
    dispatch(
        request,
        new byte[0],
        reader.upload(),
        new ResponseWriter(context, request, reader::answered, reader::answered));
  }

  private @Nullable Request withoutBody(HttpRequest request) {
    try {
      return request(request, new byte[0], null);
    } catch (IllegalArgumentException malformed) {
      // Handles a request with a malformed URI locally instead of proxying it. The error is
      // reported after the whole request has arrived.
      return null;
    }
  }

  private void add(ChannelHandlerContext context, HttpContent content) {
    ByteBuf sofar = body == null ? Unpooled.EMPTY_BUFFER : body;
    int more = content.content().readableBytes();
    if (sofar.readableBytes() + more > limits.bodyBytes()) {
      tooLarge(context);
      return;
    }
    int size = sofar.readableBytes() + more;
    if (size > SMALL && !hold(size)) {
      refuse(context, 503, "the server is handling too many large requests; try again later");
      return;
    }
    if (more > 0) {
      ByteBuf target = sofar.isReadOnly() || sofar.capacity() == 0 ? Unpooled.buffer() : sofar;
      body = target.writeBytes(content.content());
    }
    if (content instanceof LastHttpContent) {
      answer(context);
    }
  }

  /**
   * Reserves memory for a request body of {@code size} bytes in total, from the budget that all
   * connections share. Returns false if the budget has too little left.
   */
  private boolean hold(long size) {
    if (share != null && !ofOperator) {
      return share.upload(size);
    }
    if (!allHeld.take(size - held)) {
      return false;
    }
    held = size;
    return true;
  }

  private void release() {
    allHeld.give(held);
    held = 0;
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    release();
  }

  private void answer(ChannelHandlerContext context) {
    cancelTimeout();
    HttpRequest request = head;
    ByteBuf content = body;
    head = null;
    body = null;
    if (request == null || content == null) {
      return;
    }
    byte[] bytes = new byte[content.readableBytes()];
    content.readBytes(bytes);
    dispatch(
        request,
        bytes,
        null,
        new ResponseWriter(context, request, () -> next(context), context::close));
  }

  private void dispatch(
      HttpRequest request, byte[] bytes, @Nullable Upload upload, ResponseWriter writer) {
    answering = writer;
    if (share != null) {
      share.busy();
    }
    String name = Objects.requireNonNull(client);
    worker.execute(() -> serve(name, request, bytes, upload, writer));
  }

  private void serve(
      String client,
      HttpRequest request,
      byte[] bytes,
      @Nullable Upload upload,
      ResponseWriter writer) {
    CompletionStage<Response> stage;
    try {
      Request whole = request(request, bytes, upload);
      stage =
          Actor.as(
              client,
              () ->
                  share != null && service instanceof BudgetedService budgeted
                      ? budgeted.answer(whole, share)
                      : service.apply(whole));
    } catch (IllegalArgumentException malformed) {
      writer.write(error(400, "malformed request path or query: " + malformed.getMessage()));
      return;
    }
    stage.whenComplete((response, failure) ->
        writer.write(failure == null ? response : error(500, failure.toString())));
  }

  private Request request(HttpRequest request, byte[] bytes, @Nullable Upload upload) {
    QueryStringDecoder decoder = new QueryStringDecoder(request.uri(), UTF_8, true, 256);
    List<String> segments = new ArrayList<>();
    for (String part : decoder.rawPath().split("/")) {
      if (!part.isEmpty()) {
        segments.add(QueryStringDecoder.decodeComponent(part.replace("+", "%2B"), UTF_8));
      }
    }
    Map<String, String> headers = new HashMap<>();
    HttpHeaders given = request.headers();
    for (String name : given.names()) {
      headers.put(name.toLowerCase(Locale.ROOT), given.get(name));
    }
    if (local) {
      headers.keySet().removeAll(BROWSER_HEADERS);
    }
    return new Request(
        request.method().name(),
        List.copyOf(segments),
        decoder.rawPath().endsWith("/"),
        Query.of(decoder),
        headers,
        bytes,
        local,
        certificate,
        upload);
  }

  private void next(ChannelHandlerContext context) {
    answering = null;
    release();
    if (share != null) {
      share.idle();
    }
    if (outOfTurn) {
      context.close();
    } else if (context.channel().isActive()) {
      startTimeout(context, limits.idleTime());
      context.read();
    }
  }

  private void tooLarge(ChannelHandlerContext context) {
    refuse(
        context,
        413,
        "request body too large: at most " + limits.bodyBytes() + " bytes are accepted");
  }

  /**
   * Sends an error response and closes the connection, because the rest of the input can no longer
   * be parsed reliably.
   */
  private void refuse(ChannelHandlerContext context, int status, String message) {
    cancelTimeout();
    head = null;
    body = null;
    release();
    DefaultFullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(status),
            Unpooled.wrappedBuffer(error(status, message).body()));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, "application/json")
        .set(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
        .set(HttpHeaderNames.CONNECTION, "close");
    context.writeAndFlush(response).addListener(_ -> context.close());
  }

  static Response.Whole error(int status, String message) {
    String text = message.replace("\\", "\\\\").replace("\"", "\\\"").replaceAll("\\p{Cntrl}", " ");
    return Response.of(
        status, "application/json", ("{\"message\":\"" + text + "\"}\n").getBytes(UTF_8));
  }

  private void startTimeout(ChannelHandlerContext context, Duration time) {
    cancelTimeout();
    deadline =
        context
            .executor()
            .schedule(() -> onTimeout(context), time.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void onTimeout(ChannelHandlerContext context) {
    if (head != null) {
      refuse(context, 408, "the request did not arrive within " + limits.requestTime());
    } else {
      context.close();
    }
  }

  private void cancelTimeout() {
    if (deadline != null) {
      deadline.cancel(false);
      deadline = null;
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    cancelTimeout();
    if (answering != null) {
      answering.clientGone();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable broken) {
    // After a connection reset or a failed TLS handshake, no error response can be sent.
    context.close();
  }
}
