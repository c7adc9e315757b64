package io.swarm4j.node.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReauthorizingCallTest {
  private final AtomicReference<@Nullable Status> verdict = new AtomicReference<>();
  private final List<String> heard = new ArrayList<>();
  private final RecordedCall wire = new RecordedCall("any/Method");
  private final ReauthorizingCall<String, String> call =
      new ReauthorizingCall<>(wire, verdict::get);
  private final ServerCall.Listener<String> listener =
      call.begin(same ->
          new ServerCall.Listener<>() {
            @Override
            public void onMessage(String message) {
              heard.add(message);
            }
          });

  @Test
  void permittedCallPassesMessagesInBothDirections() {
    listener.onMessage("one");
    call.sendMessage("answer");

    assertThat(heard).containsExactly("one");
    assertThat(wire.sent()).containsExactly("answer");
    assertThat(wire.ended()).isNull();
  }

  @Test
  void messagesFromACallerAreDroppedOnceItsPermissionIsRevoked() {
    verdict.set(Status.PERMISSION_DENIED);

    listener.onMessage("one");
    listener.onMessage("two");

    assertThat(heard).isEmpty();
    assertThat(wire.ended()).isEqualTo(Status.PERMISSION_DENIED);
  }

  @Test
  void nothingIsSentToACallerOnceItsPermissionIsRevoked() {
    verdict.set(Status.PERMISSION_DENIED);

    call.sendMessage("secret");
    call.close(Status.OK, new Metadata());

    assertThat(wire.sent()).isEmpty();
    assertThat(wire.ended()).isEqualTo(Status.PERMISSION_DENIED);
  }
}
