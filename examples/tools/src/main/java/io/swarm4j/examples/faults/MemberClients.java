package io.swarm4j.examples.faults;

import io.swarm4j.Call;
import io.swarm4j.JobRequest;
import io.swarm4j.Records;
import io.swarm4j.Swarm;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.SwarmException;
import io.swarm4j.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Generates client load inside a {@link MemberProgram}. The clients call a job, enqueue requests,
 * write records that are owned by another record, watch a record, and interrupt slow writes. They
 * print what they observe, and {@link CallLedger} checks that output.
 */
final class MemberClients {
  static final String JOB = "pay";
  static final String QUEUED_JOB = "mail";
  static final String NOTES = "note";

  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);

  /**
   * Padding for record values. It makes the Raft log grow quickly, so that a member that was
   * offline has to catch up from a snapshot.
   */
  private static final String BALLAST = "x".repeat(32_000);

  private final Swarm swarm;
  private final String name;
  private final Records<String> cursors;
  private final Records<String> orders;
  private final Records<String> lines;
  private final Records<String> charges;

  private MemberClients(Swarm swarm, String name) {
    this.swarm = swarm;
    this.name = name;
    this.cursors = swarm.records("cursor", Records.Codec.TEXT);
    this.orders = swarm.records("order", Records.Codec.TEXT);
    this.lines = swarm.records("line", Records.Codec.TEXT);
    this.charges = swarm.records("charge", Records.Codec.TEXT);
  }

  /** Starts the clients. They run until the process ends. */
  static void start(Swarm swarm, String member) {
    MemberClients clients = new MemberClients(swarm, member);
    clients.watch();
    repeat("calls", clients::call);
    repeat("requests", clients::enqueue);
    repeat("orders", clients::order);
    repeat("cursor", clients::moveCursor);
    repeat("notes", clients::note);
  }

  /**
   * Implements the job that the clients call. It prints the request's id and the run's idempotency
   * key, and returns the id as the result.
   */
  static String pay(Call call) {
    System.out.println("paid " + call.parameter("id") + " " + call.key());
    return call.parameter("id");
  }

  /**
   * Implements the enqueued job. Every fourth attempt fails, so some requests use up their
   * attempts.
   */
  static String mail(Call call) throws InterruptedException {
    String id = call.parameter("id");
    System.out.println("paid " + id + " " + call.key());
    for (int step = 0; step < 2; step++) {
      // The time is taken first, so it lies within the lease even if the process is paused here.
      Instant now = Instant.now();
      if (!call.isHeld()) {
        return "";
      }
      System.out.println("holds " + id + " " + call.token() + " " + now);
      Thread.sleep(100);
    }
    if (ThreadLocalRandom.current().nextInt(4) == 0) {
      throw new IllegalStateException("an attempt fails on purpose");
    }
    System.out.println("mailed " + id);
    return "";
  }

  /** Returns the requests that are listed as failed, separated by spaces. */
  static String failedRequests(Swarm swarm) {
    List<String> ids = new ArrayList<>();
    List<JobRequest> page = List.of();
    do {
      String after = page.isEmpty() ? null : page.get(page.size() - 1).cursor();
      page = swarm.jobs().requests(QUEUED_JOB, JobRequest.State.FAILED, after, 1_000);
      page.forEach(request -> ids.add(request.parameters().get("id")));
    } while (!page.isEmpty());
    return String.join(" ", ids);
  }

  private void enqueue() {
    String id = "queued-" + newId();
    int kind = ThreadLocalRandom.current().nextInt(3);
    Instant due = kind == 0 ? null : Instant.now().plusSeconds(5);
    swarm.jobs().enqueue(QUEUED_JOB, Map.of("id", id), due, due == null ? null : id);
    System.out.println(
        "enqueued " + id + " " + (due == null ? Instant.EPOCH : due) + " " + Instant.now());
    if (kind == 2) {
      System.out.println("cancelling " + id);
      boolean cancelled = swarm.jobs().cancelRequest(QUEUED_JOB, id);
      System.out.println("cancelled " + id + " " + cancelled + " " + Instant.now());
    }
  }

  private interface Step {
    void run() throws InterruptedException;
  }

  private static void repeat(String name, Step step) {
    Thread thread =
        new Thread(
            () -> {
              try {
                while (true) {
                  attempt(step);
                  Thread.sleep(PAUSE.toMillis());
                }
              } catch (InterruptedException stop) {
                Thread.currentThread().interrupt();
              }
            },
            name);
    thread.setDaemon(true);
    thread.start();
  }

  private static void attempt(Step step) throws InterruptedException {
    try {
      step.run();
    } catch (SwarmException expected) {
      System.out.println("failed " + expected.getClass().getSimpleName());
    }
  }

  /** Returns a unique value that contains the current time. */
  private String newId() {
    return name + "@" + Instant.now();
  }

  private void watch() {
    System.out.println("watching " + Instant.now());
    cursors.watch((record, value) -> {
      value.ifPresent(id -> System.out.println("seen " + id));
      if (ThreadLocalRandom.current().nextInt(100) == 0) {
        throw new LinkageError("a listener fails on purpose; its watch has to continue");
      }
    });
    swarm.watchEvents((event, after) -> checkLine(after));
  }

  /**
   * Prints a violation if the latest commit wrote this member's {@code charge} record but its
   * {@code line} record does not exist. One transaction writes both records, so they must appear
   * together.
   */
  private void checkLine(View after) {
    StoredRecord charge = after.record(RecordId.of("", charges.kind(), name));
    if (charge != null
        && charge.meta().version() == after.revision()
        && after.record(RecordId.of("", lines.kind(), name)) == null) {
      System.out.println("half " + after.revision());
    }
  }

  private void call() {
    String id = newId();
    if (ThreadLocalRandom.current().nextBoolean()) {
      System.out.println(
          "answered " + id + " " + swarm.jobs().call(JOB, Map.of("id", id), CALL_TIMEOUT));
    } else {
      swarm.jobs().run(JOB, Map.of("id", id));
    }
  }

  private void note() {
    Instant began = Instant.now();
    String note = name + "-" + began.toEpochMilli();
    swarm.records(NOTES, Records.Codec.TEXT).put(note, "kept");
    System.out.println("noted " + note + " " + began + " " + Instant.now());
  }

  private void order() {
    String id = newId();
    switch (ThreadLocalRandom.current().nextInt(3)) {
      case 0 -> orders.put("order", id + BALLAST);
      case 1 -> orders.remove("order");
      default ->
          swarm.transact(
              id,
              tx -> {
                tx.put(lines, name, id).ownedBy(orders, "order");
                tx.put(charges, name, id);
              });
    }
  }

  /**
   * Writes a new value to the {@code cursor} record, which all members share. The write is
   * interrupted if it has not returned within {@link #PAUSE}.
   */
  private void moveCursor() throws InterruptedException {
    String id = newId();
    Thread writer =
        new Thread(
            () -> {
              try {
                cursors.put("cursor", id);
                System.out.println("confirmed " + id + " " + Instant.now());
              } catch (SwarmException failed) {
                if (Thread.currentThread().isInterrupted()) {
                  System.out.println("interrupted " + id + " " + Instant.now());
                }
              }
            },
            "cursor writer");
    writer.start();
    writer.join(PAUSE.toMillis());
    writer.interrupt();
    writer.join();
  }
}
