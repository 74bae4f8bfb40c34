package dev.sorcha.peer.core.summary;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.boundary.SummaryAudience;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.summary.Partners.Partner;
import dev.sorcha.peer.core.summary.SummaryTable.Entry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Spreads the summaries of all nodes, and the time at which each was last heard of.
 *
 * <p>Every second, a node asks two random peers how long ago they heard of each node. If both hold
 * the same editions, the answer is one byte per node; otherwise it lists the editions, and the
 * asker fetches those that it lacks. A node also sends each new edition to its own peers.
 *
 * <p>A site at the edge of the network is <em>quiet</em>: it asks rarely, and is not asked. Its
 * peers confirm its summary for as long as its link is alive.
 *
 * <p>Ages count from the question rather than the answer, so no delay can make a node seem younger
 * than it is. Of two editions, the one that was confirmed later wins. There is thus no version that
 * a restore could turn back or a liar could exhaust.
 *
 * <p>Summaries are not signed. What a linked peer says about itself outranks all hearsay, and in a
 * private network hearsay counts only for admitted keys. Displays show them, and retention depends
 * on them too: {@code HoldRelease} stops keeping records for a member whose summary says that it is
 * up to date elsewhere.
 */
public final class Summaries {

  private static final Duration ROUND = Duration.ofSeconds(1);

  /** Time for the summaries to reach both ends of a new link. A guess. */
  private static final Duration SETTLING = Duration.ofSeconds(10);

  /** News of a node that others pass on well is younger than this. */
  private static final Duration FRESH = Duration.ofSeconds(5);

  private static final long UNIT_MILLIS = Frame.Summary.SILENCE_UNIT.toMillis();

  /** What the summaries need to know about this node's connections. */
  public interface Peers {

    /** Returns the peers that are connected by any transport. */
    List<PeerId> connected();

    /** Whether a peer is connected, understands our frames, and belongs to the audience. */
    boolean isIn(SummaryAudience audience, PeerId peer);

    boolean isRemoved(PeerId peer);

    /** The time between two questions if this node is quiet; otherwise zero. */
    Duration pause();

    boolean isMetered();

    /** Whether a peer, or this node, is a leaf. A leaf sends its own summary, and gets none. */
    default boolean isLeaf(PeerId peer) {
      return false;
    }

    /** Whether the link to a peer shows signs of life. */
    boolean isAnswering(PeerId peer, Instant now);
  }

  private final PeerId self;
  private final Peers peers;
  private final RandomGenerator random;
  private final SummaryTable table = new SummaryTable();
  private final Partners partners;

  private SummaryAudience audience = SummaryAudience.NOBODY;
  private final Set<PeerId> admitted = new LinkedHashSet<>();
  private final Set<Long> admittedShortIds = new LinkedHashSet<>();

  /** The node's summary as it is now, which may be ahead of the last edition. */
  private @Nullable Entry latest;

  private @Nullable Entry published;

  /** Tokens count the milliseconds since this time. */
  private Instant epoch = Instant.EPOCH;

  private Instant lastAsked = Instant.EPOCH;

  /** Until then this node asks in every round, because a link is new. */
  private Instant settledAt = Instant.EPOCH;

  public Summaries(PeerId self, Peers peers, RandomGenerator random) {
    this.self = self;
    this.peers = peers;
    this.random = random;
    this.partners = new Partners(random);
  }

  /** Takes the node's present summary. The first one with an audience starts the exchange. */
  public void onMade(Input.SummaryMade made, Instant now, Effects out) {
    latest = new Entry(new SharedSummary(self, 0, made.summary(), List.of(), false), now, now);
    audience = made.audience();
    if (audience == SummaryAudience.NOBODY) {
      table.removeIf(peers::isLeaf);
    }
    if (admitted.size() != made.admitted().size() || !admitted.containsAll(made.admitted())) {
      admitted.clear();
      admitted.addAll(made.admitted());
      admittedShortIds.clear();
      admitted.forEach(id -> admittedShortIds.add(SharedSummary.memberOf(id)));
    }
    // Only a fresh list can tell, because a member may have joined and stopped since the last one.
    discardUnlinked(id -> !isWelcome(id));
    if (published == null && audience != SummaryAudience.NOBODY) {
      epoch = now.minus(ROUND);
      publish(random.nextInt(), made.summary(), false, now, out);
      out.schedule(ROUND, new Timer.SummariesDue());
    }
    publishIfDue(now, out);
  }

