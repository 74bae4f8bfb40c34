package durable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Runs loads against a system that has started, and measures them. */
final class Loader {

  /** Limit for unanswered messages at a fixed rate, which protects this process. */
  private static final int MAX_IN_FLIGHT = 65_536;

  /** Messages after which the client flushes, even if more are due. */
  private static final int MAX_BURST = 1_024;

  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);
  private static final long BACK_OFF_NANOS = 500_000;

  private final Target target;
  private final Map<Integer, Messages> loads = new ConcurrentHashMap<>();
  private final AtomicLong disorder = new AtomicLong();
  private volatile long lastOrder = -1;

  Loader(Target target) {
    this.target = target;
  }

  /** Waits until all programs together use less than a quarter of a processor for a second. */
  static void awaitQuiet(double maxSeconds) throws Exception {
    long end = System.nanoTime() + (long) (maxSeconds * 1e9);
    double busy = 1_000;
    while (busy > 250 && System.nanoTime() - end < 0) {
      double before = Server.machineMillis();
      Thread.sleep(1_000);
      busy = Server.machineMillis() - before;
    }
  }

  /** Only the consumer calls this. */
  void got(ByteBuffer body, long order) {
    if (order <= lastOrder) {
      disorder.incrementAndGet();
    }
    lastOrder = order;
    loads.get(Messages.loadNumberOf(body)).onArrival(body);
  }

  /** Counters of the machine, of the running servers together, and of this process. */
  private record Counters(double cpu, double jit, long written, double own, double machine) {}

  private List<Server> running() {
    return target.servers().stream().filter(Server::isAlive).toList();
  }

  private Counters counters(List<Server> servers) throws IOException {
    double cpu = 0;
    double jit = 0;
    long written = 0;
    for (Server server : servers) {
      cpu += server.cpuMillis();
      jit += server.compilerMillis();
      written += server.writtenBytes();
    }
    double own = Server.cpuMillis(ProcessHandle.current().pid());
    return new Counters(cpu, jit, written, own, Server.machineMillis());
  }

  /** Runs a load, waits for its last messages, and returns its figures. */
  Row measure(Load load, double seconds) throws Exception {
    return measure(load, seconds, () -> {});
  }

  /** Something to do between the end of a load and the wait for its last messages. */
  interface Step {
    void run() throws Exception;
  }

  Row measure(Load load, double seconds, Step afterwards) throws Exception {
    target.prepare(load);
    lastOrder = -1;
    List<Server> servers = running();
    target.refusals();
    long disorderBefore = disorder.get();

    Counters start = counters(servers);
    long began = System.nanoTime();
    Messages messages = send(load, seconds);
    long acks = messages.acks();
    long arrivals = messages.arrivals();
    double length = (System.nanoTime() - began) / 1e9;
    Counters end = counters(servers);
    afterwards.run();
    drain(messages);
    target.settle();

    double cpu = end.cpu() - start.cpu();
    double own = end.own() - start.own();
    Row row = new Row();
    row.text("load", load.toString());
    row.number("seconds", length);
    row.number("acks_per_s", acks / length);
    row.number("handled_per_s", arrivals / length);
    row.number("ack_p50", messages.ackMillis(0.5));
    row.number("ack_p99", messages.ackMillis(0.99));
    row.number("come_p50", messages.arrivalMillis(0.5));
    row.number("come_p99", messages.arrivalMillis(0.99));
    row.number("cpu_us", cpu * 1000 / acks);
    row.number("client_us", own * 1000 / acks);
    row.number("jit_percent", 100 * Math.max(0, end.jit() - start.jit()) / cpu);
    row.number(
        "written", (end.written() - start.written()) / ((double) acks * load.messageBytes()));
    List<Double> peaks = new ArrayList<>();
    for (Server server : servers) {
      peaks.add(server.peakResidentMb());
    }
    row.numbers("peak_mb", peaks);
    row.number("others_busy", (end.machine() - start.machine() - cpu - own) / length / 1000);
    row.number("refused", target.refusals());
    row.number("failed", messages.failures() + messages.unanswered());
    row.number("lost", messages.missing());
    row.number("repeated", messages.repeats());
    row.number("disorder", disorder.get() - disorderBefore);
    return row;
  }

  /** Waits until every message is answered and has reached the consumer, for a bounded time. */
  static void drain(Messages messages) throws InterruptedException {
    long end = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
    while ((messages.unanswered() > 0 || messages.missing() > 0) && System.nanoTime() - end < 0) {
      Thread.sleep(20);
    }
  }

  /** Registers the messages of a further load with the consumer. */
  Messages newMessages() {
    Messages messages = new Messages(loads.size());
    loads.put(loads.size(), messages);
    return messages;
  }

  /** Runs a load, and returns without waiting for its last messages. */
  Messages send(Load load, double seconds) throws InterruptedException {
    Messages messages = newMessages();
    long end = System.nanoTime() + (long) (seconds * 1e9);
    if (load.pace() == Load.Pace.IN_FLIGHT) {
      keepInFlight(load, messages, end);
    } else {
      keepRate(load, messages, end);
    }
    return messages;
  }

  private void keepInFlight(Load load, Messages messages, long end) throws InterruptedException {
    Semaphore free = new Semaphore(load.amount());
    while (free.tryAcquire(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
      long now = System.nanoTime();
      if (now - end >= 0) {
        return;
      }
      for (int count = 1 + free.drainPermits(); count > 0; count--) {
        publish(load, messages, now, free);
      }
      target.flush();
    }
  }

  private void keepRate(Load load, Messages messages, long end) {
    boolean mayDrop = load.pace() == Load.Pace.OFFER;
    Semaphore free = new Semaphore(MAX_IN_FLIGHT);
    double interval = 1e9 / load.amount();
    long begin = System.nanoTime();
    long next = 0;
    for (long now = begin; now - end < 0; now = System.nanoTime()) {
      long dueCount = (long) ((now - begin) / interval) + 1;
      if (mayDrop) {
        next = Math.max(next, dueCount - MAX_BURST);
      }
      long last = Math.min(dueCount, next + MAX_BURST);
      while (next < last && (!mayDrop || target.isReady()) && free.tryAcquire()) {
        publish(load, messages, begin + (long) (next++ * interval), free);
      }
      target.flush();
      long due = begin + (long) (next * interval);
      LockSupport.parkNanos(next < last ? BACK_OFF_NANOS : due - System.nanoTime());
    }
  }

  private void publish(Load load, Messages messages, long due, Semaphore free) {
    int index = messages.sent();
    target.publish(
        load,
        messages.make(due, load.messageBytes()),
        failure -> {
          messages.onAck(index, due, failure);
          free.release();
        });
  }
}
