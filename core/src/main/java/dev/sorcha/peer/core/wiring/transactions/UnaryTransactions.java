package dev.sorcha.peer.core.wiring.transactions;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.Outbox;
import dev.sorcha.peer.core.wiring.bodies.LargeBodies;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Answers the unary calls in which peers announce, request and post transactions. */
public final class UnaryTransactions {

  private final Gossip gossip;
  private final LargeBodies large;
  private final Outbox outbox;
  private final BodyRequests requests;
  private final Submissions submissions;
  private final IncomingTransactions incoming;
  private final Senders senders;

  public UnaryTransactions(
      Gossip gossip,
      LargeBodies large,
      Outbox outbox,
      BodyRequests requests,
      Submissions submissions,
      IncomingTransactions incoming,
      Senders senders) {
    this.gossip = gossip;
    this.large = large;
    this.outbox = outbox;
    this.requests = requests;
    this.submissions = submissions;
    this.incoming = incoming;
    this.senders = senders;
  }

  /**
   * Counts a call, unless this node has asked for it. Returns the time until another try, if the
   * peer is at a limit.
   */
  public Optional<Duration> mustWait(PeerId from, Request request, Instant now, Effects out) {
    boolean isAnswer =
        (request instanceof Request.Post post && requests.isAnswer(from, post.id()))
            || (request instanceof Request.PostPart part
                && large.transfers().isAsked(from, part.id()));
    boolean isCounted = request instanceof Request.Stream stream && stream.isForGet();
    return isAnswer || isCounted ? Optional.empty() : senders.takeCall(from, request, now, out);
  }

  /**
   * A peer announces a transaction.
   *
   * @param canFetch tells whether this node can call the announcer
   */
  public void onNotify(
      PeerId from,
      Request.Notify notify,
      BooleanSupplier canFetch,
      ReplyTo<Response> replyTo,
      Instant now,
      Effects out) {
    TxId id = notify.announcement().id();
    if (senders.isBanned(from, now) || senders.isReadOnly(from) || !canFetch.getAsBoolean()) {
      gossip.checkStored(
          from,
          false,
          id,
          now,
          out,
          (held, _, next) ->
              next.respond(replyTo, new Response.Ack(notify, held, false, Optional.of(false))));
    } else {
      gossip.announcements().onNotify(from, notify, replyTo, now, out);
      outbox.custody().onAnnounced(from, id, now, out);
    }
  }

  public void onGet(
      PeerId from, Request.Get get, ReplyTo<Response> replyTo, Instant now, Effects out) {
    if (senders.isBanned(from, now)) {
      out.respond(replyTo, new Response.NotFound(get));
    } else if (gossip.server().onGet(from, get, replyTo, out)) {
      submissions.onFetchedByCall(from, get.id(), now, out);
    }
  }

  public void onPost(
      PeerId from, Request.Post post, ReplyTo<Response> replyTo, Instant now, Effects out) {
    boolean isBanned = senders.isBanned(from, now);
    if (!isBanned && requests.takesRefill(from, post.id(), post.body(), now, out)) {
      out.respond(replyTo, new Response.Posted(post, true));
    } else if (isBanned || senders.isReadOnly(from)) {
      out.respond(replyTo, new Response.Posted(post, false));
    } else {
      out.respond(replyTo, incoming.onPost(from, post, now, out));
    }
  }

  public void onPostPart(
      PeerId from, Request.PostPart part, ReplyTo<Response> replyTo, Instant now, Effects out) {
    boolean isTaken = !senders.isBanned(from, now);
    out.respond(replyTo, new Response.PartPosted(part, isTaken));
    if (isTaken) {
      incoming.onPart(from, part, part.chunkIndex(), part.chunk(), now, out);
    }
  }
}
