package dev.sorcha.peer.sinks;

import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.sinks.Settings.ConfigException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one sink or MQTT bridge until the process is told to end. */
final class Main {

  /** The most items that a crash repeats, which a sink must be able to recognise. */
  private static final int WINDOW = 256;

  /** As those of the node's commands. */
  private static final int REFUSED = 6;

  private static final int USAGE = 2;
  private static final int GONE = 69;
  private static final int CONFIG = 78;

  private static final long LAST_WRITE_SECONDS = 20;

  private static final String HELP =
      "usage: sorcha-peer-sink FILE    runs the sink or MQTT bridge that FILE describes (see"
          + " docs/develop/sinks.md)";

  /** A route or mirror, which has its own thread. */
  @FunctionalInterface
  private interface BridgePart {
    void run() throws ConfigException;
  }

  private Main() {}

  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length == 1 && arguments[0].matches("-h|--help")) {
      System.out.println(HELP);
      return;
    }
    if (arguments.length != 1 || arguments[0].startsWith("-")) {
      System.err.println(HELP);
      System.exit(USAGE);
    }
    if (System.getProperty("logback.configurationFile") == null) {
      System.setProperty("logback.configurationFile", "dev/sorcha/peer/sinks/logback.xml");
    }
    System.exit(run(new SettingsFile(Path.of(arguments[0]))));
  }

  private static int run(SettingsFile file) throws InterruptedException {
    Logger log = LoggerFactory.getLogger(Main.class);
    CountDownLatch ended = new CountDownLatch(1);
    try {
      Settings settings = file.read(System.getenv());
      Secrets secrets = Secrets.of(settings);
      // This also covers the log lines of libraries, and uncaught exceptions.
      System.setErr(secrets.masking(System.err));
      String name = settings.subscriberName();
      Optional<Sink.Opener> opener =
          settings.hasSink() ? Optional.of(settings.opener()) : Optional.empty();
      try (PeerClient client = settings.client()) {
        Optional<Forwarder> forwarder =
            opener.isEmpty()
                ? Optional.empty()
                : Optional.of(
                    new Forwarder(
                        settings.reading(client, client.subscriber(name).window(WINDOW)),
                        settings.terms(),
                        opener.get(),
                        settings.rejectionPolicy(client),
                        secrets));
        List<MqttImporter> importers = settings.importers(client, secrets);
        List<MqttMirror> mirrors = settings.mirrors(client, secrets);
        MqttMetrics.serveIfAsked(settings, importers);
        settings.warnings().forEach(warning -> log.warn(file.describe(warning)));
        Runnable stop =
            () -> {
              forwarder.ifPresent(Forwarder::stop);
              importers.forEach(MqttImporter::stop);
              mirrors.forEach(MqttMirror::stop);
            };
        stopAtExit(stop, ended);
        AtomicReference<@Nullable ConfigException> mistake = new AtomicReference<>();
        try (ExecutorService routes = Executors.newCachedThreadPool()) {
          importers.forEach(each -> routes.execute(() -> runPart(each::run, mistake, stop)));
          mirrors.forEach(each -> routes.execute(() -> runPart(each::run, mistake, stop)));
          if (forwarder.isPresent()) {
            log.info("connecting to the node as subscriber '{}'", name);
            try {
              forwarder.get().run();
            } finally {
              stop.run();
            }
          }
        }
        ConfigException found = mistake.get();
        if (found != null) {
          throw found;
        }
      }
      return 0;
    } catch (ConfigException mistake) {
      log.error(file.describe(mistake));
      return CONFIG;
    } catch (DestinationException gone) {
      log.error("the destination wants no more transactions: {}", gone.getMessage());
      return GONE;
    } catch (PeerException refusal) {
      log.error("the node refused the sink: {}", refusal.getMessage());
      return REFUSED;
    } finally {
      ended.countDown();
    }
  }

  /** A mistake that one part finds ends all of them. */
  private static void runPart(
      BridgePart part, AtomicReference<@Nullable ConfigException> mistake, Runnable stop) {
    try {
      part.run();
    } catch (ConfigException found) {
      mistake.set(found);
      stop.run();
    }
  }

  /** SIGTERM and ^C let the current write end. */
  private static void stopAtExit(Runnable stop, CountDownLatch ended) {
    Thread hook =
        new Thread(() -> {
          stop.run();
          try {
            if (!ended.await(LAST_WRITE_SECONDS, TimeUnit.SECONDS)) {
              System.err.println("the last write did not end; the node sends it again");
            }
          } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
          }
        });
    Runtime.getRuntime().addShutdownHook(hook);
  }
}
