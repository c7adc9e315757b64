/**
 * The sample applications, which are small programs that run as tasks. Each one demonstrates one
 * feature of a swarm. {@link io.swarm4j.examples.apps.SampleImages} lists them all.
 */
@NullMarked
package io.swarm4j.examples.apps;

import org.jspecify.annotations.NullMarked;
