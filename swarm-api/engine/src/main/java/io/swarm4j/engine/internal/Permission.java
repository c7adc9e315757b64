package io.swarm4j.engine.internal;

import io.swarm4j.engine.http.Request;
import java.util.Locale;

/** Who may use a route. A caller who has one of these also has those before it. */
public enum Permission {
  /** Every caller of a scope. */
  READ,
  /** Callers who may change what runs in their scope. */
  DEPLOY,
  /** Callers who may also enter the tasks of their scope, and give up its data. */
  ADMINISTER,
  /** The swarm's operators; closed to tenants. */
  OPERATOR;

  /** Refuses a caller who has less than this. */
  void require(Permission granted, Request request) {
    if (granted.compareTo(this) >= 0) {
      return;
    }
    String asked = request.method() + " " + request.path();
    // After "not supported", `docker inspect NAME` tries the next kind of object.
    throw new ApiException(
        403,
        this == OPERATOR
            ? asked + " is not supported for tenants; ask the operator of the swarm"
            : asked + " needs the role " + text() + ", and yours is " + granted.text());
  }

  private String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
