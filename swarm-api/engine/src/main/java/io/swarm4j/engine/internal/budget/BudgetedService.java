package io.swarm4j.engine.internal.budget;

import io.swarm4j.engine.http.Request;
import io.swarm4j.engine.http.Response;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A service of an {@code HttpServer} whose clients are subject to a {@link ClientBudget}. */
public interface BudgetedService extends Function<Request, CompletionStage<Response>> {
  /** Returns the accounts in which the server counts its connections. */
  ClientConnections connections();

  /**
   * Checks whether the head of a request proves that it comes from the operator. Does not block.
   */
  boolean isOperator(Request head);

  /** Answers a request, and assigns its connection to the caller's scope. */
  CompletionStage<Response> answer(Request request, ClientConnections.Connection connection);

  /** Answers a request that came on no connection of the server. */
  @Override
  default CompletionStage<Response> apply(Request request) {
    ClientConnections.Connection connection = connections().accept("", () -> {});
    return answer(request, connection).whenComplete((response, failure) -> connection.closed());
  }
}
