package io.swarm4j.agent.internal;

/** Marks the error with which the runtime ends the code of a Java task. It is not a failure. */
public interface Unwinding {}
