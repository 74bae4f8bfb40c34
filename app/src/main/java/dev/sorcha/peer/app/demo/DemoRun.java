package dev.sorcha.peer.app.demo;

import dev.sorcha.peer.app.cli.client.CommandHints;
import dev.sorcha.peer.net.faults.FaultInjector;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * A demo from its first node to its verdict. It ends when all transactions are everywhere, or a
 * minute after the last submission and the last key. A user can end it earlier.
 */
final class DemoRun {

  /** Time for transactions to arrive after the last submission and the last key. */
  static final Duration TO_ARRIVE = Duration.ofSeconds(60);

  private static final Duration TO_COMPLETE = Duration.ofMinutes(3);

  /** Time for transactions on their way to arrive after a user ends the demo. */
  private static final Duration TO_STOP = Duration.ofSeconds(2);

  /** A demo of up to this size starts within seconds, and does not report on that. */
  private static final int MAX_SMALL_NODES = 12;

  private static final long DRAWN_NANOS = 500_000_000;

  private final DemoSettings settings;
  private final DemoScreen screen;
  private final DemoKeys keys;
  private final boolean interactive;
  private final long began = System.nanoTime();
  private final DemoEvents events = new DemoEvents(began);
  private final FaultInjector faults;
  private final DemoLedger ledger;
  private final StartProgress progress;

  /** When a user ended the demo; 0 for never. */
  private long stoppedNanos;

  private List<String> trace = List.of();

  /**
   * @param keys that users type; empty without a keyboard
   */
  DemoRun(DemoSettings settings, DemoScreen screen, Optional<DemoKeys> keys) {
    this.settings = settings;
    this.faults = FaultInjector.realistic(settings.tcp(), settings.seed());
    this.screen = screen;
    this.keys = keys.orElseGet(DemoKeys::none);
    this.interactive = keys.isPresent();
    this.ledger = new DemoLedger(settings.nodes(), interactive ? DemoControls.MAX_JOINING : 0);
    this.progress =
        settings.nodes() > MAX_SMALL_NODES
            ? new StartProgress(settings.nodes(), System::nanoTime, screen::starting)
            : StartProgress.silent();
  }

  /**
   * Runs the demo.
   *
   * @return its verdict; empty if the nodes did not find each other
   */
  Optional<DemoVerdict> run() throws StartException, IOException, InterruptedException {
    screen.say(
        "Starting "
            + settings.nodes()
            + " nodes in this process on 127.0.0.1 (mutual TLS, own keys) ...");
    Optional<FaultInjector> injected = hasFaults() ? Optional.of(faults) : Optional.empty();
    try (DemoNetwork network =
        DemoNetwork.start(settings.nodes(), settings.left(), settings.keep(), injected, progress)) {
      return run(network);
    }
  }

  private boolean hasFaults() {
    return interactive || settings.hasFaults();
  }

  private Optional<DemoVerdict> run(DemoNetwork network) throws InterruptedException {
    network.listen(ledger);
    Optional<DemoDiscovery> discovery = network.awaitDiscovery(TO_COMPLETE, progress);
    if (discovery.isEmpty()) {
      screen.complain(
          "after "
              + TO_COMPLETE.toSeconds()
              + " s some of "
              + settings.nodes()
              + " nodes do not know all others, or lack links: "
              + network.incomplete());
      return Optional.empty();
    }
    introduce(network, discovery.get());
    DemoSampler sampler =
        new DemoSampler(network, ledger, events, faults, settings.planned(), interactive);
    DemoLoad load = new DemoLoad(network, ledger, settings.seed());
    FutureTask<Integer> submitting =
        new FutureTask<>(() -> load.run(settings.bodies(), settings.rate(), settings.atMost()));
    Thread.ofPlatform().name("demo-load").daemon().start(submitting);
    if (hasFaults()) {
      try (DemoControls controls = new DemoControls(network, faults, ledger, events)) {
        watch(sampler, load, submitting, Optional.of(controls));
      }
    } else {
      watch(sampler, load, submitting, Optional.empty());
    }
    DemoVerdict verdict = verdict(network, discovery.get(), load, sampler);
    screen.verdict(verdict, ledger);
    if (load.refused() > 0) {
      screen.complain(
          load.refused() + " submissions were refused; last reason: " + load.lastRefusal());
    }
    return Optional.of(verdict);
  }

