package dev.sorcha.peer.api.http;

import static dev.sorcha.peer.api.http.Operation.Query.number;
import static dev.sorcha.peer.api.http.Operation.Query.oneOf;
import static dev.sorcha.peer.api.http.Operation.Query.text;

import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.Right;
import dev.sorcha.peer.api.http.Operation.Answer;
import dev.sorcha.peer.api.http.Operation.Query;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.model.AddressJson;
import dev.sorcha.peer.api.model.BanJson;
import dev.sorcha.peer.api.model.BatchJson;
import dev.sorcha.peer.api.model.DeliveryJson;
import dev.sorcha.peer.api.model.DrainJson;
import dev.sorcha.peer.api.model.EventJson;
import dev.sorcha.peer.api.model.HealthJson;
import dev.sorcha.peer.api.model.HopsJson;
import dev.sorcha.peer.api.model.ImportJson;
import dev.sorcha.peer.api.model.InvitationJson;
import dev.sorcha.peer.api.model.LogLevelJson;
import dev.sorcha.peer.api.model.NameJson;
import dev.sorcha.peer.api.model.NetworkJson;
import dev.sorcha.peer.api.model.NetworkStatusJson;
import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.api.model.OutboxJson;
import dev.sorcha.peer.api.model.PeerJson;
import dev.sorcha.peer.api.model.PeerPingJson;
import dev.sorcha.peer.api.model.PreviewJson;
import dev.sorcha.peer.api.model.ProblemJson;
import dev.sorcha.peer.api.model.ReloadJson;
import dev.sorcha.peer.api.model.RequestJson;
import dev.sorcha.peer.api.model.StatusJson;
import dev.sorcha.peer.api.model.StorageJson;
import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.api.model.TraceJson;
import dev.sorcha.peer.api.model.TransactionJson;
import dev.sorcha.peer.api.model.dashboard.DashboardJson;
import dev.sorcha.peer.api.model.dashboard.LiveJson;
import dev.sorcha.peer.api.model.dashboard.ScoreboardJson;
import dev.sorcha.peer.api.model.dashboard.SessionJson;
import dev.sorcha.peer.api.schema.Content;
import dev.sorcha.peer.api.schema.Schemas;
import dev.sorcha.peer.api.service.admin.PeerState;
import dev.sorcha.peer.api.service.admin.RowQuery;
import dev.sorcha.peer.api.service.reading.SharingTerms;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.api.service.subscribers.StoredSubscribers;
import dev.sorcha.peer.base.exchange.SketchFile;
import dev.sorcha.peer.base.facts.LoggedEvent;
import dev.sorcha.peer.core.boundary.Frame;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HandlerType;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The table of all routes of the API. Each entry has the path, the right that a token needs, the
 * handler, and what {@link OpenApi} says about the route. To add a route, add an entry here, and
 * run {@code OpenApiIT} and {@code ApiPageTest} with {@code -Dupdate}.
 */
final class Operations {

  private static final Content TRANSACTION = new Content.Bytes("The bytes of the transaction");
  private static final Content FILE = new Content.Bytes("A file of transactions");
  private static final Content SKETCH = new Content.Bytes("A sketch file");
  private static final Content HASHES = new Content.Bytes("Hashes of 32 bytes each");

  private static final Content SUBMISSIONS =
      new Content.Bytes("For each transaction: its length (4 bytes, big-endian) and its bytes");

  private static final Content DELIVERIES =
      new Content.Bytes(
          "For each transaction: its sequence (8 bytes), hash (32), length (4) and bytes. Numbers"
              + " are big-endian, and the length is -1 if the bytes were pruned. The header"
              + " Sorcha-Gap reports a gap before the first transaction.");

  private static final Content DELIVERY_EVENTS =
      new Content.Events(
          Map.of(
              "transaction",
              DeliveryJson.Row.class,
              "lagged",
              ProblemJson.class,
              "taken",
              ProblemJson.class,
              "moved",
              ProblemJson.class,
              "removed",
              ProblemJson.class));

  private static final Content LIVE_EVENTS =
      new Content.Events(
          Map.of(
              "now",
              LiveJson.Now.class,
              "peers",
              LiveJson.Peers.class,
              "deliveries",
              LiveJson.Deliveries.class,
              "events",
              LiveJson.Events.class));

  private static final Query AFTER =
      number("after", 0, Long.MAX_VALUE, "Cursor: the sequence of the last known entry");

