package io.swarm4j.engine.internal.budget;

import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.http.Response;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A request handler for an {@code HttpServer} that limits the connections and memory of its clients
 * according to a {@link ClientBudget}.
 */
public interface BudgetedService extends Function<Request, CompletionStage<Response>> {
  /** Returns the tracker with which the server must register each connection that it accepts. */
  ClientConnections connections();

  /**
   * Checks whether a request is known to come from an operator before its body has been read. This
   * method does not block.
   */
  boolean isOperator(Request head);

  /**
   * Handles a request, and counts the request's connection against the limits of the caller's
   * scope.
   */
  CompletionStage<Response> answer(Request request, ClientConnections.Connection connection);

  /**
   * Handles a request that did not arrive on one of the server's connections. The request is
   * counted as a connection of its own until its response is available.
   */
  @Override
  default CompletionStage<Response> apply(Request request) {
    ClientConnections.Connection connection = connections().accept("", () -> {});
    return answer(request, connection).whenComplete((_, _) -> connection.closed());
  }
}
