package io.swarm4j.agent;

import io.swarm4j.model.ScopeId;
import org.jspecify.annotations.Nullable;

/**
 * States that tasks of a scope have run an image that their node has pulled. A runtime reports such
 * uses in {@link Runtime#imageUses}, to learn which images the swarm no longer needs.
 *
 * @param scope the scope of the tasks; null for the default scope
 * @param image the reference exactly as the service's spec has it
 * @since 0.5.0
 */
public record ImageUse(@Nullable ScopeId scope, String image) {}