  private static final Query START =
      Query.after("Cursor: the sequence of the last known transaction, or 0 for the oldest");

  private static final Query AFTER_HASH =
      text("afterHash", "Hash of the transaction at the cursor; another one there refuses it");

  private static final Query ACCEPT =
      oneOf("accept", List.of("loss"), "Resume the subscriber if it is suspended");

  private static final Query ENVELOPES =
      new Query("envelopes", Schemas.schema("type", "boolean"), "Also those that carry messages");

  private static final Query SINCE =
      number("since", 0, Long.MAX_VALUE, "Begin at this time of arrival, in Unix milliseconds");

  private static final Query LAST =
      number("last", 1, StartPoint.Last.MAX, "Begin with this many of the newest transactions");

  private static final Query BODIES =
      new Query(
          "bodies", Schemas.schema("type", "boolean"), "Include the bodies, up to 1 MiB of each");

  private static final Query BODY_BYTES =
      number("bodyBytes", 1, Frame.MAX_WHOLE, "Include this much of each body");

  private static final Query LIMIT = number("limit", 1, RowQuery.MAX, "Most entries");

  private static final Query REASON = text("reason", "Only reasons that contain this text");

  static final List<Operation> ALL =
      Stream.of(
              transactions(),
              TopicOperations.ALL,
              ValueOperations.ALL,
              ValidationOperations.ALL,
              files(),
              subscribers(),
              SubscriberOperations.ALL,
              outbox(),
              node(),
              peers(),
              network(),
              dashboard())
          .flatMap(List::stream)
          .toList();

  /** The GET routes outside the API. They serve no data of the node, so they need no token. */
  static final Map<String, Function<Handlers, Handler>> PAGES =
      Map.of(
          "/openapi.json",
          _ -> OpenApi::show,
          "/",
          on -> on.dashboard.files()::toPeers,
          "/admin",
          on -> on.dashboard.files()::toPeers,
          "/admin/<path>",
          on -> on.dashboard.files()::serve);

  /** Readers refuse a node without this header, because it has no gate. */
  private static final String VERSION_HEADER = "Sorcha-Version";

  private Operations() {}

  /** Adds all routes to a server. Each checks the caller's right before it runs its handler. */
  static void register(RoutesConfig routes, Handlers handlers) {
    PAGES.forEach((path, page) -> routes.get(path, page.apply(handlers)));
    // The server takes the first route that matches, so fixed paths must precede those with
    // parameters.
    for (Operation operation :
        ALL.stream().sorted(Comparator.comparing(it -> it.path().contains("{"))).toList()) {
      Handler handler = operation.handler().apply(handlers);
      routes.addHttpHandler(
          HandlerType.findOrCreate(operation.method()),
          operation.path(),
          ctx -> {
            ApiAuthorizer.grantOf(ctx)
                .ifPresent(grant -> authorize(grant, operation, ctx, handlers.storedSubscribers));
            ctx.header(VERSION_HEADER, handlers.version());
            handler.handle(ctx);
          });
    }
  }

  private static void authorize(
      Grant grant, Operation operation, Context ctx, StoredSubscribers subscribers) {
    if (operation.topicRights().stream().noneMatch(grant::hasForSomeTopics)) {
      grant.require(operation.right());
    }
    if (operation.path().startsWith("/api/v1/subscribers/{name}")) {
      grant.requireSubscriber(ctx.pathParam("name"));
    }
    ctx.queryParams("subscriber").forEach(name -> grant.requireUse(subscribers, name));
  }

  private static Operation read(
      String id, String route, String summary, Function<Handlers, Handler> handler) {
    return Operation.of(id, route, Right.READ, summary, handler);
  }

  private static Operation submit(
      String id, String route, String summary, Function<Handlers, Handler> handler) {
    return Operation.of(id, route, Right.SUBMIT, summary, handler);
  }

  private static Operation operate(
      String id, String route, String summary, Function<Handlers, Handler> handler) {
    return Operation.of(id, route, Right.OPERATE, summary, handler);
  }

