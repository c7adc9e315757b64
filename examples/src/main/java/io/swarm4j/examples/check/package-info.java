/**
 * The self-test that {@code examples/run quickstart --check} runs. Start reading at {@link
 * io.swarm4j.examples.check.CompanyCheck}.
 */
@NullMarked
package io.swarm4j.examples.check;

import org.jspecify.annotations.NullMarked;
