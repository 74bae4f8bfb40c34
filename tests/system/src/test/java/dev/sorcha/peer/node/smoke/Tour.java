package dev.sorcha.peer.node.smoke;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.Outsider;
import dev.sorcha.peer.node.released.Program;
import dev.sorcha.peer.node.released.Program.Node;
import dev.sorcha.peer.support.ReleasedData;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * One call of every command, route and gRPC method, each with its expected outcome. A new one needs
 * a line in the step whose state it requires.
 *
 * <p>The founder of a private network starts from released data, which has an outbox, a dead letter
 * and subscribers. It lives in the default data folder, so commands reach it without an option. A
 * member joins it later. A third node is in the open network, where any peer may call its peer
 * port.
 */
final class Tour implements AutoCloseable {

  private static final byte[] ORDER = "order".getBytes(UTF_8);

  private final Path folder;
  private final Program program;
  private final Observations seen;
  private final CommandCalls commands;
  private final HttpCalls http;
  private final GrpcCalls grpc;

  Tour(Path folder, Program program, Observations seen) throws Exception {
    this.folder = folder;
    this.program = program;
    this.seen = seen;
    this.commands = new CommandCalls(program, seen);
    this.http = new HttpCalls(folder, seen);
    this.grpc = new GrpcCalls(seen);
  }

  /** Returns everything that the product offers, and that the tour must therefore call. */
  List<String> required() throws Exception {
    return Stream.of(commands.required(), http.required(), grpc.required())
        .flatMap(List::stream)
        .toList();
  }

  void run() throws Exception {
    prepare();
    Node founder = program.startNode("peer-data", "--values prices");
    Node open = program.startNode("open", "");
    seen.called.add("command run");
    commandsWithoutANode();
    founder.awaitReady(1);
    seen.placeholders.put("FOUNDER_ADDRESS", founder.fact("peer"));
    commandsOfALoneNode();
    routesOfALoneNode(founder);
    methodsOfALoneNode(founder);
    topics(founder);
    values(founder);
    peerPort(open.awaitReady(1));
    Node member = join();
    callsBetweenPeers(founder);
    removals(founder);
    stop(founder, member, open);
  }

  private void prepare() throws Exception {
    Path data = ReleasedData.unpack("38fcef5", "stopped", folder);
    ReleasedData.forgetPeers(Files.move(data, folder.resolve("peer-data")));
    Files.write(folder.resolve("order"), ORDER);
    Files.write(folder.resolve("batch"), new byte[] {0, 0, 0, 2, 'h', 'i'});
    Files.writeString(folder.resolve("bulk"), "\0\10stock.eu\0\1\0\1k\0\1\0\0\0\0\0\3six");
    Files.write(folder.resolve("hashes"), new byte[32]);
    seen.placeholders.putAll(
        Map.of(
            "HASH", TxId.hash(ORDER).hex(),
            "DATA", Base64.getEncoder().encodeToString(ORDER),
            "DEAD", "2fa28f4a7c98e0952451dbbc5419c3dff716ad3d0cd7ddc628cbc6b20076bb31",
            "UNKNOWN", "5".repeat(64)));
  }

  /** A real run of {@code bench} needs 50 nodes and a minute, so it only checks its options. */
  private void commandsWithoutANode() throws Exception {
    commands.call(
        """
        0  demo --nodes 2 --transactions 2 --output json
        0  simulate --nodes 4 --transactions 1
        2  bench --nodes 1
        0  network create other --open --data-dir founded
        0  cert request --network acme --name lab-5 --data-dir applicant
        0  config check --config local.yaml --output json
        0  config show --config local.yaml --output json
        78 config check --config missing.yaml
        0  config schema
        0  completion bash
        0  manual
        0  help --all
        0  explain net.offline
        0  hash order
        0  version --output json
        3  status --data-dir nowhere
        """);
  }

