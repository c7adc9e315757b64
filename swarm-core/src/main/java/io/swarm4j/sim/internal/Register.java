package io.swarm4j.sim.internal;

import static io.swarm4j.sim.internal.Operation.ABSENT;

import io.swarm4j.sim.internal.Operation.Kind;
import io.swarm4j.sim.internal.Operation.Result;
import io.swarm4j.sim.internal.Operation.Status;
import io.swarm4j.sim.internal.Operation.Type;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of a register, as one state of it. Versions never fall, and another
 * value has a higher one.
 *
 * @param version the highest that a client was told
 * @param writtenSince whether it has changed since then, so that its version is higher
 */
record Register(int value, long version, boolean writtenSince) {
  static Register initial(Kind kind) {
    return new Register(kind == Kind.NODE ? 0 : ABSENT, 0, true);
  }

  /** The state after a call; null if the call cannot have this result in this state. */
  @Nullable Register after(Operation call, Result result) {
    if (result.status() == Status.REFUSED) {
      return mayRefuse(call) ? this : null;
    }
    if (!mayAccept(call)) {
      return null;
    }
    int next = next(call);
    // Only clients write a record, and each of their writes gives it a version.
    boolean ofRecord = call.kind() == Kind.RECORD;
    boolean written = writtenSince || next != value || (ofRecord && call.type() != Type.READ);
    if (result.status() == Status.VALUE && result.value() != next) {
      return null;
    } else if (result.version() == 0) {
      return new Register(next, version, written);
    }
    boolean fits =
        written
            ? result.version() > version
            : result.version() == version || (!ofRecord && result.version() > version);
    return fits ? new Register(next, result.version(), false) : null;
  }

  private int next(Operation call) {
    boolean ofTwo = call.kind() == Kind.STACK || call.kind() == Kind.TRANSACTION;
    return switch (call.type()) {
      case READ -> value;
      case PUT, CREATE, COMPARE_AND_SET -> call.value();
      case SET -> ofTwo ? (value & ~1) | (call.value() & 1) : call.value();
      case INCREMENT -> (value + 1) % Operation.VALUES;
      case REMOVE -> ABSENT;
    };
  }

  private boolean mayAccept(Operation call) {
    return switch (call.type()) {
      case READ, PUT -> true;
      case CREATE -> value == ABSENT;
      case SET, INCREMENT -> value != ABSENT;
      case COMPARE_AND_SET ->
          value == call.seen().value() && call.seen().version() >= version + (writtenSince ? 1 : 0);
      // The removal of a stack or scope can be repeated while it is under way.
      case REMOVE -> value != ABSENT || call.kind() != Kind.SERVICE;
    };
  }

  private boolean mayRefuse(Operation call) {
    return switch (call.type()) {
      case READ, PUT -> false;
      // The name of a removed scope stays taken for a while.
      case CREATE -> value != ABSENT || call.kind() == Kind.SCOPE;
      case SET, INCREMENT, REMOVE -> value == ABSENT;
      // The engine writes other objects, too.
      case COMPARE_AND_SET ->
          call.kind() != Kind.RECORD || writtenSince || call.seen().version() != version;
    };
  }
}