  private void discardUnlinked(Predicate<PeerId> isUnwanted) {
    table.removeIf(id ->
        !id.equals(self) && isUnwanted.test(id) && !peers.isIn(audience, id) && !isListedLeaf(id));
  }

  /**
   * A leaf that awaits its replacement has a retired key, but only its summary says when it left.
   */
  private boolean isListedLeaf(PeerId id) {
    return peers.isLeaf(id) && admitted.contains(id);
  }

  public Usage usage() {
    return new Usage(Usage.Resource.SUMMARIES, table.size(), Frame.Summary.MAX_MEMBERS);
  }

  /** Runs a round. */
  public void onDue(Instant now, Effects out) {
    if (published == null || published.shared.leaving()) {
      return;
    }
    out.schedule(ROUND, new Timer.SummariesDue());
    published.onHeard(now);
    table.expire(now);
    discardUnlinked(peers::isRemoved);
    List<PeerId> linked =
        peers.connected().stream().filter(id -> peers.isIn(audience, id)).toList();
    confirmQuietPartners(now);
    List<Partner> asked = partners.beginRound(linked, partner -> isSpared(partner, now), now);
    publishIfDue(now, out);
    for (Partner partner : partners.all()) {
      if (!partner.greeted) {
        sendOwn(partner, published, now, out);
        settledAt = now.plus(SETTLING);
      }
    }
    if (peers.isLeaf(self)) {
      return;
    }
    Duration pause = pause(now);
    if (pause.isPositive()) {
      if (now.isBefore(lastAsked.plus(pause))) {
        return;
      }
      // Peers must learn that this node is quiet. Of two quiet nodes only one asks: a metered one.
      asked =
          partners.all().stream().filter(one -> peers.isMetered() || !isSpared(one, now)).toList();
    }
    lastAsked = now;
    long digest = SummaryTable.digest(table.offered(now));
    for (Partner partner : asked) {
      ask(partner, new Frame.Summary.Ask(token(now), digest, pause.isPositive()), now, out);
    }
  }

  private Duration pause(Instant now) {
    return now.isBefore(settledAt) ? Duration.ZERO : peers.pause();
  }

  /** A quiet peer sends each new edition unasked, so a live link confirms the last one. */
  private void confirmQuietPartners(Instant now) {
    for (Partner partner : partners.all()) {
      if ((partner.isQuiet || peers.isLeaf(partner.id)) && peers.isAnswering(partner.id, now)) {
        entryOf(partner.id).ifPresent(entry -> entry.onHeard(now));
      }
    }
  }

  /** A quiet peer is asked only if it is the way to nodes of which there is no other news. */
  private boolean isSpared(Partner partner, Instant now) {
    if (peers.isLeaf(partner.id)) {
      return true;
    }
    Entry entry = partner.isQuiet ? entryOf(partner.id).orElse(null) : null;
    if (entry == null) {
      return false;
    }
    List<Integer> others = new ArrayList<>(entry.shared.links());
    others.remove(Integer.valueOf(SharedSummary.linkTo(self)));
    return others.isEmpty() || table.linksHeardAfter(now.minus(FRESH)).containsAll(others);
  }

  private Optional<Entry> entryOf(PeerId peer) {
    return table.find(SharedSummary.memberOf(peer)).filter(entry -> entry.shared.id().equals(peer));
  }

  /** Tells the network that this node shuts down on purpose. Call it before the links close. */
  public void onStopping(Instant now, Effects out) {
    if (published != null && !published.shared.leaving()) {
      publish(published.shared.edition() + 1, published.shared.summary(), true, now, out);
    }
  }

  /** An operator has removed a peer. If it is alive, it is soon listed again. */
  public void forget(PeerId peer) {
    table.removeIf(id -> id.equals(peer) && !id.equals(self));
  }

