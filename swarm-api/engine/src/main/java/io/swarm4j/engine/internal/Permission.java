package io.swarm4j.engine.internal;

import io.swarm4j.engine.internal.http.Request;
import java.util.Locale;

/** The permission that a route requires. Each permission includes the ones declared before it. */
public enum Permission {
  /** Allows listing and inspecting objects. Every caller of a scope has this permission. */
  READ,
  /** Allows creating, changing and removing the workloads of the caller's scope. */
  DEPLOY,
  /**
   * Allows exec, attach and access to the files in the tasks of the caller's scope, and to archive,
   * restore and remove its volumes.
   */
  ADMINISTER,
  /** Allows managing the whole swarm. Tenants never have this permission. */
  OPERATOR;

  /** Rejects the request with status 403 unless the granted permission includes this permission. */
  void require(Permission granted, Request request) {
    if (granted.compareTo(this) >= 0) {
      return;
    }
    String asked = request.method() + " " + request.path();
    // The words "not supported" make `docker inspect NAME` try the next kind of object instead of
    // failing.
    throw new ApiException(
        403,
        this == OPERATOR
            ? asked + " is not supported for tenants; ask the operator of the swarm"
            : asked + " needs the role " + text() + ", but your role is " + granted.text());
  }

  private String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