  private void introduce(DemoNetwork network, DemoDiscovery discovery) {
    PeerNode first = network.nodes().getFirst();
    screen.say(
        String.format(
            Locale.ROOT,
            "All %d nodes found each other in %.1f s and are connected.",
            settings.nodes(),
            Math.max(discovery.allKnowAll(), discovery.linked()) / 1e3));
    for (PeerNode node : network.withDashboard()) {
      if (screen.isLive()) {
        // Terminals make a link of a URL that has a line to itself, even if it wraps.
        screen.say("  dashboard of " + node.name() + ", for one browser within 10 minutes:");
        screen.say(node.signInLink().orElseThrow().toString());
      } else {
        // Other people may read a file or a pipe, so no sign-in key belongs there.
        screen.say("  dashboard " + node.dashboard().orElseThrow() + "   of node " + node.name());
      }
    }
    screen.say("  API       " + first.api().orElseThrow() + "   of node " + first.name());
    screen.say("  metrics   " + first.telemetry().orElseThrow() + "/metrics");
    screen.say(
        "  data      "
            + network.directory()
            + (settings.keep().isEmpty() ? "   (removed at the end)" : ""));
    if (interactive) {
      String folder = folderOption(network, first);
      screen.say("Try these in another terminal:");
      screen.say("  ./sorcha-peer publish greetings hello" + folder);
      screen.say("  ./sorcha-peer subscribe greetings --last 1 --count 1" + folder);
      screen.say("  ./sorcha-peer members" + folder);
      suggestValues(network);
    }
    screen.say("");
  }

  /** One node writes a table, and another one reads it. */
  private void suggestValues(DemoNetwork network) {
    PeerNode owner = network.nodes().getFirst();
    boolean isNamed = DemoMembership.isMember(network.directory().resolve(owner.name()));
    screen.say(
        "  echo tea,270 | ./sorcha-peer values replace %s -%s"
            .formatted(DemoNetwork.VALUES_TOPIC, folderOption(network, owner)));
    screen.say(
        "  ./sorcha-peer values watch %s --origin %s%s"
            .formatted(
                DemoNetwork.VALUES_TOPIC,
                isNamed ? owner.name() : owner.id().hex(),
                folderOption(network, network.withDashboard().getLast())));
  }

  private static String folderOption(DemoNetwork network, PeerNode node) {
    return " --data-dir " + CommandHints.word(network.directory().resolve(node.name()));
  }

  private void watch(
      DemoSampler sampler,
      DemoLoad load,
      FutureTask<Integer> submitting,
      Optional<DemoControls> controls)
      throws InterruptedException {
    DemoScript script = new DemoScript(settings);
    long loadNanos = System.nanoTime();
    long lastDrawn = 0;
    long submittedNanos = 0;
    while (true) {
      controls.ifPresent(it -> handle(it, load, script, System.nanoTime() - loadNanos));
      long now = System.nanoTime();
      boolean submitted = submitting.isDone();
      if (submitted && submittedNanos == 0) {
        submittedNanos = now;
      }
      boolean answered = submitted && load.answered() == submittedBy(submitting);
      boolean done = answered && script.isOver() && isEverywhere();
      boolean late =
          submitted
              && script.isOver()
              && now - Math.max(submittedNanos, events.lastNanos()) > TO_ARRIVE.toNanos();
      boolean stopped = stoppedNanos != 0 && now - stoppedNanos > TO_STOP.toNanos();
      boolean over = done || late || stopped;
      if (over || now - lastDrawn > DRAWN_NANOS) {
        show(sampler, submitted);
        lastDrawn = now;
      }
      if (over) {
        return;
      }
      Thread.sleep(20);
    }
  }

  private boolean isEverywhere() {
    int submitted = ledger.submitted();
    int everywhere = ledger.everywhere();
    return everywhere >= submitted || everywhere + ledger.stranded() >= submitted;
  }

  private void handle(DemoControls controls, DemoLoad load, DemoScript script, long sinceNanos) {
    Optional<DemoKey> typed = script.next(sinceNanos);
    for (Optional<DemoKey> key = typed.or(keys::next); key.isPresent(); key = keys.next()) {
      if (key.get() == DemoKey.QUIT) {
        // A second request ends the demo at once.
        stoppedNanos = stoppedNanos == 0 ? System.nanoTime() : began;
        load.stop();
        script.stop();
      } else if (key.get() == DemoKey.TRACE) {
        trace = trace.isEmpty() ? controls.trace().orElse(List.of()) : List.of();
      } else {
        controls.press(key.get());
      }
    }
  }

  private void show(DemoSampler sampler, boolean submitted) throws InterruptedException {
    long millis = (System.nanoTime() - began) / 1_000_000;
    if (screen.isLive()) {
      screen.draw(sampler.look(millis, trace));
    } else {
      screen.progress(ledger, events, submitted ? "spreading" : "submitting", millis);
    }
  }

  private DemoVerdict verdict(
      DemoNetwork network, DemoDiscovery discovery, DemoLoad load, DemoSampler sampler)
      throws InterruptedException {
    return new DemoVerdict(
        ledger.living(),
        network.nodes().size() - ledger.living(),
        discovery,
        ledger.submitted(),
        load.refused(),
        ledger.everywhere(),
        ledger.stranded(),
        load.unanswered(),
        ledger.duplicates(),
        ledger.latencies(),
        sampler.wireBytesPerDelivery(),
        network.transports(),
        (System.nanoTime() - began) / 1_000_000,
        Outage.of(ledger, faults, events),
        stoppedNanos != 0);
  }

  private static int submittedBy(FutureTask<Integer> submitting) throws InterruptedException {
    try {
      return submitting.get();
    } catch (ExecutionException bug) {
      throw new IllegalStateException("the load failed", bug.getCause());
    }
  }
}
