/** Reads private keys in the forms that tools write. Not API. */
@NullMarked
package io.swarm4j.security.internal;

import org.jspecify.annotations.NullMarked;
