package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.model.ImportJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.SharedBudget;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.publishing.Publications;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.base.exchange.TransactionReader;
import dev.sorcha.peer.base.exchange.TransactionReader.Part;
import dev.sorcha.peer.base.exchange.WrongFileException;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import io.javalin.http.Context;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Routes that store the transactions of a file from another node. A file of any length may come in
 * one request, or in several that are files themselves. Only the last of those should have an end
 * record, at which a node without links stops waiting for missing messages.
 */
final class ImportRoutes {

  /** Most hashes in a question for missing transactions, and most transactions stored at a time. */
  static final int MAX = 1_024;

  /** Bytes stored at a time, unless a single transaction is larger. */
  private static final int MAX_BYTES = 4 << 20;

  /** Memory for a batch, and for reading the transaction after it. */
  private static final int BATCH_MEMORY = MAX_BYTES + 2 * Frame.MAX_WHOLE;

  private final Admin admin;
  private final Publications publications;
  private final DeliveryReader reader;
  private final BodyMemory memory;

  /**
   * Age at which a transaction is not offered to peers, unless the request says so. A node keeps
   * its own ones for as long.
   */
  private static final Duration OLD = Duration.ofDays(7);

  /** Two imports at a time would only compete for the disk. */
  private final Semaphore slot = new Semaphore(1);

  ImportRoutes(Services services, BodyMemory memory) {
    this.admin = services.admin();
    this.publications = services.publications();
    this.reader = services.reader();
    this.memory = memory;
  }

  /** Whether an import is running. */
  boolean isBusy() {
    return slot.availablePermits() == 0;
  }

  /**
   * Returns those of the given hashes whose bytes are not here, 32 bytes each as in the request.
   */
  void missing(Context ctx) throws IOException {
    HttpListener.requirePlain(ctx);
    byte[] asked = ctx.req().getInputStream().readNBytes(MAX * TxId.BYTES + 1);
    if (asked.length > MAX * TxId.BYTES || asked.length % TxId.BYTES != 0) {
      throw new ApiException(
          ErrorCode.BAD_REQUEST, "body (expected: up to " + MAX + " hashes of 32 bytes each)");
    }
    ByteArrayOutputStream missing = new ByteArrayOutputStream();
    for (int at = 0; at < asked.length; at += TxId.BYTES) {
      byte[] digest = Arrays.copyOfRange(asked, at, at + TxId.BYTES);
      if (!has(TxId.ofDigest(digest), ApiAuthorizer.callerOf(ctx).name())) {
        missing.writeBytes(digest);
      }
    }
    ctx.contentType(HttpListener.BYTES_TYPE).result(missing.toByteArray());
  }

  /** Whether the bytes are here and intact. A large body is read in chunks, and then joined. */
  private boolean has(TxId id, String application) {
    if (!reader.findStored(List.of(id)).isEmpty()) {
      return true;
    }
    Optional<Manifest> large = reader.manifest(id);
    if (large.isEmpty()) {
      return false;
    }
    try (SharedBudget.Lease lease = memory.lease(application)) {
      memory.reserve(lease, 2L * Math.min(large.get().sizeBytes(), memory.maxBodyBytes()));
      return reader.findStored(id).isPresent();
    }
  }

  /** Stores the transactions of a file and answers after the fsync. */
  void store(Context ctx) throws IOException {
    HttpListener.requirePlain(ctx);
    if (!slot.tryAcquire()) {
      throw new ApiException(ErrorCode.BUSY, "another import is running");
    }
    try (SharedBudget.Lease lease = memory.lease(ApiAuthorizer.callerOf(ctx).name())) {
      HttpListener.json(ctx, 200, store(open(ctx), "all".equals(ctx.queryParam("offer")), lease));
    } finally {
      slot.release();
    }
  }

  private TransactionReader open(Context ctx) throws IOException {
    TransactionReader file;
    try {
      file = TransactionReader.open(ctx.req().getInputStream(), admin.network()::addStatements);
    } catch (WrongFileException wrong) {
      throw new ApiException(ErrorCode.BAD_REQUEST, "the body " + wrong.getMessage());
    }
    FileNetworks.requireOurs(admin, file.head());
    return file;
  }

  private ImportJson.Imported store(TransactionReader file, boolean all, SharedBudget.Lease lease)
      throws IOException {
    long oldest = all ? 0 : System.currentTimeMillis() - OLD.toMillis();
    Batch batch = new Batch(file.head().node());
    long after = reader.lastSequence();
    long tooLarge = 0;
    long damaged = 0;
    boolean complete = false;
    while (true) {
      int size = file.nextSize();
      if (size > memory.maxBodyBytes()) {
        tooLarge++;
        file.skipNext();
        continue;
      }
      long needed = size > Frame.MAX_WHOLE ? 2L * size : BATCH_MEMORY;
      if (size > 0 && needed != lease.amount()) {
        batch.store();
        memory.reserve(lease, needed);
      }
      Optional<Part> part = file.next();
      if (part.isEmpty()) {
        break;
      }
      switch (part.get()) {
        case Part.Entry entry ->
            batch.add(entry.transaction(), entry.receivedAt(), entry.receivedAt() >= oldest);
        case Part.Damage _ -> damaged++;
        case Part.End _ -> complete = true;
        case Part.Cut _ -> {}
      }
    }
    batch.store();
    if (complete && damaged == 0 && tooLarge == 0) {
      publications.onImported();
    }
    return new ImportJson.Imported(
        ImportJson.SCHEMA,
        batch.stored,
        batch.known,
        batch.old,
        tooLarge,
        batch.invalid,
        damaged,
        complete,
        after,
        reader.firstSequence());
  }

  /** Transactions that share an fsync. */
  private final class Batch {
    private final PeerId from;
    private final List<Transaction> transactions = new ArrayList<>();
    private long bytes;
    private long stored;
    private long known;
    private long invalid;
    private long old;
    private boolean offered;
    private long newestAt;

    Batch(PeerId from) {
      this.from = from;
    }

    void add(Transaction transaction, long receivedAt, boolean isOffered) {
      boolean large = transaction.size() > Frame.MAX_WHOLE;
      if (large
          || isOffered != offered
          || transactions.size() == MAX
          || bytes + transaction.size() > MAX_BYTES) {
        store();
      }
      offered = isOffered;
      newestAt = transactions.isEmpty() ? receivedAt : Math.max(newestAt, receivedAt);
      transactions.add(transaction);
      bytes += transaction.size();
      if (large) {
        store();
      }
    }

    void store() {
      if (transactions.isEmpty()) {
        return;
      }
      Report.Imported answer =
          admin.importBatch(
              List.copyOf(transactions),
              from,
              offered
                  ? Optional.empty()
                  : Optional.of(Instant.ofEpochMilli(Math.max(0, newestAt))));
      stored += answer.stored();
      known += answer.known();
      invalid += answer.invalid();
      old += offered ? 0 : answer.stored() - answer.known();
      transactions.clear();
      bytes = 0;
    }
  }
}
