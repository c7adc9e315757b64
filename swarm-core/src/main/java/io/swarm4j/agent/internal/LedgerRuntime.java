package io.swarm4j.agent.internal;

import io.swarm4j.agent.Runtime;
import org.jspecify.annotations.Nullable;

/** A node's runtime together with the ledger of its volumes, which the agent and the API share. */
public final class LedgerRuntime extends ForwardingRuntime {
  private final VolumeLedger ledger;

  public LedgerRuntime(Runtime runtime, VolumeLedger ledger) {
    super(runtime);
    this.ledger = ledger;
  }

  /** Returns the ledger of a runtime, or an empty ledger in memory if the runtime has none. */
  public static VolumeLedger ledgerOf(@Nullable Runtime runtime) {
    return runtime instanceof LedgerRuntime with ? with.ledger : new VolumeLedger();
  }
}