  private void commandsOfALoneNode() throws Exception {
    commands.call(
        """
        0 submit order --output json
        0 backup saved --output json
        0 export all.sorcha --output json
        0 sketch own.sketch --symbols 256
        0 token add shop --rights read
        0 network close --data-dir founded
        0 network confirm-restore --data-dir founded
        0 log-level info --for 1m --output json
        """);
    commands.call(
        """
        0 restore saved --data-dir restored --output json
        0 check saved --output json
        0 import all.sorcha --output json
        0 bundle --for own.sketch own.bundle --output json
        0 watch --subscriber reader --after 32 --count 1 --output json
        0 outbox --output json
        0 dead --output json
        0 dead show $DEAD --output json
        0 dead export
        4 rescue all.sorcha
        6 invalid
        6 invalid retry
        0 dead retry --all --dry-run --output json
        0 subscribers --output json
        0 subscribers resume audit
        0 status --output json
        0 health --output json
        0 dismiss history.lost --output json
        0 events --code node-started --output json
        0 config reload --output json
        0 cert show --output json
        0 token list --output json
        0 dashboard --output json
        0 top --count 1
        4 tx $UNKNOWN
        """);
  }

  private void routesOfALoneNode(Node node) throws Exception {
    http.call(
        node,
        "telemetry",
        """
        200 GET /metrics
        200 GET /startupz
        200 GET /livez
        200 GET /readyz
        """);
    http.call(
        node,
        "api",
        """
        200 GET    /openapi.json
        302 GET    /
        302 GET    /admin
        200 GET    /admin/peers
        202 POST   /api/v1/transactions                      over HTTP
        200 POST   /api/v1/transactions/batch                @batch
        200 GET    /api/v1/transactions/batch?after=32
        200 GET    /api/v1/transactions/stream?after=32
        200 GET    /api/v1/transactions/$HASH
        200 GET    /api/v1/transactions/$HASH/status
        200 GET    /api/v1/transactions/$HASH/trace
        200 GET    /api/v1/transactions/export?after=32
        200 GET    /api/v1/transactions/sketch?symbols=256
        200 POST   /api/v1/transactions/bundle               @own.sketch
        200 POST   /api/v1/transactions/missing              @hashes
        200 POST   /api/v1/transactions/import               @all.sorcha
        200 GET    /api/v1/subscribers
        200 POST   /api/v1/subscribers/billing/ack           {"sequence":5}
        200 POST   /api/v1/subscribers/audit/extend          {"sequences":[5]}
        200 POST   /api/v1/subscribers/audit/release         {"sequences":[5]}
        200 POST   /api/v1/subscribers/billing/verdicts      {"hash":"$HASH","accepted":true}
        200 POST   /api/v1/subscribers/billing/resume
        409 POST   /api/v1/validation
        409 GET    /api/v1/validation/$UNKNOWN
        409 GET    /api/v1/invalid
        409 POST   /api/v1/invalid/retry
        200 GET    /api/v1/queue
        200 GET    /api/v1/dead-letters
        200 GET    /api/v1/dead-letters/export
        200 GET    /api/v1/dead-letters/$DEAD
        200 POST   /api/v1/dead-letters/retry                {"reason":"matches none"}
        200 POST   /api/v1/dead-letters/discard              {"reason":"matches none"}
        200 GET    /api/v1/status
        200 GET    /api/v1/storage
        200 GET    /api/v1/health
        200 POST   /api/v1/health/dismiss                    {"code":"delivery.gap"}
        200 GET    /api/v1/metrics
        200 GET    /api/v1/events
        200 GET    /api/v1/events/stream?after=0&code=node-started
        200 GET    /api/v1/log-level
        200 POST   /api/v1/log-level                         {"level":"info","seconds":60}
        200 GET    /api/v1/config
        200 POST   /api/v1/config/reload
        200 GET    /api/v1/address
        202 POST   /api/v1/address/check
        200 POST   /api/v1/peers/$UNKNOWN/ban                {"seconds":60}
        200 GET    /api/v1/bans
        200 DELETE /api/v1/peers/$UNKNOWN/ban
        200 GET    /api/v1/network
        200 GET    /api/v1/network/members
        200 GET    /api/v1/network/status
        200 POST   /api/v1/network/invitations               {"name":"lab-6"}
        200 GET    /api/v1/network/invitations
        200 POST   /api/v1/network/invitations/lab-6/withdraw
        409 POST   /api/v1/network/members/nobody/rights     {"publish":[]}
        200 POST   /api/v1/network/root
        409 POST   /api/v1/network/authority                 {"key":"none"}
        200 GET    /api/v1/scoreboard
        200 GET    /api/v1/history
        200 GET    /api/v1/live
        201 POST   /api/v1/sign-in-links
        200 POST   /api/v1/session
        204 DELETE /api/v1/session
        """);
  }

