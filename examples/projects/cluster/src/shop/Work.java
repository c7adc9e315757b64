package shop;

import io.swarm4j.Call;
import io.swarm4j.Lease;
import io.swarm4j.Shard;
import io.swarm4j.spring.Cron;
import io.swarm4j.spring.Job;
import io.swarm4j.spring.Sharded;
import io.swarm4j.spring.Singleton;
import java.io.IOException;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/**
 * The background work that the members of the cluster divide among themselves: a singleton, six
 * shards, a nightly report and a job on request.
 */
@Component
class Work {
  private static final Logger LOG = LoggerFactory.getLogger(Work.class);

  private final Ledger ledger;
  private final long pauseMillis;
  private final boolean printerOffline;

  Work(
      Ledger ledger,
      @Value("${shop.billing-pause-millis:1000}") long pauseMillis,
      @Value("${shop.printer-offline:false}") boolean printerOffline) {
    this.printerOffline = printerOffline;
    this.ledger = ledger;
    this.pauseMillis = pauseMillis;
  }

  @Singleton(name = "billing")
  void billing(Lease lease) throws IOException, InterruptedException {
    LOG.info("billing with token {}", lease.token());
    while (lease.isHeld()) {
      ledger.book(lease.token(), "an invoice");
      Thread.sleep(pauseMillis);
    }
  }

  @Sharded(6)
  void orders(Shard shard) throws InterruptedException {
    LOG.info("orders of shard {} of {} with token {}", shard.index(), shard.count(), shard.token());
    try {
      shard.awaitEnd();
    } finally {
      LOG.info("shard {} is given up", shard.index());
    }
  }

  @Cron(value = "${shop.report:0 30 2 * * *}", zone = "UTC", name = "report")
  void report(Call call) {
    LOG.info("report of {} with key {}", call.due().orElseGet(Instant::now), call.uniqueKey());
    if (printerOffline) {
      throw new IllegalStateException("the printer is offline");
    }
  }

  @Job
  String quote(String item) {
    return item + " costs " + item.length() + ", says process " + ProcessHandle.current().pid();
  }
}
