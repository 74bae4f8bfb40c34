package dev.sorcha.peer.api.dashboard;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.HttpStreams;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.model.DeliveryJson;
import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.api.model.PeerJson;
import dev.sorcha.peer.api.model.dashboard.LiveJson;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.api.service.admin.PeerPage;
import dev.sorcha.peer.base.facts.LoggedEvent;
import dev.sorcha.peer.core.model.PeerNames;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Live data for dashboards as server-sent events: the complete state first, then changes, at most
 * once a second. A stalled reader delays nothing: when it reads again, it gets the latest state and
 * misses those between.
 */
public final class LiveStream {

  private static final byte[] HEARTBEAT = ":\n\n".getBytes(StandardCharsets.US_ASCII);

  private final Services services;
  private final NodeMonitor monitor;
  private final NodeSampler sampler;
  private final OpenStreams streams;
  private final Duration heartbeat;

  LiveStream(Services services, NodeSampler sampler, OpenStreams streams, Duration heartbeat) {
    this.services = services;
    this.monitor = services.monitor();
    this.sampler = sampler;
    this.streams = streams;
    this.heartbeat = heartbeat;
  }

  public void open(Context ctx) {
    HttpStreams.run(ctx, streams, () -> write(ctx));
  }

  private void write(Context ctx) throws InterruptedException {
    if (HttpListener.stream(ctx, HttpListener.EVENTS_TYPE)) {
      return;
    }
    sampler.enter();
    try {
      OutputStream out = ctx.res().getOutputStream();
      // Some proxies forward the headers only with the first bytes of the body.
      out.write(HEARTBEAT);
      ctx.res().flushBuffer();
      Reader client = new Reader(out);
      while (!streams.closing()) {
        Optional<NodeSampler.Snapshot> snapshot = sampler.after(client.seen, heartbeat);
        if (snapshot.isPresent()) {
          client.send(snapshot.get());
        } else {
          out.write(HEARTBEAT);
        }
        out.flush();
      }
    } catch (IOException gone) {
      // The reader disconnected. When it reconnects, it gets the complete state.
      return;
    } finally {
      sampler.leave();
    }
  }

  /** The state that one reader has received. */
  private final class Reader {

    private final OutputStream out;
    private long seen;
    private long sequence;
    private long event;
    private Map<String, PeerJson.Peer> sent = Map.of();
    private List<PeerJson.Peer> sentAbsent = List.of();

    Reader(OutputStream out) {
      this.out = out;
    }

    void send(NodeSampler.Snapshot snapshot) throws IOException {
      event(
          "now",
          new LiveJson.Now(
              snapshot.at(),
              snapshot.statusAt(),
              NodeJson.status(services, snapshot.status()),
              snapshot.flow()));
      sendPeers(snapshot);
      sendDeliveries(snapshot);
      sendEvents(snapshot);
      seen = snapshot.number();
    }

    private void sendPeers(NodeSampler.Snapshot snapshot) throws IOException {
      PeerNames names = monitor.names();
      Map<String, PeerJson.Peer> now = new LinkedHashMap<>();
      List<PeerJson.Peer> changed = new ArrayList<>();
      for (PeerPage.Entry entry : snapshot.peers()) {
        PeerJson.Peer peer = PeerJson.Peer.of(entry, names);
        now.put(peer.id(), peer);
        if (!peer.equals(sent.get(peer.id()))) {
          changed.add(peer);
        }
      }
      Set<String> removed = new HashSet<>(sent.keySet());
      removed.removeAll(now.keySet());
      sent = now;
      List<PeerJson.Peer> absent =
          PeerPage.absent(snapshot.status()).stream()
              .map(peer -> PeerJson.Peer.of(peer, names))
              .toList();
      boolean absences = !absent.equals(sentAbsent);
      sentAbsent = absent;
      if (seen == 0 || !changed.isEmpty() || !removed.isEmpty() || absences) {
        event(
            "peers",
            new LiveJson.Peers(
                seen == 0,
                snapshot.status().peers().size(),
                monitor.facts().failureThreshold(),
                changed,
                removed.stream().sorted().toList(),
                absent));
      }
    }

    private void sendDeliveries(NodeSampler.Snapshot snapshot) throws IOException {
      List<DeliveryJson.Row> rows =
          snapshot.deliveries().stream()
              .filter(row -> row.sequence() > sequence)
              .map(DeliveryJson.Row::of)
              .toList();
      if (!rows.isEmpty()) {
        sequence = rows.getLast().sequence();
        event("deliveries", new LiveJson.Deliveries(rows));
      }
    }

    private void sendEvents(NodeSampler.Snapshot snapshot) throws IOException {
      List<LoggedEvent> rows =
          snapshot.events().stream().filter(row -> row.sequence() > event).toList();
      if (!rows.isEmpty()) {
        event = rows.getLast().sequence();
        PeerNames names = monitor.names();
        event("events", new LiveJson.Events(rows.stream().map(row -> row.named(names)).toList()));
      }
    }

    private void event(String name, Object data) throws IOException {
      out.write(("event: " + name + "\ndata: ").getBytes(StandardCharsets.US_ASCII));
      out.write(ApiJson.bytes(data));
      out.write("\n\n".getBytes(StandardCharsets.US_ASCII));
    }
  }
}
