package io.swarm4j.store.internal;

import io.swarm4j.model.Id;
import java.util.List;

/**
 * Attributes objects that were written in a transaction to the user or client that requested the
 * write. Follow-up writes of the orchestrator are not included.
 *
 * @param actor the name of the requester, such as the name in a client's certificate
 * @param objects the ids of the objects that the request wrote
 * @since 0.2.0
 */
public record Authored(String actor, List<Id> objects) {}
