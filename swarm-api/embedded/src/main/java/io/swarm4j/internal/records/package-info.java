/**
 * Implements users' stored records, transactions and controllers. Start reading at {@link
 * TransactCall}.
 *
 * <p><strong>Not API.</strong> This package may change without notice.
 */
@NullMarked
package io.swarm4j.internal.records;

import org.jspecify.annotations.NullMarked;