  private void methodsOfALoneNode(Node node) throws Exception {
    grpc.call(
        node,
        """
        OK Health/Check
        OK Health/Watch
        OK ServerReflection/ServerReflectionInfo {"listServices":""}
        OK NodeService/Submit             {"data":"$DATA"}
        OK NodeService/SubmitParts        {"data":"$DATA"}
        OK NodeService/SubmitStream       {"data":"$DATA"}
        OK NodeService/SubmitBatches      {"data":["$DATA"]}
        OK NodeService/GetStatus          {"hash":"$HASH"}
        OK NodeService/Get                {"hash":"$HASH"}
        OK NodeService/GetParts           {"hash":"$HASH"}
        OK NodeService/Subscribe          {"after":32}
        OK NodeService/SubscribeBatches   {"after":32}
        OK NodeService/Acknowledge        {"subscriber":"billing","sequence":5}
        OK NodeService/Extend             {"subscriber":"audit","sequences":[5]}
        OK NodeService/Release            {"subscriber":"audit","sequences":[5]}
        OK NodeService/Judge              {"subscriber":"audit","hash":"$HASH","accepted":true}
        OK NodeService/ListSubscribers
        OK NodeService/ResumeSubscriber   {"name":"audit"}
        OK NodeService/ListQueue
        OK NodeService/ListDeadLetters
        OK NodeService/RetryDeadLetters   {"reason":"matches none"}
        OK NodeService/DiscardDeadLetters {"reason":"matches none"}
        OK NodeService/GetNode
        """);
  }