  private void publishIfDue(Instant now, Effects out) {
    if (latest == null || published == null || published.shared.leaving()) {
      return;
    }
    NodeSummary summary = latest.shared.summary();
    Duration age = Duration.between(published.madeAt, now);
    if (Editions.isDue(published.shared, age, summary, links(), table.size(), peers.isMetered())) {
      publish(published.shared.edition() + 1, summary, false, now, out);
    }
  }

  private void publish(
      int edition, NodeSummary summary, boolean leaving, Instant now, Effects out) {
    Entry own = new Entry(new SharedSummary(self, edition, summary, links(), leaving), now, now);
    published = own;
    table.put(own);
    for (Partner partner : partners.all()) {
      if (partner.takesPart || peers.isLeaf(self)) {
        sendOwn(partner, own, now, out);
      }
    }
  }

  private void sendOwn(Partner to, Entry own, Instant now, Effects out) {
    to.greeted = true;
    if (peers.isIn(audience, to.id)) {
      out.send(to.id, new Frame.Summary.Entries(Frame.Summary.UNASKED, List.of(own.aged(now))));
    }
  }

  private List<Integer> links() {
    return peers.connected().stream()
        .filter(peer -> !peers.isLeaf(peer))
        .limit(SharedSummary.MAX_LINKS)
        .map(SharedSummary::linkTo)
        .sorted()
        .toList();
  }

  public void onFrame(PeerId from, Frame.Summary frame, Instant now, Effects out) {
    if (latest == null && peers.isLeaf(from) && frame instanceof Frame.Summary.Entries own) {
      // This node has only just started, and a leaf is never asked for its summary.
      own.entries().forEach(aged -> onOwnWord(received(aged, now)));
    }
    if (published == null || !peers.isIn(audience, from)) {
      return;
    }
    Partner partner = partners.of(from);
    if (!partner.admitFrame()) {
      return;
    }
    published.onHeard(now);
    switch (frame) {
      case Frame.Summary.Ask ask -> {
        partner.isQuiet = ask.quiet();
        out.send(from, ages(ask, now));
      }
      case Frame.Summary.Get get -> out.send(from, entries(get, now));
      case Frame.Summary.Ages ages ->
          askedAt(partner, ages.token(), now).ifPresent(at -> onAges(partner, ages, at, now, out));
      case Frame.Summary.Entries(var token, var entries) -> {
        Optional<Instant> askedAt = askedAt(partner, token, now);
        for (SharedSummary.Aged aged : entries) {
          if (aged.shared().id().equals(from)) {
            onOwnWord(received(aged, askedAt.orElse(now)));
          } else {
            askedAt.ifPresent(at -> onHearsay(received(aged, at), now));
          }
        }
      }
    }
  }

  private Frame.Summary ages(Frame.Summary.Ask ask, Instant now) {
    List<Entry> offered = table.offered(now);
    long digest = SummaryTable.digest(offered);
    List<Long> keys =
        digest == ask.digest() ? List.of() : offered.stream().map(entry -> entry.key).toList();
    List<Integer> silences = new ArrayList<>(offered.size());
    long nowMillis = now.toEpochMilli();
    for (Entry entry : offered) {
      silences.add((int) Math.ceilDiv(nowMillis - entry.heardAt().toEpochMilli(), UNIT_MILLIS));
    }
    return new Frame.Summary.Ages(ask.token(), digest, keys, silences);
  }

  private Frame.Summary entries(Frame.Summary.Get get, Instant now) {
    return new Frame.Summary.Entries(
        get.token(),
        get.keys().stream()
            .flatMap(key -> table.find(SharedSummary.memberOf(key)).stream())
            .map(entry -> entry.aged(now))
            .toList());
  }

