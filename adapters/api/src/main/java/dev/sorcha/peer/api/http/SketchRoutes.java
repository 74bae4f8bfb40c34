package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.MinRate;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.SharedBudget;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.base.exchange.FileHead;
import dev.sorcha.peer.base.exchange.SketchFile;
import dev.sorcha.peer.base.exchange.WrongFileException;
import dev.sorcha.peer.core.boundary.Symbol;
import dev.sorcha.peer.core.reconcile.sketch.ShortIds;
import dev.sorcha.peer.core.reconcile.sketch.SymbolRow;
import io.javalin.http.Context;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Routes for nodes without a connection: one writes what it has as coded symbols, and the other the
 * transactions that are missing there. The sets have every ID that a node knows, also of pruned
 * transactions.
 */
final class SketchRoutes {

  /** Rows read at a time. */
  private static final int ROWS = 4_096;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final NodeMonitor monitor;
  private final Admin admin;
  private final DeliveryReader reader;
  private final ExportRoute exports;
  private final BodyMemory memory;

  /** Each computation takes one processor. */
  private final Semaphore slot = new Semaphore(1);

  /**
   * Bytes that all bundles together may keep while they are sent: those of the largest sketch. Slow
   * readers leave the rest of the memory to others.
   */
  private final Semaphore sending = new Semaphore(SketchFile.MAX * Long.BYTES);

  SketchRoutes(Services services, ExportRoute exports, BodyMemory memory) {
    this.monitor = services.monitor();
    this.admin = services.admin();
    this.reader = services.reader();
    this.exports = exports;
    this.memory = memory;
  }

  /** Whether a sketch is being computed. */
  boolean isBusy() {
    return slot.availablePermits() == 0;
  }

  void sketch(Context ctx) throws IOException {
    int count = Parameter.number(ctx, "symbols", SketchFile.USUAL, 1, SketchFile.MAX);
    if (HttpListener.stream(ctx, HttpListener.BYTES_TYPE)) {
      return;
    }
    long key0 = RANDOM.nextLong();
    long key1 = RANDOM.nextLong();
    enter();
    try (SharedBudget.Lease lease = memory.lease(ApiAuthorizer.callerOf(ctx).name())) {
      memory.reserve(lease, (long) count * Symbol.BYTES);
      SymbolRow symbols = new SymbolRow(count);
      long known = addAll(symbols, new ShortIds(key0, key1));
      FileHead head =
          new FileHead(
              FileHead.Kind.SKETCH,
              RANDOM.nextLong(),
              monitor.facts().id(),
              admin.network().view().name(),
              key0,
              key1,
              known,
              count);
      SketchFile file = new SketchFile(head, symbols);
      // The caller then notices a transfer that the node ends.
      ctx.res().setContentLengthLong(file.sizeBytes());
      file.write(new MinRate(System::nanoTime).of(ctx.res().getOutputStream()));
    } finally {
      slot.release();
    }
  }

  /** Writes the transactions that the node of the sketch does not know. */
  void bundle(Context ctx) throws IOException {
    HttpListener.requirePlain(ctx);
    try (SharedBudget.Lease lease = memory.lease(ApiAuthorizer.callerOf(ctx).name())) {
      Missing missing;
      enter();
      try {
        missing = missing(ctx, lease);
      } finally {
        slot.release();
      }
      FileHead head = missing.head();
      int kept = head.start() == 0 ? 0 : head.symbols() * Long.BYTES;
      lease.shrinkTo(kept);
      if (!sending.tryAcquire(kept)) {
        throw new ApiException(ErrorCode.BUSY, "other bundles are being sent");
      }
      try {
        exports.write(ctx, missing.range(), head.key0(), head.key1(), missing.test());
      } finally {
        sending.release(kept);
      }
    }
  }

  /**
   * The transactions that a sketch lacks. The test keeps 8 bytes of each symbol of a sketch with
   * IDs.
   */
  private record Missing(FileHead head, ExportRoute.Range range, Predicate<Delivered> test) {}

  private Missing missing(Context ctx, SharedBudget.Lease lease) throws IOException {
    SketchFile sketch = read(ctx, lease);
    FileNetworks.requireOurs(admin, sketch.head());
    return new Missing(sketch.head(), ExportRoute.Range.of(ctx, reader), missing(sketch));
  }

  private SketchFile read(Context ctx, SharedBudget.Lease lease) throws IOException {
    try {
      return SketchFile.read(
          new MinRate(System::nanoTime).of(ctx.req().getInputStream()),
          symbols -> memory.reserve(lease, (long) symbols * SymbolRow.DECODING_BYTES));
    } catch (WrongFileException wrong) {
      throw new ApiException(ErrorCode.BAD_REQUEST, "the body " + wrong.getMessage());
    }
  }

  private void enter() {
    if (!slot.tryAcquire()) {
      throw new ApiException(ErrorCode.BUSY, "another sketch is being computed");
    }
  }

  /** Adds every known ID and returns their number. */
  private long addAll(SymbolRow symbols, ShortIds shortIds) {
    long known = 0;
    long last = reader.lastSequence();
    for (long cursor = 0; cursor < last; ) {
      List<Delivered> rows = reader.list(cursor, last, ROWS);
      rows.forEach(row -> symbols.add(shortIds.of(row.id())));
      known += rows.size();
      cursor = rows.isEmpty() ? last : rows.getLast().sequence();
    }
    return known;
  }

  private Predicate<Delivered> missing(SketchFile sketch) {
    if (sketch.head().start() == 0) {
      return row -> true;
    }
    ShortIds shortIds = new ShortIds(sketch.head().key0(), sketch.head().key1());
    SymbolRow symbols = sketch.symbols();
    addAll(symbols, shortIds);
    OptionalLong differences = symbols.estimate();
    LongPredicate differs = symbols.decode().orElseThrow(() -> tooSmall(symbols, differences));
    return row -> differs.test(shortIds.of(row.id()));
  }

  private static ApiException tooSmall(SymbolRow symbols, OptionalLong differences) {
    long needed = SketchFile.symbolsFor(differences.orElse(8L * symbols.length()));
    String what =
        "the sketch has too few symbols, "
            + symbols.length()
            + ": the nodes differ in "
            + (differences.isPresent() ? "about " + differences.getAsLong() : "many more")
            + " transactions";
    return new ApiException(
        ErrorCode.SKETCH_TOO_SMALL,
        needed > SketchFile.MAX
            ? what + ". Import an export of everything instead: 'sorcha-peer export FILE'"
            : what
                + ". Write a larger one on the other node: 'sorcha-peer sketch --symbols "
                + needed
                + " FILE'");
  }
}
