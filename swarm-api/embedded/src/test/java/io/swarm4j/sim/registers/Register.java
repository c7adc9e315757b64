package io.swarm4j.sim.registers;

import static io.swarm4j.sim.registers.Operation.ABSENT;

import io.swarm4j.sim.registers.Operation.Kind;
import io.swarm4j.sim.registers.Operation.Result;
import io.swarm4j.sim.registers.Operation.Status;
import io.swarm4j.sim.registers.Operation.Type;
import org.jspecify.annotations.Nullable;

/**
 * One possible state of a register in the linearizability check. A register is a swarm object that
 * the test reads and writes.
 *
 * <p>The methods define how a register behaves when calls run one at a time, by computing the state
 * after each call. Versions never decrease, and a change of the value increases the version.
 *
 * @param version the highest version that a client has seen
 * @param writtenSince whether the register has changed since a client saw that version, so that its
 *     actual version is higher
 */
record Register(int value, long version, boolean writtenSince) {
  static Register initial(Kind kind) {
    return new Register(kind == Kind.NODE ? 0 : ABSENT, 0, true);
  }

  /**
   * Applies a call to this model of the tested object, and returns the resulting state. Returns
   * null if the call could not have returned {@code result} in the current state.
   */
  @Nullable Register after(Operation call, Result result) {
    if (result.status() == Status.REFUSED) {
      return mayRefuse(call) ? this : null;
    }
    if (!mayAccept(call)) {
      return null;
    }
    int next = next(call);
    // If the object under test is an application-defined record, every write gives it a new
    // version, even if the value is unchanged. Only clients write such records.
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
      // Removing a service succeeds only if it exists. Removing a stack or scope may succeed twice,
      // because the request can be repeated while the first removal is in progress.
      case REMOVE -> value != ABSENT || call.kind() != Kind.SERVICE;
    };
  }

  private boolean mayRefuse(Operation call) {
    return switch (call.type()) {
      case READ, PUT -> false;
      // Accepts a rejected creation if the object exists. For a scope, a rejection is always
      // acceptable, because the name of a removed scope stays in use for a while.
      case CREATE -> value != ABSENT || call.kind() == Kind.SCOPE;
      case SET, INCREMENT, REMOVE -> value == ABSENT;
      // The swarm may always reject a compare-and-set on an object other than a user's record. The
      // orchestrator also writes such objects, so their version can change at any time.
      case COMPARE_AND_SET ->
          call.kind() != Kind.RECORD || writtenSince || call.seen().version() != version;
    };
  }
}
