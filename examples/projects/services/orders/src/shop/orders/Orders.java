package shop.orders;

import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import shop.prices.Prices;

/**
 * The orders service. For each order it gets the price over gRPC and the order number from
 * ZooKeeper, and stores the order in H2.
 */
@SpringBootApplication
@RestController
public class Orders {
  private final JdbcClient database;
  private final OrderNumbers numbers;
  private final ManagedChannel prices;
  private final String release;

  record Order(long number, String item, int cents) {}

  Orders(
      JdbcClient database,
      OrderNumbers numbers,
      @Value("${shop.prices}") String prices,
      @Value("${shop.release}") String release) {
    this.database = database;
    this.numbers = numbers;
    this.prices = Grpc.newChannelBuilder(prices, InsecureChannelCredentials.create()).build();
    this.release = release;
  }

  public static void main(String[] args) {
    SpringApplication.run(Orders.class, args);
  }

  @PostMapping("/orders")
  Order order(@RequestParam String item) throws Exception {
    int cents = quote(item);
    Order order = new Order(numbers.next(), item, cents);
    database.sql("insert into orders values (:number, :item, :cents)").paramSource(order).update();
    return order;
  }

  /**
   * Returns the price of an item in cents, with up to three attempts. A node that loses power does
   * not close its connections, so each attempt has a deadline and a failed connection is discarded.
   */
  private int quote(String item) {
    for (int attempt = 1; ; attempt++) {
      CallOptions patient =
          CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS).withWaitForReady();
      try {
        return Integer.parseInt(ClientCalls.blockingUnaryCall(prices, Prices.QUOTE, patient, item));
      } catch (StatusRuntimeException unanswered) {
        if (attempt == 3) {
          throw unanswered;
        }
        prices.enterIdle(); // The next call opens a new connection.
      }
    }
  }

  @GetMapping("/orders")
  List<Order> all() {
    return database.sql("select * from orders order by number").query(Order.class).list();
  }

  @GetMapping("/release")
  String release() {
    return release;
  }
}
