package dev.sorcha.peer.core.wiring.transactions;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.Outbox;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Answers the unary calls in which peers announce and request transactions. */
public final class UnaryTransactions {

  private final Gossip gossip;
  private final Outbox outbox;
  private final Submissions submissions;
  private final Senders senders;

  public UnaryTransactions(Gossip gossip, Outbox outbox, Submissions submissions, Senders senders) {
    this.gossip = gossip;
    this.outbox = outbox;
    this.submissions = submissions;
    this.senders = senders;
  }

  /**
   * Counts a call, unless it is part of another. Returns the time until another try, if the peer is
   * at a limit.
   */
  public Optional<Duration> mustWait(PeerId from, Request request, Instant now, Effects out) {
    boolean isCounted = request instanceof Request.Stream stream && stream.isForGet();
    return isCounted ? Optional.empty() : senders.takeCall(from, request, now, out);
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
}
