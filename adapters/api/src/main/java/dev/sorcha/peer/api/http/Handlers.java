package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.dashboard.Dashboard;
import dev.sorcha.peer.api.http.network.InvitationRoutes;
import dev.sorcha.peer.api.http.network.NetworkRoutes;
import dev.sorcha.peer.api.http.network.NetworkStatusRoute;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.publishing.Uploads;
import dev.sorcha.peer.api.service.subscribers.StoredSubscribers;
import java.time.Duration;
import java.util.function.Supplier;

/** The objects that serve the routes of one server. {@code Operations} selects their methods. */
final class Handlers {

  final TransactionRoutes transactions;
  final BatchRoutes batches;
  final HttpDeliveries deliveries;
  final SubscriberRoutes subscribers;
  final RejectionRoutes rejections;
  final TransactionListRoute transactionList;
  final PublishRoutes publish;
  final MessageRoutes messages;
  final TopicRoutes topics;
  final ValueRoutes values;
  final ValidationRoutes validation;
  final ExportRoute exports;
  final SketchRoutes sketches;
  final ImportRoutes imports;
  final TraceRoute trace;
  final OutboxRoutes outbox;
  final DrainRoute drain;
  final NodeRoutes status;
  final HealthRoute health;
  final EventRoutes events;
  final LogLevelRoutes logLevel;
  final ReloadRoute reload;
  final AddressRoutes address;
  final PeerRoutes peers;
  final BanRoutes bans;
  final NetworkRoutes network;
  final NetworkStatusRoute networkStatus;
  final InvitationRoutes invitations;
  final Dashboard dashboard;
  final StoredSubscribers storedSubscribers;

  private final Supplier<String> version;

  Handlers(
      Services services,
      Uploads uploads,
      BodyMemory memory,
      OpenStreams streams,
      OpenStreams watches,
      Dashboard dashboard,
      Duration heartbeat) {
    this.transactions = new TransactionRoutes(services, uploads);
    this.batches = new BatchRoutes(services, uploads.quota(), streams);
    this.deliveries = new HttpDeliveries(services, streams, heartbeat);
    this.subscribers = new SubscriberRoutes(services);
    this.storedSubscribers = services.subscribers();
    this.rejections = new RejectionRoutes(services);
    this.transactionList = new TransactionListRoute(services);
    this.publish = new PublishRoutes(services, memory);
    this.messages = new MessageRoutes(services, streams, heartbeat);
    this.topics = new TopicRoutes(services);
    this.values = new ValueRoutes(services, memory, watches);
    this.validation = new ValidationRoutes(services, memory);
    this.exports = new ExportRoute(services, streams);
    this.sketches = new SketchRoutes(services, exports, memory);
    this.imports = new ImportRoutes(services, memory);
    this.trace = new TraceRoute(services);
    this.outbox = new OutboxRoutes(services);
    this.drain = new DrainRoute(services);
    this.status = new NodeRoutes(services);
    this.health = new HealthRoute(services);
    this.events = new EventRoutes(services, streams, heartbeat);
    this.logLevel = new LogLevelRoutes(services);
    this.reload = new ReloadRoute(services);
    this.address = new AddressRoutes(services);
    this.peers = new PeerRoutes(services);
    this.bans = new BanRoutes(services);
    this.network = new NetworkRoutes(services);
    this.networkStatus = new NetworkStatusRoute(services);
    this.invitations = new InvitationRoutes(services);
    this.dashboard = dashboard;
    this.version = services.monitor()::version;
  }

  String version() {
    return version.get();
  }
}
