package dev.sorcha.peer.core.refill;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Fetches single bodies from connected peers, asking one peer at a time. A pruned body goes to the
 * reader that wants it and is not saved again, because it was pruned for lack of room. A body that
 * is damaged in the store is saved.
 *
 * <p>Only bodies that fit into one message ({@link Frame#MAX_WHOLE}) are fetched.
 *
 * <p>A reader may poll for a body that takes minutes on a thin line. So a question shares a request
 * that is already being answered, whether gossip or an earlier question sent it.
 */
public final class Refills {

  /**
   * Limit for open questions; further ones get the answer that no peer has the body. A guess: 64
   * MiB.
   */
  private static final int MAX_OPEN = 64;

  /** Peers asked for one body: 20 s at most, while the reader waits. A guess. */
  private static final int MAX_ASKED = 4;

  /** Time for a peer to serve: 200 KiB/s for the largest body. A guess. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Open questions from which on repairs wait, so that readers keep most slots. A guess. */
  private static final int MAX_OPEN_FOR_REPAIRS = 32;

  /** Peers asked for one damaged body. The next attempt begins with other ones. A guess. */
  private static final int MAX_ASKED_FOR_REPAIR = 16;

  private static final int MAX_UNANSWERED = 4_096;

  private record Request(PeerId peer, TxId id) {}

  /**
   * @param copies how many bodies may still arrive
   * @param route the transport of the latest request; none once a body has arrived, because the
   *     other copies may have been lost with earlier links
   */
  private record Unanswered(int copies, boolean isRepair, Router.Route route) {}

  private final Router router;
  private final LineActivity line;
  private final BiPredicate<PeerId, TxId> isPulled;
  private final Consumer<TxId> onUnrepaired;

  /**
   * Requests outlive their questions. On a thin line the bodies still arrive, and gossip would take
   * them for new transactions.
   */
  private final LinkedHashMap<Request, Unanswered> unanswered = new LinkedHashMap<>();

  private final LinkedHashMap<Long, Question> open = new LinkedHashMap<>();
  private long lastNumber;

  /**
   * @param reader empty for a repair
   * @param peers the peer being asked, then the next ones
   */
  private record Question(
      TxId id, Optional<ReplyTo<Report.Refilled>> reader, ArrayDeque<PeerId> peers) {

    boolean isAsked(PeerId peer, TxId what) {
      return id.equals(what) && peer.equals(peers.peekFirst());
    }
  }

  /**
   * @param isPulled whether gossip is waiting for a body from a peer
   * @param onUnrepaired gets each damaged transaction that none of the asked peers has supplied
   */
  public Refills(
      Router router,
      LineActivity line,
      BiPredicate<PeerId, TxId> isPulled,
      Consumer<TxId> onUnrepaired) {
    this.router = router;
    this.line = line;
    this.isPulled = isPulled;
    this.onUnrepaired = onUnrepaired;
  }

  /**
   * A reader wants a pruned body.
   *
   * @param peers peers that can be asked; successive questions begin with different peers
   */
  public void onAsked(
      TxId id, List<PeerId> peers, ReplyTo<Report.Refilled> replyTo, Instant now, Effects out) {
    if (peers.isEmpty() || open.size() >= MAX_OPEN) {
      out.tell(replyTo, new Report.Refilled(id, Optional.empty()));
      return;
    }
    begin(id, peers, MAX_ASKED, Optional.of(replyTo), now, out);
  }

  /**
   * Asks for a body that is damaged in the store.
   *
   * @param peers at least one
   * @return false if too many questions are open
   */
  public boolean repair(TxId id, List<PeerId> peers, Instant now, Effects out) {
    if (open.size() >= MAX_OPEN_FOR_REPAIRS) {
      return false;
    }
    if (open.values().stream().noneMatch(it -> it.reader().isEmpty() && it.id().equals(id))) {
      begin(id, peers, MAX_ASKED_FOR_REPAIR, Optional.empty(), now, out);
    }
    return true;
  }

  private void begin(
      TxId id,
      List<PeerId> peers,
      int maxAsked,
      Optional<ReplyTo<Report.Refilled>> reader,
      Instant now,
      Effects out) {
    long number = ++lastNumber;
    ArrayDeque<PeerId> asked = new ArrayDeque<>();
    for (int i = 0; i < Math.min(peers.size(), maxAsked); i++) {
      asked.add(peers.get((int) ((number + i) % peers.size())));
    }
    Question question = new Question(id, reader, asked);
    open.put(number, question);
    ask(number, question, now, out);
  }

  private void ask(long number, Question question, Instant now, Effects out) {
    PeerId peer = question.peers().getFirst();
    if (!isPulled.test(peer, question.id())) {
      request(new Request(peer, question.id()), question.reader().isEmpty(), now, out);
    }
    out.schedule(TIMEOUT, new Timer.RefillExpired(number, peer));
  }

  private void request(Request request, boolean isRepair, Instant now, Effects out) {
    Router.Route route = router.route(request.peer());
    Unanswered earlier = unanswered.getOrDefault(request, new Unanswered(0, false, route));
    int copies = earlier.copies();
    boolean isOnItsWay =
        copies > 0
            && earlier.route().equals(route)
            && line.isSendingSince(request.peer(), now.minus(LineActivity.SHORT_PAUSE));
    if (!isOnItsWay) {
      out.send(request.peer(), new Frame.Get(List.of(request.id())));
      copies++;
    }
    unanswered.putLast(request, new Unanswered(copies, isRepair || earlier.isRepair(), route));
    if (unanswered.size() > MAX_UNANSWERED) {
      unanswered.pollFirstEntry();
    }
  }

  /** Used and maximum entries for open questions. */
  public Usage usage() {
    return new Usage(Usage.Resource.REFILLS, open.size(), MAX_OPEN);
  }

  /**
   * A body arrived that {@link #isRequested is requested}.
   *
   * @param claimed the ID that its sender gave
   * @return whether the body is dealt with; otherwise it is for gossip to judge
   */
  public boolean onBody(PeerId from, TxId claimed, Transaction body, Instant now, Effects out) {
    if (!body.id().equals(claimed) || body.size() > Frame.MAX_WHOLE) {
      onNotFound(from, claimed, now, out);
      return false;
    }
    Optional<Unanswered> request = takeCopy(new Request(from, claimed));
    boolean isRepair = request.filter(Unanswered::isRepair).isPresent();
    for (long number : numbersOf(question -> question.id().equals(claimed))) {
      var reader = Objects.requireNonNull(open.remove(number)).reader();
      reader.ifPresent(it -> out.tell(it, new Report.Refilled(claimed, Optional.of(body))));
      isRepair |= reader.isEmpty();
    }
    if (isRepair) {
      out.save(Change.Keep.repair(body, from));
    }
    return request.isPresent() && !isPulled.test(from, claimed);
  }

  private Optional<Unanswered> takeCopy(Request request) {
    Unanswered taken = unanswered.remove(request);
    if (taken != null && taken.copies() > 1) {
      unanswered.put(request, new Unanswered(taken.copies() - 1, false, new Router.Route.None()));
    }
    return Optional.ofNullable(taken);
  }

  /** A peer does not have the body, or does not serve it. */
  public void onNotFound(PeerId from, TxId id, Instant now, Effects out) {
    unanswered.remove(new Request(from, id));
    asking(from, id).forEach(number -> next(number, now, out));
  }

  /** The time of a peer is over. */
  public void onExpired(long number, PeerId peer, Instant now, Effects out) {
    Question question = open.get(number);
    if (question != null && question.isAsked(peer, question.id())) {
      next(number, now, out);
    }
  }

  /**
   * Whether a body from this peer would answer an open question, or a request of an earlier one.
   */
  public boolean isRequested(PeerId peer, TxId id) {
    return unanswered.containsKey(new Request(peer, id)) || isAsked(peer, id);
  }

  /** Whether this peer is being asked for the body. */
  private boolean isAsked(PeerId peer, TxId id) {
    return !asking(peer, id).isEmpty();
  }

  private List<Long> asking(PeerId peer, TxId id) {
    return numbersOf(question -> question.isAsked(peer, id));
  }

  private List<Long> numbersOf(Predicate<Question> which) {
    return open.entrySet().stream()
        .filter(entry -> which.test(entry.getValue()))
        .map(entry -> entry.getKey())
        .toList();
  }

  private void next(long number, Instant now, Effects out) {
    Question question = open.get(number);
    if (question == null) {
      return;
    }
    question.peers().removeFirst();
    if (question.peers().isEmpty()) {
      open.remove(number);
      Report.Refilled nothing = new Report.Refilled(question.id(), Optional.empty());
      question
          .reader()
          .ifPresentOrElse(
              reader -> out.tell(reader, nothing), () -> onUnrepaired.accept(question.id()));
    } else {
      ask(number, question, now, out);
    }
  }
}
