package io.swarm4j.agent;

import java.time.Instant;

/**
 * A line of a task's output.
 *
 * @param at the time at which the line was written
 * @param stream the stream to which the line was written
 * @param bytes the content of the line, without its terminator
 */
public record LogLine(Instant at, LogSink.Stream stream, byte[] bytes) {}
