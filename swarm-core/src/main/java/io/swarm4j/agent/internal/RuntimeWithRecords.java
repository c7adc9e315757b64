package io.swarm4j.agent.internal;

import io.swarm4j.agent.Runtime;
import org.jspecify.annotations.Nullable;

/** A node's runtime together with the records of its volumes, which the agent and the API share. */
public final class RuntimeWithRecords extends ForwardingRuntime {
  private final RecordedVolumes records;

  public RuntimeWithRecords(Runtime runtime, RecordedVolumes records) {
    super(runtime);
    this.records = records;
  }

  /** Returns the records of a runtime, or new and empty records if the runtime has none. */
  public static RecordedVolumes recordsOf(@Nullable Runtime runtime) {
    return runtime instanceof RuntimeWithRecords with ? with.records : new RecordedVolumes();
  }
}