  private void topics(Node node) throws Exception {
    JsonMapper json = JsonMapper.shared();
    commands.call("0 publish stock.eu five --header source=till --output json");
    JsonNode message =
        json.readTree(
            commands.output(
                "0 subscribe stock.eu --subscriber till --after 0 --count 1 --output json"));
    seen.placeholders.put("ENVELOPE", message.required("envelope").asString());
    seen.placeholders.put("POSITION", message.required("position").asString());
    http.call(
        node,
        "api",
        """
        202 POST /api/v1/topics/stock.eu/messages            four
        202 POST /api/v1/topics/stock.eu/batch               {"messages":[{"text":"five"}]}
        202 POST /api/v1/topics/command/expiring?expiresAt=1000000000000 close
        200 GET  /api/v1/topics
        200 POST /api/v1/messages                            @bulk
        200 GET  /api/v1/topics/waiting
        200 POST /api/v1/topics/release                      {"topics":"stock.*"}
        200 GET  /api/v1/messages?topics=stock.*
        200 GET  /api/v1/messages/search?q=four
        200 GET  /api/v1/transactions/$ENVELOPE/messages
        200 GET  /api/v1/messages/stream?after=0
        200 POST /api/v1/subscribers/till/rejections         {"position":$POSITION}
        200 GET  /api/v1/subscribers/till/rejections
        200 POST /api/v1/subscribers/till/rejections/retry   {"all":true}
        200 POST /api/v1/subscribers/till/rejections/discard {"all":true}
        200 POST /api/v1/subscribers/till/topics             {"topics":["*"]}
        200 POST /api/v1/subscribers/till/move               {"to":"oldest"}
        200 POST /api/v1/subscribers/till/failures           {"sequence":$POSITION,"error":"no article"}
        200 POST /api/v1/subscribers/till/skip               {}
        200 GET  /api/v1/transactions?last=3&bodies=true
        """);
    grpc.call(
        node,
        """
        OK NodeService/Publish           {"topic":"orders","messages":[{"payload":"$DATA"}]}
        OK NodeService/PublishStream     {"topic":"orders","messages":[{"payload":"$DATA"}]}
        OK NodeService/SubscribeMessages {"topics":["orders"],"after":0}
        OK NodeService/RejectMessage     {"subscriber":"till","position":$POSITION,"reason":"old"}
        OK NodeService/ReportFailure     {"subscriber":"till","sequence":$POSITION,"error":"no article"}
        OK NodeService/ChangeSubscriberTopics {"name":"till","topics":["*"]}
        OK NodeService/ListTopics
        """);
    commands.call(
        """
        0 topics --output json
        0 topics waiting --output json
        0 topics release stock.eu --output json
        0 topics save $ENVELOPE envelope
        0 subscribers rejected till --output json
        0 subscribers show till --output json
        0 list --output json
        0 get $ENVELOPE --output json
        """);
    commands.call(
        """
        0 topics verify envelope --output json
        0 subscribers discard till --all --output json
        """);
    commands.call("0 subscribers topics till * --output json");
    commands.call("0 subscribers rewind till --oldest --output json");
    commands.call("0 subscribers skip till --output json");
    commands.call("0 subscribers retry till --output json");
  }

  private void values(Node node) throws Exception {
    http.call(
        node,
        "api",
        """
        200 PUT   /api/v1/values/prices {"values":{"tea":"250"}}
        200 PATCH /api/v1/values/prices {"values":{"milk":"110"}}
        200 GET   /api/v1/values/prices
        200 GET   /api/v1/values
        200 DELETE /api/v1/values/prices
        """);
    Files.writeString(folder.resolve("prices.csv"), "tea,260\nmilk,110\n");
    commands.call("0 values replace prices prices.csv --output json");
    commands.call(
        """
        0 values set prices tea 270 --output json
        0 values delete prices milk --output json
        0 values get prices tea --output json
        0 values list prices --output json
        0 values list --output json
        0 values watch prices --count 1 --output json
        """);
    commands.call("0 values drop prices --output json");
  }

  /** The member's calls of the founder cover what this node must refuse. */
  private void peerPort(Node node) throws Exception {
    URI address = URI.create("peer://" + node.fact("peer"));
    http.call(node, "api", "202 POST /api/v1/transactions @order");
    try (Outsider peer =
        new Outsider(
            folder.resolve("stranger"), new PeerAddress(address.getHost(), address.getPort()))) {
      seen.placeholders.put(
          "PEER_INFO", "{\"address\":\"127.0.0.1\",\"port\":%d}".formatted(address.getPort()));
      http.call(
          peer,
          """
          200 POST /api/v1/peers/register       {"peerInfo":$PEER_INFO}
          200 GET  /api/v1/peers/list
          200 GET  /api/v1/peers/ping
          200 POST /api/v1/transactions/notify  {"transactionHash":"$HASH","transactionSize":5}
          200 POST /api/v1/peers/statements     {}
          200 GET  /api/v1/transactions/$HASH
          """);
      grpc.call(
          peer.grpc(),
          """
          OK PeerDiscovery/RegisterPeer {"peerInfo":$PEER_INFO}
          OK PeerDiscovery/GetPeerList
          OK PeerDiscovery/Ping
          OK TransactionDistribution/NotifyTransaction {"transactionHash":"$HASH","transactionSize":5}
          OK TransactionDistribution/GetTransaction    {"transactionHash":"$HASH"}
          OK TransactionDistribution/StreamTransaction {"transactionHash":"$HASH"}
          OK PeerCommunication/SendMessage {"messageType":"HEARTBEAT"}
          OK PeerCommunication/Stream      {"messageType":"HEARTBEAT"}
          OK PeerMembership/SyncStatements
          OK PeerMembership/Refuse
          FAILED_PRECONDITION PeerMembership/Join
          FAILED_PRECONDITION PeerMembership/Renew
          FAILED_PRECONDITION PeerMembership/Locate
          OK PeerMembership/RelayToAuthority
          UNIMPLEMENTED PeerCopies/Confirm
          """);
    }
  }

