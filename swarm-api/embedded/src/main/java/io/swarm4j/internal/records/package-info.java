/** Records, transactions and controllers. */
@NullMarked
package io.swarm4j.internal.records;

import org.jspecify.annotations.NullMarked;