  private static List<Operation> transactions() {
    return List.of(
        submit(
                "submit",
                "POST /api/v1/transactions",
                "Submit the body as a transaction",
                on -> on.transactions::submit)
            .with(Query.copyWait())
            .takes(TRANSACTION)
            .answers(202, TransactionJson.Submitted.class)
            .answers(200, TransactionJson.Submitted.class),
        submit(
                "submitBatch",
                "POST /api/v1/transactions/batch",
                "Submit many transactions",
                on -> on.batches::submit)
            .with(Query.copyWait())
            .takes(SUBMISSIONS)
            .answers(new Content.JsonArray(BatchJson.Outcome.class)),
        read(
                "readBatch",
                "GET /api/v1/transactions/batch",
                "Read deliveries with their bytes",
                on -> on.batches::read)
            .with(
                START,
                AFTER_HASH,
                oneOf(
                    "skipPruned",
                    List.of("true", "false"),
                    "Continue past pruned transactions, as after=0 does"),
                text("subscriber", "Read after the cursor that the node keeps under this name"),
                ACCEPT,
                ENVELOPES,
                number("limit", 1, BatchRoutes.MAX, "Most transactions"),
                number("wait", 0, BatchRoutes.MAX_WAIT, "Longest wait for one, in seconds"))
            .answers(DELIVERIES),
        read(
                "listTransactions",
                "GET /api/v1/transactions",
                "List stored transactions",
                on -> on.transactionList::list)
            .with(
                AFTER,
                SINCE,
                LAST,
                text("prefix", "Only those whose hash begins with these 6 to 64 hex digits"),
                text("q", "Search the plain transactions for this text, newest first"),
                number("before", 0, Long.MAX_VALUE, "With q: the value of next, unless that is 0"),
                number("limit", 1, StartPoint.Last.MAX, "Most transactions"),
                BODIES,
                BODY_BYTES)
            .answers(DeliveryJson.Page.class),
        read(
                "streamDeliveries",
                "GET /api/v1/transactions/stream",
                "Stream deliveries",
                on -> on.deliveries::open)
            .with(
                START,
                AFTER_HASH,
                SINCE,
                LAST,
                BODIES,
                BODY_BYTES,
                text("subscriber", "Name under which the node keeps the cursor"),
                ACCEPT,
                ENVELOPES,
                new Query(
                    "shared", Schemas.schema("type", "boolean"), "Share them with other streams"),
                new Query(
                    "gaps",
                    Schemas.schema("type", "boolean"),
                    "Also report a gap at once, as an event of its own"),
                new Query(
                    "raw",
                    Schemas.schema("type", "boolean"),
                    "Send bodies of up to 4 KiB as bytes, in a format that extends server-sent"
                        + " events"),
                TopicOperations.WINDOW,
                TopicOperations.AUTO_WINDOW,
                number(
                    "prefetch",
                    1,
                    SharingTerms.MAX_PREFETCH,
                    "Most transactions of a shared stream without acknowledgement"),
                number(
                    "ackSeconds",
                    1,
                    SharingTerms.MAX_ACK_SECONDS,
                    "Time for an acknowledgement on a shared stream"))
            .answers(DELIVERY_EVENTS),
        read(
                "getTransaction",
                "GET /api/v1/transactions/{hash}",
                "Read the bytes",
                on -> on.transactions::bytes)
            .forTopics()
            .answers(TRANSACTION),
        read(
                "getTransactionStatus",
                "GET /api/v1/transactions/{hash}/status",
                "How far it is",
                on -> on.transactions::status)
            .forTopics(Right.SUBMIT)
            .with(
                Stream.concat(Stream.of(Query.copyWait()), Stream.of(Query.ask()))
                    .toArray(Query[]::new))
            .answers(StatusJson.class),
        read(
                "listMessageIds",
                "GET /api/v1/transactions/{hash}/messages",
                "The IDs of an envelope's messages",
                on -> on.transactions::messageIds)
            .forTopics(Right.READ, Right.SUBMIT)
            .answers(PreviewJson.MessageIds.class),
        read(
                "getTrace",
                "GET /api/v1/transactions/{hash}/trace",
                "What this node saw of it",
                on -> on.trace::show)
            .with(Query.ask())
            .answers(TraceJson.class),
        read(
                "getHops",
                "GET /api/v1/transactions/{hash}/hops",
                "Where it is, by the answers of linked peers",
                on -> on.trace::hops)
            .answers(HopsJson.class));
  }

