package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.Right;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.model.PreviewJson;
import dev.sorcha.peer.api.model.StatusJson;
import dev.sorcha.peer.api.model.TransactionJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Ids;
import dev.sorcha.peer.api.service.publishing.CopyWait;
import dev.sorcha.peer.api.service.publishing.SubmitResult;
import dev.sorcha.peer.api.service.publishing.Submitter;
import dev.sorcha.peer.api.service.publishing.Upload;
import dev.sorcha.peer.api.service.publishing.Uploads;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.subscribers.Verdicts;
import dev.sorcha.peer.api.service.whereabouts.Locator;
import dev.sorcha.peer.api.service.whereabouts.Whereabouts;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.TxId;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;

/** Routes that submit transactions and return their bytes and status. */
final class TransactionRoutes {

  /**
   * Most bytes read and discarded of a body that is too large. A client that writes everything
   * before it reads would otherwise see a broken connection instead of the answer.
   */
  private static final int MAX_DRAINED = 16 << 20;

  private final DeliveryReader reader;
  private final Submitter submitter;
  private final MessageReader messages;
  private final Verdicts verdicts;
  private final Locator locator;
  private final Uploads uploads;
  private final int maxBytes;

  TransactionRoutes(Services services, Uploads uploads) {
    this.reader = services.reader();
    this.submitter = services.submitter();
    this.messages = services.messages();
    this.verdicts = services.verdicts();
    this.locator = services.locator();
    this.uploads = uploads;
    this.maxBytes = uploads.maxBytes();
  }

  void submit(Context ctx) throws IOException {
    TransactionJson.Submitted answer = TransactionJson.Submitted.of(readAndSubmit(ctx));
    ctx.header("Location", HttpListener.path(ctx, "/api/v1/transactions/" + answer.hash()));
    HttpListener.json(ctx, answer.already() ? 200 : 202, answer);
  }

  /** Returns the bytes, a large body in chunks. */
  void bytes(Context ctx) throws IOException {
    TxId id = Ids.transaction(ctx.pathParam("hash"));
    ApiAuthorizer.callerOf(ctx).requireRead(messages, id);
    DeliveryReader.Parts parts = reader.parts(id);
    ctx.contentType("application/octet-stream");
    ctx.res().setContentLengthLong(parts.sizeBytes());
    OutputStream out = ctx.res().getOutputStream();
    for (int index = 0; index < parts.count(); index++) {
      out.write(parts.part().apply(index));
    }
  }

  void status(Context ctx) {
    CopyWait wait = Parameter.copyWait(ctx);
    TxId id = Ids.transaction(ctx.pathParam("hash"));
    Grant grant = ApiAuthorizer.callerOf(ctx);
    boolean asks = Parameter.asksPeers(ctx) && !wait.isWanted() && grant.has(Right.READ);
    grant.requireStatus(messages, id);
    if (wait.isWanted()) {
      submitter.awaitCopies(id, wait, grant.name());
    }
    Report.TransactionStatus status = submitter.status(id);
    Optional<Whereabouts> where =
        asks ? Optional.of(locator.locate(status, true)) : Optional.empty();
    HttpListener.json(ctx, 200, StatusJson.of(status, grant.readableVerdicts(verdicts, id), where));
  }

  /** Names the messages of an envelope, also for a token that may only publish them. */
  void messageIds(Context ctx) {
    TxId id = Ids.transaction(ctx.pathParam("hash"));
    ApiAuthorizer.callerOf(ctx).requireMessageIds(messages, id);
    try {
      HttpListener.json(ctx, 200, PreviewJson.MessageIds.of(messages.awaitEntry(id)));
    } catch (InterruptedException stopping) {
      throw ApiException.interrupted();
    }
  }

  /** Reads and submits the body, up to the limit, regardless of the announced length. */
  private SubmitResult readAndSubmit(Context ctx) throws IOException {
    boolean announced = ctx.req().getContentLengthLong() > maxBytes;
    if (announced && ctx.header("Expect") != null) {
      // The client waits for permission to send. The refusal comes without reading.
      throw submitter.tooLarge(maxBytes);
    }
    InputStream in = ctx.req().getInputStream();
    if (announced) {
      drain(in);
      throw submitter.tooLarge(maxBytes);
    }
    try {
      HttpListener.requirePlain(ctx);
    } catch (ApiException compressed) {
      drain(in);
      throw compressed;
    }
    try (Upload upload =
        uploads.open(ctx.req().getContentLengthLong(), ApiAuthorizer.submitterOf(ctx))) {
      CopyWait wait = Parameter.copyWait(ctx);
      byte[] part = new byte[16 << 10];
      for (int read = in.read(part); read >= 0; read = in.read(part)) {
        upload.add(part, read);
      }
      return upload.finish(wait);
    } catch (ApiException refused) {
      drain(in);
      throw refused;
    }
  }

  static void drain(InputStream in) throws IOException {
    byte[] sink = new byte[16 << 10];
    int left = MAX_DRAINED;
    int read = 0;
    while (read >= 0 && left > 0) {
      read = in.read(sink);
      left -= read;
    }
  }
}
