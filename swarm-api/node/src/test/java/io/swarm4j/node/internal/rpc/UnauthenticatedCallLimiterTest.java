package io.swarm4j.node.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerStreamTracer;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

/** Tests the limits on time and capacity for callers that have no certificate yet. */
class UnauthenticatedCallLimiterTest {
  private static final String JOIN = NodeProtocol.JOIN.getFullMethodName();

  private final List<Runnable> deadlines = new ArrayList<>();
  private final UnauthenticatedCallLimiter strangers = new UnauthenticatedCallLimiter(timer());

  /**
   * Returns an executor that runs immediate tasks at once, and stores scheduled tasks for the test
   * to run.
   */
  private ScheduledExecutorService timer() {
    return (ScheduledExecutorService)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ScheduledExecutorService.class},
            (self, method, arguments) -> {
              Runnable task = (Runnable) arguments[0];
              if (method.getName().equals("execute")) {
                task.run();
                return null;
              }
              FutureTask<Void> later = new FutureTask<>(task, null);
              deadlines.add(later);
              return Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {ScheduledFuture.class},
                  (future, called, with) -> later.cancel(false));
            });
  }

  private ServerCall.Listener<String> begin(RecordedCall call) {
    return strangers.interceptCall(
        call, new Metadata(), (same, headers) -> new ServerCall.Listener<>() {});
  }

  private void late() {
    deadlines.forEach(Runnable::run);
  }

  @Test
  void aRequestThatDoesNotArriveInTimeIsRefused() {
    RecordedCall call = new RecordedCall(JOIN);
    begin(call);
    assertThat(call.ended()).isNull();

    late();

    assertThat(call.ended().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    assertThat(call.ended().getDescription()).contains("did not arrive within 5 s");
  }

  @Test
  void callIsNotTimedOutOnceItsRequestHasArrived() {
    RecordedCall call = new RecordedCall(JOIN);
    begin(call).onMessage("let me in");

    late();

    assertThat(call.ended()).isNull();
  }

  @Test
  void aRequestIsRefusedAsSoonAsItIsTooLarge() throws Exception {
    ServerStreamTracer tracer = strangers.newServerStreamTracer(JOIN, new Metadata());
    RecordedCall call = new RecordedCall(JOIN);
    tracer.filterContext(Context.ROOT).call(() -> begin(call));

    tracer.inboundWireSize(1000);
    assertThat(call.ended()).isNull();
    tracer.inboundWireSize(64 << 10);

    assertThat(call.ended().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
  }

  @Test
  void unfinishedCallsBlockNewCallsOnlyTemporarily() {
    List<RecordedCall> many = new ArrayList<>();
    for (int i = 0; i < 256; i++) {
      RecordedCall call = new RecordedCall(JOIN);
      begin(call);
      many.add(call);
    }
    RecordedCall oneMore = new RecordedCall(JOIN);
    begin(oneMore);
    assertThat(oneMore.ended().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(many).allSatisfy(call -> assertThat(call.ended()).isNull());

    late();

    RecordedCall afterwards = new RecordedCall(JOIN);
    begin(afterwards);
    assertThat(afterwards.ended()).isNull();
  }

  @Test
  void callsOfMembersGetNoDeadline() {
    RecordedCall call = new RecordedCall(NodeProtocol.RENEW.getFullMethodName());
    begin(call);

    assertThat(deadlines).isEmpty();
  }
}
