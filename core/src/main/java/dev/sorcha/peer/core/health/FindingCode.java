package dev.sorcha.peer.core.health;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Every finding that there is. The word is stable: scripts, alerts and runbooks refer to it.
 *
 * <p>A finding that is a consequence of another one is not shown while that one holds. It is shown
 * from the time on that it has held without a break, so that a moment is no alarm.
 */
public enum FindingCode {
  NODE_LOOP_SILENT(
      "node.loop-silent",
      Severity.CRITICAL,
      Duration.ZERO,
      "Event loop is stuck",
      "The node's event loop has not run for 10 seconds. The node sends, accepts and answers"
          + " nothing.",
      "restart the node, and report its log",
      List.of()),
  STORAGE_STOPPED(
      "storage.stopped",
      Severity.CRITICAL,
      Duration.ZERO,
      "Database writer has stopped",
      "The thread that writes the database has ended. The node accepts and delivers nothing.",
      "check the log and the disk, then restart the node",
      List.of("node.loop-silent")),
  DISK_LOW(
      "disk.low",
      Severity.CRITICAL,
      Duration.ZERO,
      "Disk is almost full",
      "The node refuses submissions and bodies from peers. Accepted transactions are kept and"
          + " still sent.",
      "free space on the disk of the data folder; the node recovers by itself",
      List.of()),
  STORAGE_FAILED(
      "storage.failed",
      Severity.CRITICAL,
      Duration.ZERO,
      "Database cannot be written",
      "Writes fail or hang, so the node accepts no submissions. It recovers by itself when the"
          + " disk works again.",
      "check the log, the disk and the permissions of the data folder",
      List.of("disk.low", "storage.stopped", "storage.displaced")),
  STORAGE_DISPLACED(
      "storage.displaced",
      Severity.CRITICAL,
      Duration.ZERO,
      "Data folder was deleted or replaced",
      "A restart would not find what the node writes. The node refuses submissions and still"
          + " relays.",
      "put the folder back, and the node recovers by itself; if the folder is gone, restart the"
          + " node",
      List.of()),
  STORAGE_LOST(
      "storage.lost",
      Severity.WARNING,
      Duration.ZERO,
      "Database of earlier starts is missing",
      "The node began a new database or opened an old copy. Transactions of earlier starts are"
          + " missing, and sequences continue after the old ones.",
      "check that the disk of the old database is mounted; to use the old database, stop the node,"
          + " put the file back and start the node",
      List.of()),
  STORAGE_UNUSED(
      "storage.unused",
      Severity.WARNING,
      Duration.ZERO,
      "An unused database holds transactions",
      "The node neither delivers nor sends them, and its backups lack them. Some may never have"
          + " reached a peer.",
      "run 'sorcha-peer rescue FILE', which imports them, submits the outbox and the dead letters"
          + " again, and moves that database aside",
      List.of()),
  STORAGE_ELSEWHERE(
      "storage.elsewhere",
      Severity.INFO,
      Duration.ZERO,
      "Database is not where the settings say",
      "After a restore or a change of PersistencePath, the node continues with the database that"
          + " it has. Nothing is lost.",
      "set OfflineMode.PersistencePath to where the database is; or first rescue any database at"
          + " the place in the settings, then stop the node and move its database there with the"
          + " files named after it",
      List.of()),
  STORAGE_DAMAGED(
      "storage.damaged",
      Severity.CRITICAL,
      Duration.ZERO,
      "Stored transactions are damaged",
      "The node cannot serve their bytes and asks its peers for them. Subscribers wait for the"
          + " repair, and are then told of a gap.",
      "check the disk; if no peer has the transactions, submit them again or import an export"
          + " that has them; publish messages again under a new idempotency key",
      List.of()),
  STORAGE_REPAIRED(
      "storage.repaired",
      Severity.INFO,
      Duration.ZERO,
      "Stored data was damaged",
      "It is repaired, or has been pruned since. Whatever was replaced is in tx_queue.db.damaged.",
      "check the disk, then delete the folder tx_queue.db.damaged if there is one",
      List.of()),
  DISK_FILLING(
      "disk.filling",
      Severity.WARNING,
      Duration.ZERO,
      "Disk is filling up",
      "The node works. It refuses submissions when the disk is almost full.",
      "free space on the disk of the data folder, or use a larger disk",
      List.of("disk.low")),
  VALIDATOR_ABSENT(
      "validator.absent",
      Severity.CRITICAL,
      Duration.ZERO,
      "Validator is not working",
      "For 10 seconds, no validator has called, or the oldest transaction has had no verdict. The"
          + " node refuses submissions, and fetches neither transactions nor messages.",
      "start the validator. If it runs, it hangs or fails: read its log, and restart it. The node"
          + " then catches up by itself",
      List.of("node.loop-silent")),
  VALIDATOR_FAILED(
      "validator.failed",
      Severity.WARNING,
      Duration.ZERO,
      "Validator has failed on transactions",
      "The node has not stored them, but keeps copies in the folder set-aside.",
      "'sorcha-peer invalid' shows the errors; correct the validator, and run 'sorcha-peer invalid"
          + " retry'",
      List.of()),
  VALIDATOR_DISAGREES(
      "validator.disagrees",
      Severity.WARNING,
      Duration.ZERO,
      "A member has sent invalid transactions",
      "Within the last hour, this node's validator has rejected what a member had stored. That"
          + " member has no validator, or one of the two is wrong.",
      "'sorcha-peer invalid' shows the peers and reasons; if this node's validator was wrong,"
          + " correct it, and run 'sorcha-peer invalid retry'",
      List.of()),
  NODE_STARTING(
      "node.starting",
      Severity.INFO,
      Duration.ofSeconds(10),
      "Starting",
      "The node does not accept submissions yet.",
      "wait; the log names the current stage",
      List.of("node.loop-silent")),
  NODE_DRAINING(
      "node.draining",
      Severity.INFO,
      Duration.ZERO,
      "Draining",
      "The node refuses submissions. It stops when its outbox is empty or the timeout expires.",
      "submit at another node; only a restart ends a drain",
      List.of()),
  NET_CONNECTING(
      "net.connecting",
      Severity.INFO,
      Duration.ZERO,
      "Connecting",
      "The node has started and has not reached a peer yet.",
      "wait; 'sorcha-peer health --wait 60' returns when the node has connected",
      List.of("node.loop-silent", "network.removed", "network.refused", "clock.wrong")),
  IDENTITY_SHARED(
      "identity.shared",
      Severity.WARNING,
      Duration.ZERO,
      "Two nodes use this identity",
      "Another process runs with a copy of this node's key. Peers keep one link per key, so the"
          + " two nodes take turns, and each of them receives transactions late.",
      "stop one of the two nodes, delete node.key and node.crt in its data folder, and start it"
          + " again: it gets a new identity and keeps its transactions. With Security.AllowedPeers,"
          + " add its new ID there; with Security.CertificatePath, give it a certificate for a new"
          + " key",
      List.of()),
  BOOTSTRAP_OTHER_KEY(
      "bootstrap.other-key",
      Severity.WARNING,
      Duration.ZERO,
      "Bootstrap node has another key",
      "The node at a bootstrap address has a different key than at the first contact. The node does"
          + " not connect to it: another node may have taken its place.",
      "if that node was replaced on purpose, accept its new key: 'sorcha-peer peers rm ID' with"
          + " the old id",
      List.of()),
  NETWORK_REMOVED(
      "network.removed",
      Severity.CRITICAL,
      Duration.ZERO,
      "Removed from the network",
      "The authority of the private network has removed this node. All members refuse its key.",
      "ask whoever manages the network; to join again, stop the node and run"
          + " 'sorcha-peer network join' with a new invitation",
      List.of()),
  NETWORK_OTHER(
      "network.other",
      Severity.WARNING,
      Duration.ZERO,
      "A peer belongs to another network",
      "This node and that peer name different networks. They exchange no addresses and no"
          + " transactions.",
      "correct the bootstrap address, or the key Network of one of the two nodes",
      List.of()),
  NETWORK_REFUSED(
      "network.refused",
      Severity.WARNING,
      Duration.ZERO,
      "Peers refuse this node",
      "Peers do not accept this node's certificate or key. It cannot connect to them.",
      "give this node a certificate that its peers accept, by an invitation or in"
          + " Security.CertificatePath; 'sorcha-peer cert show' shows the present one",
      List.of("network.removed", "clock.wrong")),
  PEER_TOO_OLD(
      "peer.too-old",
      Severity.WARNING,
      Duration.ZERO,
      "Peers are too old to link",
      "This node refuses links with versions before 0.5.0, so it cannot catch up with those peers.",
      "upgrade those peers to version 0.5.0 or later; their data folders stay valid",
      List.of()),
  AUTHORITY_UNREACHABLE(
      "network.authority-unreachable",
      Severity.WARNING,
      Duration.ofSeconds(30),
      "The network's authority cannot be reached",
      "Members keep exchanging transactions until their certificates expire, but nobody can join,"
          + " renew a certificate or be removed.",
      "start that node again, or add its new address to BootstrapNodes if it has moved; if it is"
          + " lost for good, run 'sorcha-peer network take-over --key FILE' on one member, with"
          + " the copy of ca.key",
      List.of(
          "network.removed",
          "network.other",
          "network.refused",
          "node.loop-silent",
          "clock.wrong")),
  ROOT_EXPIRING(
      "network.root-expiring",
      Severity.WARNING,
      Duration.ZERO,
      "The network's root certificate needs renewal",
      "No member's certificate lasts longer than the root, so all links end when it expires. The"
          + " authority should have renewed it by itself.",
      "give the authority its key and run 'sorcha-peer network renew-root' there; the members adopt"
          + " the new root by themselves",
      List.of("clock.wrong")),
  UNCONFIRMED(
      "network.unconfirmed",
      Severity.WARNING,
      // A member that is running links within this time.
      Duration.ofSeconds(10),
      "Restored node waits for another full member",
      "Its member list may lack a removal or a withdrawn right, so it serves no leaves and makes no"
          + " invitations. It still accepts messages, also from leaves.",
      "start another full member; if none will return, repeat the removals and changes of rights"
          + " since the backup, and run 'sorcha-peer network confirm-restore' on this machine",
      List.of()),
  DUPLICATE_NAME(
      "network.duplicate-name",
      Severity.WARNING,
      Duration.ZERO,
      "Members share a name",
      "They all work, but the name no longer identifies one machine. This happens if two nodes"
          + " admitted members without being connected.",
      "compare them in 'sorcha-peer members --certificates --wide', and run 'sorcha-peer network"
          + " remove ID' on the authority for the one that should not have the name",
      List.of()),
  SEVERAL_KEYS(
      "network.several-keys",
      Severity.WARNING,
      // The statements of an ordinary key change may arrive one by one.
      Duration.ofMinutes(1),
      "A member has several valid keys",
      "A restored or disconnected authority has changed a key that was already replaced. Peers"
          + " accept both new keys, and one may belong to somebody who has stolen the old one.",
      "run 'sorcha-peer network invite --name NAME --replace' on the authority, which ends all of"
          + " these keys, and join the rightful machine with that invitation",
      List.of()),
  BOOTSTRAP_FAILING(
      "bootstrap.failing",
      Severity.WARNING,
      Duration.ofSeconds(15),
      "No bootstrap node answers",
      "No configured bootstrap node can be reached. A node without other peers stays alone, and"
          + " a node that loses its peers cannot find new ones.",
      "check the addresses after --bootstrap or in BootstrapNodes; with 'sorcha-peer log-level"
          + " debug' the log says why each of them fails",
      List.of(
          "bootstrap.other-key",
          "network.removed",
          "network.other",
          "network.refused",
          "node.loop-silent",
          "network.authority-unreachable",
          "clock.wrong")),
  NET_NO_FREE_LINK(
      "net.no-free-link",
      Severity.CRITICAL,
      Duration.ofSeconds(15),
      "No peer has a free link",
      "Peers answer, but have as many links as they accept. The node receives nothing, and keeps"
          + " submissions on disk. It tries again every few minutes.",
      "raise Communication.MaxInboundLinks on those peers, add a node that others can dial, or let"
          + " peers dial this one",
      List.of("node.loop-silent")),
  NET_OFFLINE(
      "net.offline",
      Severity.CRITICAL,
      Duration.ofSeconds(15),
      "No peer can be reached",
      "Submissions are kept on disk and sent when a peer answers. The node receives nothing,"
          + " except from its leaves.",
      "check the network and the firewall of this machine; 'sorcha-peer peers --wide' says why each"
          + " peer fails, and 'sorcha-peer peers rm ID' forgets one that will not return",
      List.of(
          "net.no-free-link",
          "peer.too-old",
          "bootstrap.failing",
          "bootstrap.other-key",
          "network.removed",
          "network.other",
          "network.refused",
          "identity.shared",
          "node.loop-silent",
          "clock.wrong")),
  NET_PARTITION(
      "net.partition-suspected",
      Severity.CRITICAL,
      Duration.ZERO,
      "Cut off from a part of the network",
      "Many peers stopped answering at the same time, or there are other signs of a partition. The"
          + " node removes no peer during a partition, and fetches what it missed afterwards.",
      "look for what those peers have in common: a router, a provider, a firewall rule",
      List.of("net.offline")),
  NET_SILENT(
      "net.silent",
      Severity.WARNING,
      Duration.ZERO,
      "Many peers are silent",
      "At least a third of the connected peers have missed a ping. Either they have"
          + " stopped, or the network between them and this node is broken.",
      "'sorcha-peer peers' shows which peers are silent; check these machines and the network",
      List.of("net.partition-suspected", "net.offline")),
  PEER_GONE(
      "peer.gone",
      Severity.WARNING,
      Duration.ofSeconds(30),
      "Peers are gone",
      "These peers are down or cannot be reached, and this node knows of no clean stop. It keeps"
          + " retrying them, and lists them for 72 hours.",
      "start these nodes again; 'sorcha-peer peers rm ID' forgets one that does not come back",
      List.of("net.offline", "net.partition-suspected")),
  NET_DEGRADED(
      "net.degraded",
      Severity.WARNING,
      Duration.ofSeconds(30),
      "Fewer peers than wanted",
      "The node works. With fewer peers it receives transactions later, and is cut off sooner.",
      "'sorcha-peer peers' shows which peers do not answer, and why; 'sorcha-peer peers"
          + " refresh' tries all of them again",
      List.of(
          "peer.gone",
          "net.silent",
          "net.partition-suspected",
          "net.offline",
          "identity.shared",
          "network.authority-unreachable")),
  NET_STANDALONE(
      "net.standalone",
      Severity.INFO,
      Duration.ofSeconds(10),
      "Standalone",
      "No other bootstrap node is configured, and no full node has connected. Submissions stay on"
          + " this node, except that leaves read their topics.",
      "name a bootstrap node with --bootstrap HOST:PORT, or let another node name this one; nodes"
          + " on other machines can do that only in a private network or with Security.Trust",
      List.of("node.loop-silent", "node.starting")),
  NET_SMALL(
      "net.small-network",
      Severity.INFO,
      Duration.ofMinutes(1),
      "Network is smaller than MinHealthyPeers",
      "In a network this small, the node counts as online when it reaches all its peers.",
      "lower MinHealthyPeers to the number of other nodes, or name more bootstrap nodes",
      List.of("net.offline", "net.degraded", "peer.gone")),
  DISCOVERY_STALE(
      "discovery.stale",
      Severity.WARNING,
      Duration.ZERO,
      "Peer discovery is stale",
      "No peer has answered a request for its peer list for a long time, so the node does not"
          + " find new peers.",
      "'sorcha-peer peers refresh' asks all peers again; 'sorcha-peer peers' shows which do not"
          + " answer",
      List.of("net.offline", "net.partition-suspected", "bootstrap.failing", "net.standalone")),
  HUB_UNKNOWN(
      "discovery.hub-unknown",
      Severity.INFO,
      Duration.ofMinutes(1),
      "This leaf knows no second hub",
      "The member list has another full member, but the leaf has no working address for it, and"
          + " cannot fail over. It keeps asking its hub.",
      "start that member, and run 'sorcha-peer netcheck --inbound' there to see whether it can be"
          + " dialled",
      List.of("net.offline")),
  PROTO_FALLBACK(
      "proto.fallback-majority",
      Severity.WARNING,
      Duration.ofMinutes(1),
      "Most peers are on a fallback transport",
      "These peers offer no streams, or streams to them fail. The node uses single calls, which are"
          + " slower.",
      "'sorcha-peer netcheck' shows how each peer is reached and what would improve that, and"
          + " 'sorcha-peer peers --wide' what was tried",
      List.of("net.offline", "proto.one-way")),
  PROTO_ONE_WAY(
      "proto.one-way",
      Severity.WARNING,
      Duration.ofMinutes(1),
      "Peers answer, but none calls back",
      "Without a stream, a peer must call this node to announce or fetch a transaction. None has"
          + " called, so nothing passes in either direction. Accepted transactions wait in the"
          + " outbox.",
      "let peers dial this node's port, and check NetworkAddress.ExternalAddress",
      List.of("net.offline")),
  PROTO_LINKS_CUT(
      "proto.links-cut",
      Severity.WARNING,
      Duration.ofSeconds(15),
      "Links are cut again and again",
      "Something between the nodes ends each connection within seconds. The node dials again and"
          + " continues where it stopped. Nothing is lost, but delivery is slower, and stalls if"
          + " connections last only a few round trips.",
      "raise the time limit for connections in the proxy, load balancer or firewall",
      List.of()),
  PROTO_INDIRECT(
      "proto.indirect",
      Severity.INFO,
      Duration.ofSeconds(30),
      "Some peers are not on a direct stream",
      "A stream has every feature, also over REST, a proxy or a wss:// address. Without one, a node"
          + " is slower and may not catch up after an absence.",
      "nothing needs to be done for a stream; 'sorcha-peer netcheck' lists every peer",
      List.of("net.offline", "proto.one-way")),
  VERSION_MIX(
      "peer.version-mix",
      Severity.INFO,
      Duration.ofMinutes(1),
      "Peers run other versions",
      "Linked peers understand each other. A new feature is not used with an older peer.",
      "finish the upgrade when it is convenient",
      List.of()),
  ADDR_UNREACHABLE(
      "addr.unreachable",
      Severity.INFO,
      Duration.ZERO,
      "Peers cannot dial this node",
      "The node takes part over the links that it opens itself. Two such nodes cannot connect"
          + " to each other.",
      "'sorcha-peer netcheck --inbound' says what to change",
      List.of("net.offline")),
  ADDR_CHANGED(
      "addr.changed",
      Severity.INFO,
      Duration.ZERO,
      "Node address has changed",
      "Peers are told at once. Configurations that name the old address do not find this node.",
      "if other nodes name this one as a bootstrap node, give them the new address",
      List.of()),
  ADDR_STUN_BLOCKED(
      "addr.stun-blocked",
      Severity.INFO,
      Duration.ofSeconds(30),
      "No STUN server answers",
      "The node cannot ask for its external address. Peers still report it.",
      "allow outgoing UDP to these servers, name others in NetworkAddress.StunServers, or set"
          + " it to [] and set NetworkAddress.ExternalAddress",
      List.of("net.offline")),
  FANOUT_TOO_SMALL(
      "gossip.fanout-too-small",
      Severity.INFO,
      Duration.ofSeconds(30),
      "FanoutFactor limits announcements",
      "Announcements may miss a node. Nothing is lost: it receives the transaction some seconds"
          + " later, when neighbours compare what they have.",
      "if those seconds matter, remove FanoutFactor, so that the node chooses it",
      List.of()),
  DEDUP_SATURATED(
      "dedup.saturated",
      Severity.INFO,
      Duration.ofMinutes(1),
      "Duplicate filter is saturated",
      "The filter recognises fewer new transactions than it should, so the node looks more of"
          + " them up on disk. Nothing is lost.",
      "report this as a defect: each filter is sized for its segment and should never be this full",
      List.of()),
  QUEUE_STUCK(
      "queue.stuck",
      Severity.WARNING,
      Duration.ZERO,
      "A submission has waited too long for copies",
      "A message or transaction is on this node's disk, but too few peers have confirmed a copy"
          + " within 15 minutes. It stays in the outbox while the node tries to deliver it.",
      "'sorcha-peer outbox' shows what is waiting, and why",
      List.of(
          "net.offline",
          "net.standalone",
          "bootstrap.failing",
          "net.partition-suspected",
          "storage.failed",
          "disk.low")),
  QUEUE_NEARLY_FULL(
      "queue.nearly-full",
      Severity.CRITICAL,
      Duration.ZERO,
      "Outbox is nearly full",
      "When it is full, submissions are refused with QUEUE_FULL. The node never drops what it"
          + " accepted.",
      "restore the connection to peers, submit less, or raise OfflineMode.MaxQueueSize for more"
          + " entries and Retention.Size for more bytes",
      List.of()),
  TRANSACTION_TOO_LARGE(
      "transactions.too-large",
      Severity.WARNING,
      Duration.ZERO,
      "Peers carry larger transactions",
      "A peer announced a transaction above this node's size limit. The node does not fetch it, so"
          + " its applications do not receive it.",
      "set TransactionDistribution.MaxTransactionSize to the value of the other nodes, and restart"
          + " this one",
      List.of()),
  DEAD_LETTERS(
      "dead-letters.present",
      Severity.WARNING,
      Duration.ZERO,
      "Submissions that too few peers took",
      "They are kept with their reason. The node does not retry them by itself.",
      "'sorcha-peer dead' shows the reason of each; then 'sorcha-peer dead retry --all', or"
          + " save the output of 'sorcha-peer dead export' in a file, and run"
          + " 'sorcha-peer dead discard --all'",
      List.of()),
  SUBSCRIBER_SUSPENDED(
      "subscriber.suspended",
      Severity.WARNING,
      Duration.ZERO,
      "An application has missed deliveries",
      "It did not acknowledge for so long that the node needed the space, or it has reached a"
          + " damaged or lost part of the log. Delivery is paused"
          + " until an operator resumes it.",
      "resume soon with 'sorcha-peer subscribers resume NAME': the node fetches missing"
          + " transactions from peers while these still have them (TransactionCacheTTL), but not"
          + " messages of topics. 'sorcha-peer subscribers' shows the gap",
      List.of()),
  DELIVERY_GAP(
      "delivery.gap",
      Severity.WARNING,
      Duration.ZERO,
      "Transactions are missing from the log",
      "They were lost, or are damaged and no peer has restored them. Applications that reach this"
          + " place are stopped and told of the gap. The finding ends after a day or a repair.",
      "check the disk, and import the transactions from another node's export if one has them."
          + " Then resume the subscribers that 'sorcha-peer subscribers' shows as suspended, and"
          + " run 'sorcha-peer dismiss delivery.gap'",
      List.of()),
  CATCHING_UP(
      "history.catching-up",
      Severity.INFO,
      Duration.ZERO,
      "Catching up",
      "The node reads a peer's log for the transactions that it has missed, oldest first. New"
          + " transactions arrive meanwhile. After an"
          + " interruption it continues where it was.",
      "nothing; keep the node running and connected",
      List.of()),
  // Only a note, because pruning during a first read looks the same and needs no action.
  HISTORY_UNSERVED(
      "history.unserved",
      Severity.INFO,
      Duration.ZERO,
      "Waiting for transactions that a peer could not send",
      "A peer's log listed them, but they are damaged there, or were pruned or withdrawn during the"
          + " read. The node keeps asking for them. Those from before it joined are not reported"
          + " to applications as a gap.",
      "start a member that has the transactions; if the named peer reports storage.damaged, you"
          + " can also import an export there, and otherwise it has probably pruned them",
      List.of()),
  HUBS_STALE(
      "history.stale",
      Severity.WARNING,
      Duration.ofSeconds(30),
      "This leaf's data may be out of date",
      "None of its hubs has all new messages. The leaf probes the other hubs, and moves if one is"
          + " better. It gets the missing messages when it has a hub that is up to date.",
      "check the health of the named hub, or let this leaf reach another one",
      List.of()),
  RETENTION_FILLING(
      "history.retention-filling",
      Severity.WARNING,
      Duration.ZERO,
      "A member may lose transactions",
      "This node keeps what a member has not read until it needs the space. More than half of"
          + " that space is used. Beyond it, the member can get the oldest transactions only from"
          + " other nodes.",
      "bring the member online, or raise Retention.Size and free disk space; if it is retired,"
          + " run 'sorcha-peer network remove NAME' on the authority",
      List.of()),
  HISTORY_INCOMPLETE(
      "history.incomplete",
      Severity.WARNING,
      Duration.ofSeconds(10),
      "The history is incomplete",
      "The node is an archive or has History: full, but lacks older transactions, or no peer's log"
          + " has shown that it has them all.",
      "start or connect a complete archive node, or import an export of one. If the rest is gone"
          + " for good, run 'sorcha-peer dismiss history.incomplete'",
      List.of("disk.low", "storage.failed", "validator.absent")),
  HISTORY_LOST(
      "history.lost",
      Severity.WARNING,
      Duration.ZERO,
      "Transactions were missed",
      "A peer has lost transactions by pruning, damage or a restore before this node had read them,"
          + " and no linked peer has them. Applications learn of it with their next delivery. The"
          + " finding ends when a repair or another member has supplied them, or after a week.",
      "start a member that still has them, import its export, or submit them again. If the peers"
          + " pruned them, raise Retention.Size there. Then run 'sorcha-peer dismiss history.lost'",
      List.of("transactions.too-large")),
  DELIVERY_UNCERTAIN(
      "delivery.uncertain",
      Severity.INFO,
      Duration.ZERO,
      "Applications may have missed transactions",
      "The node was restored from a backup, was away or behind for longer than its peers keep"
          + " transactions, or heard of one that is above its size limit or that no peer served."
          + " A leaf also reports the gaps"
          + " of its hubs, which may concern other topics. Applications learn of it with"
          + " their next delivery. The finding ends after a day.",
      "if the applications need every transaction, import an export of an archive node, or of a"
          + " node that still has them. Then run 'sorcha-peer dismiss delivery.uncertain'",
      List.of("history.lost")),
  CURSORS_RECOVERED(
      "subscriber.recovered",
      Severity.WARNING,
      Duration.ZERO,
      "The database was damaged or lost",
      "The database was damaged, new or an old copy. The node took its subscribers from a second"
          + " copy if there was one, so they may get some transactions again. Transactions that it"
          + " already had when they were submitted may have left the outbox without custody.",
      "check the disk, compare 'sorcha-peer subscribers' with your applications, and repeat"
          + " submissions that still waited for custody. A restart ends the finding",
      List.of()),
  SUBSCRIBER_REJECTIONS(
      "subscriber.rejected",
      Severity.WARNING,
      Duration.ZERO,
      "An application has rejected items",
      "A subscriber could not handle some transactions or messages, or an operator has skipped"
          + " them. The node keeps each until you retry or discard it. It keeps 10,000 of them or"
          + " 128 mebibytes. A subscriber of transactions may use half of that, and then goes on"
          + " without copies.",
      "read them with 'sorcha-peer subscribers rejected NAME'. After a fix, run 'sorcha-peer"
          + " subscribers retry NAME', or else 'sorcha-peer subscribers discard NAME --all'."
          + " Discard messages with outdated state, because a retry comes after newer ones",
      List.of()),
  REJECTED_WITHOUT_COPY(
      "subscriber.rejected-without-copy",
      Severity.WARNING,
      Duration.ZERO,
      "Rejected items have no copy",
      "A subscriber has rejected more of one origin than the node keeps, and has chosen to go on."
          + " The node has only counted those items, so they cannot be retried.",
      "repair the publisher; 'sorcha-peer subscribers rejected NAME' shows the origins and"
          + " positions. A rewind delivers what the node still stores. Then run 'sorcha-peer"
          + " subscribers discard NAME --all'",
      List.of()),
  TOPIC_INDEX_FAILING(
      "topics.index-failing",
      Severity.WARNING,
      Duration.ofSeconds(10),
      "Messages are not indexed",
      "The node cannot read its log or write topics.db, so subscribers of topics may wait. It keeps"
          + " the messages and retries every second.",
      "check the disk and the permissions of the data folder; if you delete topics.db while the"
          + " node is stopped, it is rebuilt",
      List.of()),
  TOPIC_INDEX_REBUILDING(
      "topics.rebuilding",
      Severity.WARNING,
      Duration.ofSeconds(10),
      "The topic index is being rebuilt",
      "The index was lost or damaged. Publishing waits or fails until the rebuild ends, and"
          + " readers of topics may get stored messages again. Plain transactions are not"
          + " affected.",
      "keep the node running, and check the disk unless you deleted topics.db",
      List.of()),
  TOPIC_INDEX_REBUILT(
      "topics.rebuilt",
      Severity.INFO,
      Duration.ZERO,
      "The topic index was rebuilt",
      "The node found damage in the index, and has rebuilt it from its log. Readers of topics"
          + " may get stored messages again.",
      "check the disk. A restart ends the finding",
      List.of()),
  MESSAGES_STALLED(
      "topics.stalled",
      Severity.WARNING,
      Duration.ZERO,
      "Messages wait for earlier ones",
      "The node delivers the messages of an origin and topic in order, and none of the awaited ones"
          + " has arrived for a minute. It waits until they arrive or are known to be lost, but no"
          + " longer than Topics.MaxWait.",
      "run 'sorcha-peer topics waiting'. If the origin is online, wait, because its messages may"
          + " still be on their way. Otherwise, connect it or an archive node. To"
          + " go on without the missing messages, run 'sorcha-peer topics release TOPIC'",
      List.of("net.offline")),
  LEAF_MESSAGES_UNRECOVERED(
      "topics.unrecovered",
      Severity.WARNING,
      Duration.ZERO,
      "Messages could not be recovered from a leaf",
      "A leaf has published or received messages that neither this node nor a linked member has."
          + " They are too large for a leaf to return, or the leaf has pruned them, has given them"
          + " up as dead letters, or may no longer publish in their topic. Or they are so old that"
          + " this node cannot tell whether it has had them. The finding ends when they arrive, or"
          + " after a day.",
      "connect a member that has them, or import its export. Otherwise, give the leaf its right"
          + " back, or retry its dead letters",
      List.of()),
  STRANDS_NEARLY_FULL(
      "topics.streams-nearly-full",
      Severity.WARNING,
      Duration.ZERO,
      "Little room for more topics",
      "The node tracks the order of two million pairs of origin and topic. At that limit it forgets"
          + " the longest idle topics of the origin that has the most, and can no longer tell what"
          + " is missing or late in them.",
      "reuse topics, for example by moving an order's number from the topic into a header",
      List.of()),
  LEAF_FILLS_RETENTION(
      "topics.leaf-fills-retention",
      Severity.INFO,
      Duration.ZERO,
      "One leaf takes much of the retention",
      "All origins share the space for stored messages. When it is full, the node prunes the oldest"
          + " ones of every topic, even if a member has not read them. For a subscriber's unread"
          + " messages, the hubs first slow the leaf down for up to a day.",
      "if this volume is not intended, fix that leaf's application, or set"
          + " Topics.LeafBytesPerSecond on its hubs; otherwise consider a larger Retention.Size",
      List.of()),

