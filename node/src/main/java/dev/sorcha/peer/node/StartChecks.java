package dev.sorcha.peer.node;

import dev.sorcha.peer.base.config.ConfigException;
import dev.sorcha.peer.base.config.Exposure;
import dev.sorcha.peer.base.config.ListenerSettings;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.net.trust.NetworkSetup;
import dev.sorcha.peer.node.datadir.PurposeFile;
import dev.sorcha.peer.node.datadir.StartFiles;
import dev.sorcha.peer.node.enrollment.JoinAtStart;
import dev.sorcha.peer.node.health.SizeLimits;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.location.DatabaseLocation;
import dev.sorcha.peer.store.peers.PeersFile;
import dev.sorcha.peer.store.sql.Schema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds out why a start would be refused. It calls the readers and checks that {@link Assembly}
 * calls, in their order, but writes no file and asks no other machine.
 */
public final class StartChecks {

  private final NodeSettings settings;
  private final Path dataDir;
  private final List<String> found = new ArrayList<>();

  private interface Stage {
    void check() throws IOException, ConfigException, StoreException;
  }

  private StartChecks(NodeSettings settings) {
    this.settings = settings;
    this.dataDir = settings.dataDir();
  }

  /** Returns one line for each stage of a start that would fail. */
  public static List<String> refusals(NodeSettings settings, InstantSource clock) {
    StartChecks checks = new StartChecks(settings);
    checks.run(() -> requireWritable("DataDir", settings.dataDir()));
    if (checks.found.isEmpty()) {
      checks.run(() -> checks.membership(clock));
      checks.run(() ->
          requireWritable(
              "OfflineMode.PersistencePath",
              settings.queueFile().toAbsolutePath().resolveSibling("")));
      checks.run(checks::databases);
      checks.run(checks::ports);
      checks.run(() -> ApiFiles.check(settings.listeners(), settings.dataDir()));
    }
    return List.copyOf(checks.found);
  }

  private void run(Stage stage) {
    try {
      stage.check();
    } catch (IOException | StoreException refused) {
      found.add(Errors.messageOf(refused));
    } catch (ConfigException refused) {
      found.addAll(refused.problems());
    }
  }

  private void membership(InstantSource clock) throws IOException, ConfigException {
    // Such a start replaces the files that the other checks would read.
    if (JoinAtStart.check(dataDir, settings.security()) || StartFiles.haveSuccessors(dataDir)) {
      return;
    }
    NetworkSetup setup = NetworkSetup.preview(dataDir, settings.security(), clock);
    var _ = PurposeFile.check(dataDir, setup.purposes(settings));
    requireRoomForPackedEnvelopes(settings, setup);
    Path peers = dataDir.resolve(FileNames.PEERS);
    PeersFile.Known known =
        Files.isReadable(peers) ? PeersFile.load(peers) : PeersFile.Known.NOBODY;
    var _ = Exposure.of(settings, setup.network().isPresent(), known.pins(), known.peers());
  }

  private void databases() throws IOException, StoreException {
    Schema.QUEUE.checkHeader(DatabaseLocation.of(dataDir).choose(settings.queueFile()));
  }

  /** Another program may release a port before the start, but the node itself never does. */
  private void ports() throws IOException {
    record Listener(String key, String host, int port) {
      boolean isEverywhere() {
        return List.of("", "0.0.0.0", "::").contains(host);
      }
    }
    ListenerSettings local = settings.listeners();
    List<Listener> all =
        List.of(
            new Listener("ListenPort", settings.listenHost(), settings.port()),
            new Listener("ApiPort", local.apiAddress(), settings.apiPort()),
            new Listener("ApiGrpcPort", local.apiGrpcAddress(), settings.apiGrpcPort()),
            new Listener("TelemetryPort", local.telemetryAddress(), settings.telemetryPort()));
    for (Listener one : all) {
      for (Listener other : all.subList(all.indexOf(one) + 1, all.size())) {
        if (one.port() > 0
            && one.port() == other.port()
            && (one.isEverywhere() || other.isEverywhere() || one.host().equals(other.host()))) {
          throw new IOException(
              "%s and %s are both %d (expected: different ports)"
                  .formatted(one.key(), other.key(), one.port()));
        }
      }
    }
  }

  static void requireRoomForPackedEnvelopes(NodeSettings settings, NetworkSetup setup)
      throws IOException {
    int limit = settings.gossip().maxTransactionBytes();
    if (setup.isLeaf() && limit < SizeLimits.HIGH) {
      throw new IOException(
          "TransactionDistribution.MaxTransactionSize: %d bytes (expected: at least %dKiB on a leaf)"
              .formatted(limit, SizeLimits.HIGH >> 10));
    }
  }

  /** The node creates missing folders, but only where it may write. */
  private static void requireWritable(String key, Path folder) throws IOException {
    Path existing = folder.toAbsolutePath();
    while (existing.getParent() != null && !Files.exists(existing)) {
      existing = existing.getParent();
    }
    if (!Files.isDirectory(existing)) {
      throw new IOException("%s: %s is not a folder".formatted(key, existing));
    }
    if (!Files.isWritable(existing)) {
      throw new IOException("%s: this user may not write in %s".formatted(key, existing));
    }
  }
}