  private void onAges(
      Partner from, Frame.Summary.Ages ages, Instant askedAt, Instant now, Effects out) {
    List<Integer> silences = ages.silences();
    if (ages.keys().isEmpty()) {
      List<Entry> offered = table.offered(now);
      if (offered.size() == silences.size() && SummaryTable.digest(offered) == ages.digest()) {
        for (int i = 0; i < offered.size(); i++) {
          offered.get(i).onHeard(askedAt.minusMillis(silences.get(i) * UNIT_MILLIS));
        }
      }
      return;
    }
    boolean hasRoom = table.hasRoom(now);
    Map<Partner, List<Long>> wanted = new LinkedHashMap<>();
    for (int i = 0; i < ages.keys().size(); i++) {
      long key = ages.keys().get(i);
      long member = SharedSummary.memberOf(key);
      Instant heardAt = askedAt.minusMillis(silences.get(i) * UNIT_MILLIS);
      Entry held = table.find(member).orElse(null);
      if (held != null && held == published && held.key != key && pause(now).isPositive()) {
        // The last edition was lost with a link, and nobody asks a quiet node for it.
        sendOwn(from, held, now, out);
      } else if (member == SharedSummary.memberOf(from.id) && (held == null || held.key != key)) {
        want(wanted, from, key);
      } else if (held == null) {
        if (hasRoom && (admitted.isEmpty() || admittedShortIds.contains(member))) {
          want(wanted, from, key);
        }
      } else if (held.key == key) {
        held.onHeard(heardAt);
      } else if (heardAt.isAfter(held.heardAt())) {
        Partner origin = partners.responsive(held.shared.id(), now).orElse(null);
        if (origin == null) {
          want(wanted, from, key);
        } else if (!origin.askedForOwn) {
          origin.askedForOwn = true;
          want(wanted, origin, key);
        }
      }
    }
    wanted.forEach(
        (source, keys) -> ask(source, new Frame.Summary.Get(token(now), keys), now, out));
  }

  private static void want(Map<Partner, List<Long>> wanted, Partner source, long key) {
    List<Long> keys = wanted.computeIfAbsent(source, _ -> new ArrayList<>());
    if (keys.size() < Frame.Summary.MAX_ENTRIES) {
      keys.add(key);
    }
  }

  private void onOwnWord(Entry entry) {
    if (!hasOwnShortId(entry)) {
      table.put(entry);
    }
  }

  private void onHearsay(Entry entry, Instant now) {
    PeerId id = entry.shared.id();
    if (hasOwnShortId(entry) || !isWelcome(id)) {
      return;
    }
    Entry held = table.find(SharedSummary.memberOf(entry.key)).orElse(null);
    boolean isNews =
        held == null
            ? table.hasRoom(now)
            : held.shared.id().equals(id)
                && entry.heardAt().isAfter(held.heardAt())
                && partners.responsive(id, now).isEmpty();
    if (isNews) {
      table.put(entry);
    }
  }

  private boolean hasOwnShortId(Entry entry) {
    return SharedSummary.memberOf(entry.key) == SharedSummary.memberOf(self);
  }

  private boolean isWelcome(PeerId id) {
    return !peers.isRemoved(id) && (admitted.isEmpty() || admitted.contains(id));
  }

  private static Entry received(SharedSummary.Aged aged, Instant askedAt) {
    return new Entry(aged.shared(), askedAt.minus(aged.age()), askedAt.minus(aged.silence()));
  }

  private static void ask(Partner partner, Frame.Summary question, Instant now, Effects out) {
    partner.onAsked(now);
    out.send(partner.id, question);
  }

  private long token(Instant now) {
    return Duration.between(epoch, now).toMillis();
  }

  /** Returns the time of the question that a frame answers; empty if there was none. */
  private Optional<Instant> askedAt(Partner partner, long token, Instant now) {
    return token > Frame.Summary.UNASKED && token <= token(now) && partner.admitAnswer()
        ? Optional.of(epoch.plusMillis(token))
        : Optional.empty();
  }

  /** Returns all summaries. This node's own is the present one, whether or not it is shared. */
  public Report.Summaries report(Instant now) {
    List<SharedSummary.Aged> all = new ArrayList<>();
    if (latest != null) {
      SharedSummary own = new SharedSummary(self, 0, latest.shared.summary(), links(), false);
      all.add(new Entry(own, latest.madeAt, now).aged(now));
    }
    for (Entry entry : table.all()) {
      if (!entry.shared.id().equals(self)) {
        all.add(entry.aged(now));
      }
    }
    List<PeerId> sharing =
        partners.all().stream().filter(one -> one.takesPart).map(one -> one.id).toList();
    return new Report.Summaries(audience != SummaryAudience.NOBODY, all, sharing, pause(now));
  }
}