  RETRY_KEYS_NEARLY_FULL(
      "topics.keys-nearly-full",
      Severity.WARNING,
      Duration.ZERO,
      "Little room for idempotency keys",
      "The node forgets no key within its retry window. Near the limit, it refuses new keys of the"
          + " busiest topics and applications with QUEUE_FULL.",
      "publish in batches, shorten Topics.RetryWindow, or give the node a larger heap",
      List.of()),
  VALUES_PAUSED(
      "values.paused",
      Severity.WARNING,
      // A first write is applied a moment before the node becomes its table's owner.
      Duration.ofSeconds(3),
      "A table of values is paused",
      "After a restore, on a replaced machine or without its values.db, this node's table may be"
          + " out of date. The node refuses changes and sends no repeats, so new sites may get"
          + " nothing. Readers keep their values.",
      "connect the members that the finding names, or run 'sorcha-peer values replace TOPIC FILE',"
          + " which overrides any newer values at every site",
      List.of()),
  VALUES_FAILING(
      "values.failing",
      Severity.WARNING,
      Duration.ofSeconds(10),
      "Tables of values are not updated",
      "The node cannot read its messages or write values.db, so its tables may be out of date. It"
          + " refuses reads that would return older values than before, and keeps retrying.",
      "check the disk and the permissions of the data folder",
      List.of()),
  VALUES_TOO_LARGE(
      "values.too-large",
      Severity.WARNING,
      Duration.ZERO,
      "A table of values does not fit",
      "The node has met a limit for tables, so this one is incomplete or unknown here.",
      "narrow Topics.Values, free room with 'sorcha-peer values drop TOPIC --origin MEMBER', or"
          + " have the origin shrink its tables; the next snapshot that fits completes the table",
      List.of()),
  VALUES_INCOMPLETE(
      "values.incomplete",
      Severity.WARNING,
      // A node that returns or joins may get changes shortly before a snapshot.
      Duration.ofSeconds(30),
      "A table of values is incomplete",
      "Keys may be missing or out of date until the owner's next snapshot arrives.",
      "run 'sorcha-peer values replace TOPIC FILE' at the owner, or wait for its next repeat",
      List.of()),
  VALUES_OVERDUE(
      "values.overdue",
      Severity.WARNING,
      // The facts name a table only after some minutes.
      Duration.ZERO,
      "A table of values is overdue",
      "Two of the owner's repeats have not arrived, so the values may be out of date.",
      "check the owner's health, and that this node may still receive the topic. If the table is"
          + " no longer used, run 'sorcha-peer values drop TOPIC --origin MEMBER'",
      List.of("clock.wrong")),
  VALUES_UNREPEATED(
      "values.unrepeated",
      Severity.WARNING,
      Duration.ZERO,
      "A table of values is not repeated",
      "The node could not publish the snapshot that new sites need. It keeps retrying.",
      "restore the right or the room to publish it, or shrink the table",
      List.of()),
  SUBSCRIBER_LAGGING(
      "subscriber.lagging",
      Severity.WARNING,
      Duration.ofMinutes(1),
      "An application or sink is stuck",
      "It is stopped or too slow. The node keeps what it has not acknowledged until it needs the"
          + " space.",
      "'sorcha-peer subscribers show NAME' shows its next item and its last error. Start or fix the"
          + " application, or run 'sorcha-peer subscribers skip NAME'. 'sorcha-peer subscribers rm"
          + " NAME' forgets one that is no longer used",
      List.of()),
  CERT_EXPIRING(
      "cert.expiring",
      Severity.WARNING,
      Duration.ZERO,
      "Certificate needs renewal",
      "Once it has expired, peers that check dates refuse the node. A new certificate does not"
          + " change the node's ID.",
      "in a network with invitations, make sure that the authority is running and has its"
          + " key, so that members can renew. If the authority has moved, restart this node with"
          + " --bootstrap and the address of a working member. If the certificate is from your"
          + " own authority,"
          + " replace the file of Security.CertificatePath, which needs no restart. If it is"
          + " self-signed, restart the node",
      List.of("clock.wrong")),
  API_CERT_EXPIRING(
      "cert.api-expiring",
      Severity.WARNING,
      Duration.ZERO,
      "Certificate of the APIs needs renewal",
      "Once it has expired, applications, commands and browsers refuse to connect.",
      "renew the files in Api.CertificatePath and Api.KeyPath: the node reads them again without a"
          + " restart",
      List.of("clock.wrong")),
  CERT_UNTRUSTED(
      "cert.untrusted",
      Severity.WARNING,
      Duration.ZERO,
      "Peer keys do not match",
      "A peer presented a different key from the one expected, so the node sends it nothing.",
      "compare the id with the operator of that node; if it has a new key on purpose, name it"
          + " as ID@HOST:PORT in BootstrapNodes",
      List.of("bootstrap.other-key")),
  TLS_FAILING(
      "tls.failing",
      Severity.WARNING,
      Duration.ZERO,
      "TLS handshakes fail",
      "Connections to a peer open, and every TLS handshake on them has failed for a minute or more."
          + " Something between the two may inspect or cut TLS.",
      "check that the address is that of a peer, and let connections to it pass without TLS"
          + " inspection; then 'sorcha-peer peers refresh' tries it at once",
      List.of()),
  CLOCK_SKEW(
      "clock.skew",
      Severity.WARNING,
      Duration.ofSeconds(30),
      "Clock is wrong",
      "The clocks of peers differ from this one. Times in logs and receipts are wrong, and"
          + " certificates may look expired.",
      "set this machine's clock by NTP",
      List.of()),
  CLOCK_WRONG(
      "clock.wrong",
      Severity.WARNING,
      Duration.ZERO,
      "Clock and certificates disagree",
      "The clock of this machine or of the network's authority is so wrong that certificates look"
          + " invalid. The node keeps what it accepts, but may be unable to link. An authority"
          + " issues no certificates or invitations while its clock is before the start of the"
          + " network.",
      "set this machine's clock by NTP, or if it is right, check the authority's; the nodes then"
          + " recover without a restart",
      List.of("network.removed")),
  IDENTITY_EPHEMERAL(
      "identity.ephemeral",
      Severity.WARNING,
      Duration.ZERO,
      "Data folder does not outlive its container",
      "Removing the container deletes the node's key, and every accepted transaction that no peer"
          + " has yet.",
      "put the data folder on a volume or a disk: --data-dir, or DataDir",
      List.of()),
  CRL_OUTDATED(
      "security.crl-outdated",
      Severity.WARNING,
      Duration.ZERO,
      "A revocation list is out of date",
      "The node still refuses the certificates in the list, but accepts any that were revoked"
          + " after it was issued.",
      "put the authority's current list into Security.RevocationList on any one node, and check the"
          + " job that fetches it",
      List.of("clock.wrong")),
  SECURITY_FILE_UNREADABLE(
      "security.file-unreadable",
      Severity.WARNING,
      Duration.ZERO,
      "A security file cannot be used",
      "A file of tokens, allowed peers, revocations or certificates has changed, but the node"
          + " cannot use all of it. The valid lines of tokens and allowed peers apply. Otherwise"
          + " the earlier content stays in force, so a newly revoked certificate is still accepted."
          + " If the file is the authority's key, nobody can be invited, renewed or removed. If the"
          + " member list cannot be written, a restart forgets the latest removals until a peer"
          + " sends them again.",
      "correct that file or its disk; the node tries again every two seconds",
      List.of()),
  ADMIN_EXPOSED(
      "admin.exposed",
      Severity.WARNING,
      Duration.ZERO,
      "Other users may use the local API",
      "Another user of this machine can read the token, which allows everything.",
      "chmod 600 api.token in the data folder; delete it and restart for a new one",
      List.of()),
  CONFIG_IDLE(
      "config.not-in-force",
      Severity.INFO,
      Duration.ZERO,
      "Settings that have no effect",
      "The node reads these keys and ignores their values.",
      "remove them",
      List.of()),
  LIMITS_FLOOD(
      "limits.flood",
      Severity.WARNING,
      // A node that catches up ignores a burst of announcements, which counts for a minute.
      Duration.ofMinutes(2),
      "A peer sends too much",
      "The node ignores announcements, or peers break the protocol. It fetches what it"
          + " missed from neighbours.",
      "wait if the node is catching up; otherwise 'sorcha-peer events' names peers that break"
          + " the protocol, and 'sorcha-peer peers ban ID' keeps one out",
      List.of());

