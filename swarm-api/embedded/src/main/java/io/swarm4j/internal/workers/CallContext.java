package io.swarm4j.internal.workers;

/** Supplies what the application's framework knows about the calls of jobs in this process. */
public interface CallContext {
  CallContext NONE = new CallContext() {};

  /** Returns the encoded tracing headers of the calling thread, or an empty string. */
  default String trace(String job) {
    return "";
  }

  /** Returns why this process has not declared a job that its code has, or an empty string. */
  default String whyUndeclared(String job) {
    return "";
  }
}
