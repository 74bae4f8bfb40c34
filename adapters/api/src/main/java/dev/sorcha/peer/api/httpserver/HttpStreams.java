package dev.sorcha.peer.api.httpserver;

import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.SessionStreams;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.service.ApiException;
import io.javalin.http.Context;
import java.util.Optional;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
import org.eclipse.jetty.server.Request;

/** Runs the streams and long polls of HTTP routes. */
public final class HttpStreams {

  private HttpStreams() {}

  /**
   * Runs a writer on this thread, in one of the limited slots for streams. The writer is
   * interrupted when the client disconnects, its token is revoked, its session ends, or the API
   * closes.
   *
   * @return false if the writer was interrupted
   * @throws ApiException with TOO_MANY_STREAMS or SHUTTING_DOWN
   */
  public static boolean run(Context ctx, OpenStreams streams, OpenStreams.Writer writer) {
    Grant caller = ApiAuthorizer.callerOf(ctx);
    Request request = ServletContextRequest.getServletContextRequest(ctx.req());
    streams.enter(caller);
    try {
      streams.write(caller, () -> writeInSession(ctx, () -> writeWatched(request, writer)));
      return true;
    } catch (InterruptedException ended) {
      return false;
    }
  }

  private static void writeInSession(Context ctx, OpenStreams.Writer writer)
      throws InterruptedException {
    Optional<SessionStreams> session = ApiAuthorizer.sessionOf(ctx);
    if (session.isPresent()) {
      session.get().enter();
    }
    try {
      writer.write();
    } finally {
      session.ifPresent(SessionStreams::leave);
    }
  }

  private static void writeWatched(Request request, OpenStreams.Writer writer)
      throws InterruptedException {
    DisconnectWatch watch = DisconnectWatch.start(request);
    try (watch) {
      writer.write();
    } catch (RuntimeException failure) {
      if (!watch.isDisconnected()) {
        throw failure;
      }
      // An interrupted read of the store fails, which must not be logged as a fault of the node.
      throw new InterruptedException("the client disconnected");
    }
  }
}
