package io.swarm4j;

/**
 * The result of a command that ran in a task.
 *
 * @param exitCode the exit code of the command
 * @param output the standard output of the command, decoded as UTF-8
 * @param errors the standard error of the command, decoded as UTF-8
 */
public record ExecResult(int exitCode, String output, String errors) {}