  private static List<Operation> files() {
    Query after = number("after", 0, Long.MAX_VALUE, "Last sequence before the file");
    Query through = number("through", 0, Long.MAX_VALUE, "Last sequence in the file");
    return List.of(
        read(
                "export",
                "GET /api/v1/transactions/export",
                "Write transactions to a file",
                on -> on.exports::export)
            .with(after, AFTER_HASH, through)
            .answers(FILE),
        read(
                "sketch",
                "GET /api/v1/transactions/sketch",
                "Write what the node has to a file",
                on -> on.sketches::sketch)
            .with(number("symbols", 1, SketchFile.MAX, "Number of coded symbols"))
            .answers(SKETCH),
        read(
                "bundle",
                "POST /api/v1/transactions/bundle",
                "Write what the sketch's node lacks",
                on -> on.sketches::bundle)
            .with(after, AFTER_HASH, through)
            .takes(SKETCH)
            .answers(FILE),
        read(
                "findMissing",
                "POST /api/v1/transactions/missing",
                "Return hashes without bytes here",
                on -> on.imports::missing)
            .takes(HASHES)
            .answers(HASHES),
        operate(
                "import",
                "POST /api/v1/transactions/import",
                "Store the transactions of a file",
                on -> on.imports::store)
            .with(oneOf("offer", List.of("all"), "Offer old ones to peers, too"))
            .takes(FILE)
            .answers(ImportJson.Imported.class));
  }

  private static List<Operation> subscribers() {
    return List.of(
        read(
                "listSubscribers",
                "GET /api/v1/subscribers",
                "List named subscribers",
                on -> on.subscribers::list)
            .answers(SubscriberJson.All.class),
        read(
                "acknowledge",
                "POST /api/v1/subscribers/{name}/ack",
                "Acknowledge deliveries",
                on -> on.subscribers::acknowledge)
            .forTopics()
            // It is not in the body, because the oldest nodes refuse unknown members there.
            .with(
                Query.number(
                    "rewoundAt",
                    0,
                    Long.MAX_VALUE,
                    "That of the deliveries, or 0; keeps the request from undoing a later rewind"))
            .takes(RequestJson.AcknowledgeRequest.class)
            .answers(SubscriberJson.Acknowledgement.class),
        read(
                "release",
                "POST /api/v1/subscribers/{name}/release",
                "Give deliveries of a shared subscriber back for a later attempt",
                on -> on.subscribers::release)
            .forTopics()
            .takes(RequestJson.ReleaseRequest.class)
            .answers(SubscriberJson.Release.class),
        submit(
                "judge",
                "POST /api/v1/subscribers/{name}/verdicts",
                "Record a verdict",
                on -> on.subscribers::judge)
            .with(new Query("gaveUp", Schemas.schema("type", "boolean"), "Has no effect"))
            .takes(RequestJson.VerdictRequest.class)
            .answers(SubscriberJson.Judged.class),
        read(
                "resumeSubscriber",
                "POST /api/v1/subscribers/{name}/resume",
                "Resume a suspended subscriber; one of transactions also needs a binding or"
                    + " operate",
                on -> on.subscribers::resume)
            .forTopics()
            .answers(SubscriberJson.Resumption.class),
        operate(
                "removeSubscriber",
                "DELETE /api/v1/subscribers/{name}",
                "Delete a subscriber",
                on -> on.subscribers::remove)
            .answers(SubscriberJson.Removal.class));
  }

  private static List<Operation> outbox() {
    return List.of(
        read("listQueue", "GET /api/v1/queue", "List the outbox", on -> on.outbox::queue)
            .with(AFTER, LIMIT)
            .answers(OutboxJson.Queue.class),
        read(
                "listDeadLetters",
                "GET /api/v1/dead-letters",
                "List dead letters",
                on -> on.outbox::list)
            .with(REASON, AFTER, LIMIT)
            .answers(OutboxJson.Letters.class),
        read(
                "exportDeadLetters",
                "GET /api/v1/dead-letters/export",
                "Export dead letters with their bytes",
                on -> on.outbox::export)
            .with(REASON)
            .answers(new Content.JsonLines(OutboxJson.Line.class)),
        read(
                "getDeadLetter",
                "GET /api/v1/dead-letters/{hash}",
                "Show a dead letter",
                on -> on.outbox::show)
            .answers(OutboxJson.One.class),
        operate(
                "retryDeadLetters",
                "POST /api/v1/dead-letters/retry",
                "Return dead letters to the outbox",
                on -> on.outbox::retry)
            .takes(RequestJson.SelectionRequest.class)
            .answers(OutboxJson.Change.class),
        operate(
                "discardDeadLetters",
                "POST /api/v1/dead-letters/discard",
                "Give dead letters up",
                on -> on.outbox::discard)
            .takes(RequestJson.SelectionRequest.class)
            .answers(OutboxJson.Change.class),
        operate(
                "drain",
                "POST /api/v1/drain",
                "Empty the outbox and end the node",
                on -> on.drain::drain)
            .mayTake(RequestJson.DrainRequest.class)
            .answers(new Content.JsonLines(DrainJson.Line.class)));
  }

