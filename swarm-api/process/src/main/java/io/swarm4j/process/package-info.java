/**
 * Runs tasks as operating system processes, for machines without Docker. Start with {@link
 * io.swarm4j.process.ProcessRuntime}.
 *
 * <p>An image is either a command that is registered in {@link io.swarm4j.process.ProcessImages},
 * or the built-in image {@code process}, which takes its command from the service. A task sees the
 * host's file system and runs as the user of this JVM. It has its own session, environment, working
 * directory and log. If control groups are writable, its limits of memory, CPU and process count
 * are enforced.
 *
 * <p>A task does not inherit this JVM's environment. In addition to the service's variables, it
 * gets these:
 *
 * <ul>
 *   <li>{@code PATH}, {@code HOSTNAME}, and {@code HOME}, which is the task's working directory
 *   <li>{@code SWARM_TASK_ADDRESS}: the address to listen on, which is the task's address on its
 *       first network, or 127.0.0.1
 *   <li>{@code SWARM_TASK_ADDRESSES}: all addresses of the task, separated by spaces
 *   <li>{@code PORT}: the port to listen on, if the service or the image declares one
 *   <li>{@code SWARM_TASK_ID}, {@code SWARM_TASK_NAME}, {@code SWARM_TASK_SLOT} and {@code
 *       SWARM_NODE_ADDRESS}
 *   <li>{@code SWARM_SECRETS_DIR} and {@code SWARM_CONFIGS_DIR}: the folders with a file for each
 *       secret and config, which are in memory if the machine allows that. A file with an absolute
 *       target, such as {@code /etc/app.conf}, is at that path below the folder.
 *   <li>{@code SWARM_VOLUMES_DIR}: the folder with a subfolder for each named volume, under the
 *       volume's name. Volumes remain in the runtime's data folder after their tasks have exited.
 *   <li>{@code SWARM_TASK_MARK}: a marker by which the runtime identifies the task's processes
 * </ul>
 *
 * <p>The text {@code /run/secrets/} in a task's command, arguments and variables is replaced with
 * the path of its secrets folder, so that specs that were written for containers work unchanged.
 *
 * <p>On a machine whose only loopback address is 127.0.0.1, all tasks share that address. {@code
 * PORT} is then a free port that is used instead of the port in the spec. Texts such as {@code
 * customer:3000} in the command, arguments and variables are replaced with the address at which
 * that service is reachable.
 */
@NullMarked
package io.swarm4j.process;

import org.jspecify.annotations.NullMarked;
