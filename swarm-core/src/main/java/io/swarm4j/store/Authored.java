package io.swarm4j.store;

import io.swarm4j.model.Id;
import io.swarm4j.model.Internal;
import java.util.List;

/**
 * What an actor has changed in a transaction, apart from what the engine made of it.
 *
 * @param actor who has asked for it, such as the name in a client's certificate
 * @param objects what the request wrote
 */
@Internal
public record Authored(String actor, List<Id> objects) {}