  private static List<Operation> node() {
    return List.of(
        read("getStatus", "GET /api/v1/status", "State of the node", on -> on.status::status)
            .answers(NodeJson.Status.class),
        read(
                "getStorage",
                "GET /api/v1/storage",
                "Disk, retention and repairs",
                on -> on.status::storage)
            .answers(StorageJson.Storage.class),
        read("getHealth", "GET /api/v1/health", "Verdict and findings", on -> on.health::show)
            .answers(HealthJson.Answer.class),
        operate(
                "dismissFinding",
                "POST /api/v1/health/dismiss",
                "Dismiss a loss that was dealt with",
                on -> on.health::dismiss)
            .takes(RequestJson.DismissRequest.class)
            .answers(HealthJson.Dismissal.class),
        read(
                "getMetrics",
                "GET /api/v1/metrics",
                "Metrics under their original names",
                on -> on.health::metrics)
            .answers(Map.class),
        read("listEvents", "GET /api/v1/events", "List events", on -> on.events::list)
            .with(
                AFTER,
                number("before", 0, Long.MAX_VALUE, "Only events before this sequence"),
                number("limit", 1, EventRoutes.MAX, "Most events"),
                text("q", "Only events with this text in their code, kind, sentence or fields"),
                oneOf("kind", EventRoutes.KINDS, "Only this kind"),
                oneOf("severity", EventRoutes.SEVERITIES, "Only this severity"),
                oneOf("minSeverity", EventRoutes.SEVERITIES, "Only this severity and worse ones"),
                text("code", "Only this code"),
                text("without", "Leave out this code"))
            .answers(EventJson.Page.class),
        read("streamEvents", "GET /api/v1/events/stream", "Stream events", on -> on.events::stream)
            .with(
                AFTER,
                oneOf("kind", EventRoutes.KINDS, "Only this kind"),
                oneOf("severity", EventRoutes.SEVERITIES, "Only this severity"),
                oneOf("minSeverity", EventRoutes.SEVERITIES, "Only this severity and worse ones"),
                text("code", "Only this code"),
                text("without", "Leave out this code"))
            .answers(new Content.Events(Map.of("event", LoggedEvent.class))),
        read("getLogLevel", "GET /api/v1/log-level", "Show the log level", on -> on.logLevel::show)
            .answers(LogLevelJson.Shown.class),
        operate(
                "setLogLevel",
                "POST /api/v1/log-level",
                "Change the log level for a time",
                on -> on.logLevel::change)
            .takes(RequestJson.SetLogLevelRequest.class)
            .answers(LogLevelJson.Shown.class),
        read(
                "getConfiguration",
                "GET /api/v1/config",
                "Show the configuration",
                on -> on.dashboard::config)
            .answers(DashboardJson.Config.class),
        operate(
                "reloadConfiguration",
                "POST /api/v1/config/reload",
                "Read the configuration again",
                on -> on.reload::reload)
            .answers(ReloadJson.Answer.class),
        read(
                "getAddress",
                "GET /api/v1/address",
                "Address of the node, as peers see it",
                on -> on.address::show)
            .answers(AddressJson.Address.class),
        operate(
                "checkAddress",
                "POST /api/v1/address/check",
                "Look the address up again",
                on -> on.address::check)
            .answers(202, AddressJson.Address.class));
  }

  private static List<Operation> peers() {
    return List.of(
        read("listPeers", "GET /api/v1/peers", "List known peers", on -> on.peers::list)
            .with(
                oneOf("state", PeerState.words(), "Only peers in this state"),
                text("after", "\"next\" of the previous page"),
                LIMIT)
            .answers(PeerJson.Page.class),
        operate(
                "refreshPeers",
                "POST /api/v1/peers/refresh",
                "Check all peers",
                on -> on.peers::refresh)
            .answers(202, PeerJson.Refresh.class),
        operate(
                "pingPeer",
                "POST /api/v1/peers/{id}/ping",
                "Measure the latency of a peer",
                on -> on.peers::ping)
            .answers(PeerPingJson.Result.class),
        operate("removePeer", "DELETE /api/v1/peers/{id}", "Forget a peer", on -> on.peers::remove)
            .answers(PeerJson.Removal.class),
        read("listNames", "GET /api/v1/names", "List the names of peers", on -> on.peers::names)
            .answers(NameJson.All.class),
        read("listBans", "GET /api/v1/bans", "List bans", on -> on.bans::list)
            .answers(BanJson.Listed.class),
        operate("banPeer", "POST /api/v1/peers/{id}/ban", "Ban a peer", on -> on.bans::ban)
            .takes(RequestJson.BanRequest.class)
            .answers(BanJson.Made.class),
        operate("unbanPeer", "DELETE /api/v1/peers/{id}/ban", "Lift a ban", on -> on.bans::unban)
            .answers(BanJson.Lifted.class));
  }