  private final String word;
  private final Severity severity;
  private final Duration timeToVisible;
  private final String title;
  private final String meaning;
  private final String remedy;

  /** Words with spaces between them: an enum holds nothing that can change. */
  private final String causes;

  FindingCode(
      String word,
      Severity severity,
      Duration timeToVisible,
      String title,
      String meaning,
      String remedy,
      List<String> causes) {
    this.word = word;
    this.severity = severity;
    this.timeToVisible = timeToVisible;
    this.title = title;
    this.meaning = meaning;
    this.remedy = remedy;
    this.causes = String.join(" ", causes);
  }

  /** The finding with this word. */
  public static Optional<FindingCode> of(String word) {
    return Arrays.stream(values()).filter(code -> code.word.equals(word)).findFirst();
  }

  /** The findings about past losses, which only an operator can know to be dealt with. */
  public static List<FindingCode> dismissible() {
    return List.of(HISTORY_LOST, HISTORY_INCOMPLETE, DELIVERY_GAP, DELIVERY_UNCERTAIN);
  }

  /** As in JSON, commands, alerts and runbooks. */
  public String word() {
    return word;
  }

  /** How much it matters by itself. */
  public Severity severity() {
    return severity;
  }

  /** How long it must hold before it is shown. */
  public Duration timeToVisible() {
    return timeToVisible;
  }

  /** In a few words. */
  public String title() {
    return title;
  }

  /** Its meaning for users of the node, in sentences. */
  public String meaning() {
    return meaning;
  }

  /** The remedy, where the facts do not say more. */
  public String remedy() {
    return remedy;
  }

  /** Findings of which this one is a consequence; the order of the enum is no rank. */
  public List<FindingCode> consequenceOf() {
    return Arrays.stream(causes.split(" ")).flatMap(cause -> of(cause).stream()).toList();
  }
}
