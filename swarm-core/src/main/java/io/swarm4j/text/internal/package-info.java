/** Reads text files that people save with an editor or a shell. Not API. */
@NullMarked
package io.swarm4j.text.internal;

import org.jspecify.annotations.NullMarked;