  private static List<Operation> network() {
    return List.of(
        read("getNetwork", "GET /api/v1/network", "Show the network", on -> on.network::show)
            .answers(NetworkJson.Network.class),
        operate(
                "changeKey",
                "POST /api/v1/network/key",
                "Replace the key of this node",
                on -> on.network::changeKey)
            .answers(NetworkJson.Changed.class),
        read(
                "listMembers",
                "GET /api/v1/network/members",
                "List members",
                on -> on.network::members)
            .answers(NetworkJson.Members.class),
        read(
                "getNetworkStatus",
                "GET /api/v1/network/status",
                "List the health of all members, and their links",
                on -> on.networkStatus::show)
            .answers(NetworkStatusJson.Overview.class),
        operate(
                "removeMember",
                "POST /api/v1/network/members/{member}/remove",
                "Remove a member from the network",
                on -> on.network::remove)
            .mayTake(RequestJson.RemoveRequest.class)
            .answers(NetworkJson.Removed.class),
        operate(
                "changeRights",
                "POST /api/v1/network/members/{member}/rights",
                "Change the topics of a leaf",
                on -> on.network::changeRights)
            .takes(RequestJson.RightsRequest.class)
            .answers(NetworkJson.ChangedRights.class),
        read(
                "listInvitations",
                "GET /api/v1/network/invitations",
                "List invitations",
                on -> on.invitations::list)
            .answers(InvitationJson.Invitations.class),
        operate(
                "invite",
                "POST /api/v1/network/invitations",
                "Invite a node",
                on -> on.invitations::invite)
            .takes(RequestJson.InviteRequest.class)
            .answers(InvitationJson.Invited.class),
        operate(
                "withdrawInvitation",
                "POST /api/v1/network/invitations/{invitation}/withdraw",
                "Withdraw an invitation",
                on -> on.invitations::withdraw)
            .mayTake(RequestJson.OperatorRequest.class)
            .answers(InvitationJson.Invitations.class),
        operate(
                "takeOver",
                "POST /api/v1/network/authority",
                "Make this node the authority",
                on -> on.network::takeOver)
            .takes(RequestJson.TakeOverRequest.class)
            .answers(NetworkJson.Network.class),
        operate(
                "renewRoot",
                "POST /api/v1/network/root",
                "Renew the root certificate",
                on -> on.network::renewRoot)
            .mayTake(RequestJson.OperatorRequest.class)
            .answers(NetworkJson.Network.class));
  }

  private static List<Operation> dashboard() {
    return List.of(
        read(
                "getScoreboard",
                "GET /api/v1/scoreboard",
                "Success criteria, as measured here",
                on -> on.dashboard.criteria()::show)
            .answers(ScoreboardJson.Board.class),
        read(
                "getHistory",
                "GET /api/v1/history",
                "Counters of the last minutes or day",
                on -> on.dashboard::history)
            .with(oneOf("step", List.of("second", "minute"), "Time between samples"))
            .answers(DashboardJson.Columns.class),
        read(
                "streamLive",
                "GET /api/v1/live",
                "Stream changes for the dashboard",
                on -> on.dashboard.live()::open)
            .answers(LIVE_EVENTS),
        // A link and its session have the rights of the token that asks for them.
        read(
                "createSignInLink",
                "POST /api/v1/sign-in-links",
                "Create a link to sign in with",
                on -> on.dashboard.signIn()::link)
            .answers(201, SessionJson.Link.class),
        read(
                "signIn",
                "POST /api/v1/session",
                "Open a session of the dashboard",
                on -> on.dashboard.signIn()::open)
            .mayTake(RequestJson.SignInRequest.class)
            .answers(SessionJson.Opened.class),
        read(
                "signOut",
                "DELETE /api/v1/session",
                "End a session of the dashboard",
                on -> on.dashboard.signIn()::close)
            .answers(new Answer(204, Optional.empty())));
  }
}
