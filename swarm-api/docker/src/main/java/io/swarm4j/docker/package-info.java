/**
 * Runs tasks as containers on a Docker Engine or Podman.
 *
 * <p>Start with {@link io.swarm4j.docker.DockerRuntime}, which drives one engine for one node. It
 * labels its containers so that it can find them after a restart, and never stops or removes other
 * containers. {@link io.swarm4j.docker.KernelDocker} combines that runtime with overlay networks in
 * the Linux kernel.
 */
@NullMarked
package io.swarm4j.docker;

import org.jspecify.annotations.NullMarked;
