package io.swarm4j.engine.internal;

/** Who may use a route. Each constant includes the callers of those after it. */
public enum Permission {
  /** Every caller of a scope. */
  READ,
  /** Callers who may change what runs in their scope. */
  DEPLOY,
  /** Callers who may also enter the tasks of their scope, and give up its data. */
  ADMINISTER,
  /** The swarm's operators; closed to tenants. */
  OPERATOR
}
