package io.swarm4j.raft.internal.ratis;

import java.util.function.Predicate;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a gRPC call that is meant for another node. A caller names the node that it wants as the
 * authority of its channel. Every server of a node uses this check, because a node can get the
 * address that another node had before.
 *
 * <p>Ratis does not check the addressee of a request, and a leader credits each acknowledgement to
 * the member that it meant to call. One process could otherwise count as two members.
 *
 * @param self the id of the local node
 * @param namesNode checks whether an authority is a node id. A call with any other authority is
 *     meant for whichever node listens at the address
 */
public record AddresseeCheck(String self, Predicate<String> namesNode)
    implements ServerInterceptor {

  /** Returns the status with which to reject the call, or null if the call is for this node. */
  public @Nullable Status rejection(ServerCall<?, ?> call) {
    String addressee = call.getAuthority();
    return addressee == null || addressee.equals(self) || !namesNode.test(addressee)
        ? null
        : Status.UNAVAILABLE.withDescription(
            "the call is meant for node " + addressee + ", but node " + self + " has its address");
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    Status rejection = rejection(call);
    if (rejection == null) {
      return next.startCall(call, headers);
    }
    call.close(rejection, new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
