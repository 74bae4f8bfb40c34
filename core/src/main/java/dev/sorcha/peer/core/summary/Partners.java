package dev.sorcha.peer.core.summary;

import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** The linked peers that may exchange summaries, and which of them do. */
final class Partners {

  /** Peers that are asked in each round. With two, news reaches 1,000 nodes in about 5 s. */
  private static final int ASKED = 2;

  /** Every so many rounds, a peer that does not answer is asked as well. */
  private static final int PROBE_ROUNDS = 5;

  /** An honest peer sends at most four frames a round, and a few more after a delay. */
  private static final int MAX_FRAMES_PER_ROUND = 8;

  private static final int MAX_OPEN_QUESTIONS = 4;
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

  private final LinkedHashMap<PeerId, Partner> partners = new LinkedHashMap<>();
  private final RandomGenerator random;
  private int round;

  static final class Partner {
    final PeerId id;

    /** Whether it has been sent this node's summary on this link. */
    boolean greeted;

    /** Whether it has sent a frame about summaries. A node with ShareSummary off never does. */
    boolean takesPart;

    /** Whether it asks rarely and wants to be spared questions. */
    boolean isQuiet;

    /** Whether it has been asked for its own summary in this round. */
    boolean askedForOwn;

    private int frames;
    private int openQuestions;
    private Optional<Instant> waitingSince = Optional.empty();

    private Partner(PeerId id) {
      this.id = id;
    }

    void onAsked(Instant now) {
      openQuestions = Math.min(MAX_OPEN_QUESTIONS, openQuestions + 1);
      waitingSince = waitingSince.or(() -> Optional.of(now));
    }

    /** Counts a frame, and returns whether it is within the limit. */
    boolean admitFrame() {
      takesPart = true;
      waitingSince = Optional.empty();
      frames = Math.min(frames, MAX_FRAMES_PER_ROUND) + 1;
      return frames <= MAX_FRAMES_PER_ROUND;
    }

    /** Counts an answer, and returns whether there was a question. */
    boolean admitAnswer() {
      if (openQuestions == 0) {
        return false;
      }
      openQuestions--;
      return true;
    }

    boolean isResponsive(Instant now) {
      return takesPart
          && waitingSince.map(since -> now.isBefore(since.plus(ANSWER_TIMEOUT))).orElse(true);
    }
  }

  Partners(RandomGenerator random) {
    this.random = random;
  }

  Collection<Partner> all() {
    return partners.values();
  }

  Partner of(PeerId peer) {
    return partners.computeIfAbsent(peer, Partner::new);
  }

  Optional<Partner> responsive(PeerId peer, Instant now) {
    return Optional.ofNullable(partners.get(peer)).filter(partner -> partner.isResponsive(now));
  }

  /** Begins a round with these peers, and returns those to ask. */
  List<Partner> beginRound(List<PeerId> linked, Predicate<Partner> isSpared, Instant now) {
    round = (round + 1) % PROBE_ROUNDS;
    partners.keySet().retainAll(new LinkedHashSet<>(linked));
    List<Partner> responsive = new ArrayList<>();
    List<Partner> others = new ArrayList<>();
    for (PeerId peer : linked) {
      Partner partner = of(peer);
      partner.frames = 0;
      partner.askedForOwn = false;
      if (!isSpared.test(partner)) {
        (partner.isResponsive(now) ? responsive : others).add(partner);
      }
    }
    List<Partner> chosen = new ArrayList<>();
    while (chosen.size() < ASKED && !responsive.isEmpty()) {
      chosen.add(responsive.remove(random.nextInt(responsive.size())));
    }
    if (!others.isEmpty() && (chosen.size() < ASKED || round == 0)) {
      chosen.add(others.get(random.nextInt(others.size())));
    }
    return chosen;
  }
}
