package io.swarm4j.store.internal;

/** Marks the failure to lock a directory that another swarm or node of this process has locked. */
public interface InUseInThisProcess {}