  private Node join() throws Exception {
    String invited =
        commands.output("0 network invite --name lab-4 --address $FOUNDER_ADDRESS --output json");
    String invitation = JsonMapper.shared().readTree(invited).required("invitation").asString();
    commands.call("2 network join acme:cut-off");
    Node member = program.startNode("member", "--join " + invitation).awaitReady(1);
    seen.placeholders.put("MEMBER", member.fact("id"));
    commands.call("0 submit order --wait custody --timeout 100s --output json");
    return member;
  }

  private void callsBetweenPeers(Node node) throws Exception {
    commands.call("0 network invite --name site --uses 2 --output json");
    commands.call("0 network invitations --output json");
    commands.call(
        """
        0 peers --output json
        0 peers refresh --output json
        0 ping $MEMBER --count 1 --output json
        0 tx $HASH --output json
        0 trace $HASH --output json
        0 network --output json
        0 members --certificates --output json
        0 network rights --output json
        0 members --output json
        0 network withdraw site --output json
        0 network take-over --key peer-data/network/ca.key --output json
        0 network renew-root --output json
        1 netcheck --timeout 1 --output json
        0 peers ban $UNKNOWN --for 1h --output json
        """);
    http.call(
        node,
        "api",
        """
        200 GET  /api/v1/peers
        200 GET  /api/v1/names
        202 POST /api/v1/peers/refresh
        200 POST /api/v1/peers/$MEMBER/ping
        200 GET  /api/v1/transactions/$HASH/hops
        """);
    grpc.call(
        node,
        """
        OK NodeService/ListPeers
        OK NodeService/RefreshPeers
        """);
  }

  private void removals(Node node) throws Exception {
    commands.call(
        """
        0 peers unban $UNKNOWN --output json
        0 peers rm $MEMBER --dry-run --output json
        0 dead discard --all --output json
        0 subscribers rm reader
        0 token rm shop
        0 network remove lab-2 --reason retired --output json
        """);
    http.call(
        node,
        "api",
        """
        200 DELETE /api/v1/subscribers/billing
        404 DELETE /api/v1/peers/$UNKNOWN
        """);
    grpc.call(
        node,
        """
        OK        NodeService/RemoveSubscriber {"name":"audit"}
        NOT_FOUND NodeService/RemovePeer       {"id":"$UNKNOWN"}
        """);
  }

  private void stop(Node founder, Node member, Node open) throws Exception {
    commands.call("0 network change-key --data-dir member");
    http.call(member.awaitReady(2), "api", "200 POST /api/v1/network/key");
    member.awaitReady(3);
    grpc.call(open, "OK NodeService/Drain {\"atMost\":1}");
    commands.call("0 drain --data-dir member --output json");
    http.call(
        founder,
        "api",
        """
        200 POST /api/v1/network/members/lab-4/remove
        200 POST /api/v1/drain {"atMostMillis":1}
        """);
    for (Node node : List.of(founder, member, open)) {
      seen.expect(node.run().arguments(), 0, node.run().exitCode(), node.run().err());
    }
  }

  @Override
  public void close() {
    grpc.close();
  }
}
