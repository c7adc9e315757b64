package io.swarm4j.agent;

import io.swarm4j.model.ScopeId;
import org.jspecify.annotations.Nullable;

/**
 * A pair of a scope and an image reference, which records that tasks of the scope have run an image
 * that their node pulled. A runtime reports these pairs in {@link Runtime#imageUses} to find out
 * which images the swarm no longer needs.
 *
 * @param scope the scope of the tasks, or null for the default scope
 * @param image the image reference, exactly as it appears in the service spec
 * @since 0.5.0
 */
public record ImageUse(@Nullable ScopeId scope, String image) {}
