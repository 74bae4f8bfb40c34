package dev.sorcha.peer.node.health;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.base.facts.StoreStatus;
import dev.sorcha.peer.base.lifecycle.StartContext;
import dev.sorcha.peer.core.boundary.AddressView;
import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.health.ClockFacts;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.health.Finding;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.health.MembershipFacts;
import dev.sorcha.peer.core.health.NetworkOverview;
import dev.sorcha.peer.core.health.Rules;
import dev.sorcha.peer.core.health.ValueFacts;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.peers.MembershipConfig;
import dev.sorcha.peer.net.network.LocalMember;
import dev.sorcha.peer.net.network.MemberStatus;
import dev.sorcha.peer.net.tls.SharedLists;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.values.Table;
import dev.sorcha.peer.values.Values;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gathers the facts from which findings are derived. Waits up to half a second for a busy event
 * loop.
 */
final class HealthFacts {

  private static final long TIMEOUT_MILLIS = 500;
  private static final Set<PosixFilePermission> OTHERS =
      EnumSet.of(PosixFilePermission.GROUP_READ, PosixFilePermission.OTHERS_READ);

  private final StartContext context;
  private final HealthSources node;
  private final SubscriberMonitor subscribers;
  private final UnreadMonitor readers;
  private final DismissedLosses dismissed;
  private final Instant startedAt;
  private final String ephemeralDiskType;
  private volatile Optional<AddressView> address = Optional.empty();

  HealthFacts(StartContext context, HealthSources node, SubscriberMonitor subscribers) {
    this.context = context;
    this.node = node;
    this.subscribers = subscribers;
    this.readers = new UnreadMonitor(node.store(), node.topics().leaves());
    this.dismissed = new DismissedLosses(node.directory().path());
    this.startedAt = context.clock().instant();
    this.ephemeralDiskType = node.directory().ephemeralDiskType();
  }

  List<Facts.Unread> unread() {
    return readers.last();
  }

  /**
   * Dismisses the losses behind a finding. The result describes exactly those, because both come
   * from the same facts.
   */
  Optional<Finding> dismiss(FindingCode code, Optional<String> cause) throws IOException {
    KnownGaps gaps = node.store().gaps();
    Facts facts = gather(gaps);
    Optional<Finding> finding =
        Rules.findings(facts).stream()
            .filter(it -> it.code() == code && cause.map(it.cause()::equals).orElse(true))
            .findFirst();
    if (finding.isPresent()) {
      switch (code) {
        case HISTORY_LOST -> dismissed.setLosses(losses(facts.status()));
        case HISTORY_INCOMPLETE -> dismissed.acceptIncompleteHistory();
        case DELIVERY_GAP -> GapFacts.dismiss(gaps, /* certain= */ true, dismissed);
        case DELIVERY_UNCERTAIN -> GapFacts.dismiss(gaps, /* certain= */ false, dismissed);
        default -> throw new IllegalArgumentException(code.word() + " cannot be dismissed");
      }
    }
    return finding;
  }

  private static List<Loss> losses(NodeStatus status) {
    return status.catchingUp().losses().stream().map(CatchUpState.RecordedLoss::loss).toList();
  }

  Facts now() {
    return gather(node.store().gaps());
  }

  private Facts gather(KnownGaps gaps) {
    TransactionStore store = node.store();
    StoreStatus stored = store.status();
    NodeStatus status = node.status().get();
    Optional<MembershipFacts> membership = node.trust().member().map(HealthFacts::membership);
    boolean isLeaf = membership.filter(it -> it.leaves().contains(status.self())).isPresent();
    return new Facts(
        context.clock().instant(),
        settings(node.settings().get(), isLeaf),
        status,
        address(),
        storage(store, stored),
        machine(),
        node.observations().facts(node.network().port().clockOffset()),
        GapFacts.of(
            gaps, losses(status), dismissed, store.cursorProblem(), context.wallClock().instant()),
        membership,
        node.names().current(),
        node.network().port().connector().carriersByPeer(),
        readers.unread(status, () -> overview(status, membership)),
        new Facts.Messages(
            node.topics().facts(),
            node.values().map(this::factsOf).orElse(ValueFacts.NONE),
            new TreeMap<>(subscribers.rejected()),
            subscribers.counted()),
        node.validation().get());
  }

  private ValueFacts factsOf(Values values) {
    Values.Facts facts = values.facts();
    Origin own = node.topics().originOf(values.ownId());
    return new ValueFacts(
        facts.paused().stream().map(topic -> pausedOf(topic, facts)).toList(),
        new ValueFacts.Copies(
            affected(facts.survey().oversized(), table -> table.notes().excess()),
            affected(facts.survey().incomplete(), HealthFacts::lackOf),
            affected(
                facts.survey().unexplained(),
                table ->
                    "last confirmed at "
                        + Instant.ofEpochMilli(table.confirmedAt())
                            .truncatedTo(ChronoUnit.SECONDS))),
        facts.unrepeated().entrySet().stream()
            .map(it -> new ValueFacts.Problem(it.getKey(), own.label(), it.getValue()))
            .toList(),
        facts.problem());
  }

  private Optional<ValueFacts.Affected> affected(
      Values.Tally tables, Function<Table, String> detail) {
    return tables
        .first()
        .map(first -> {
          String origin = node.topics().originOf(first.id().origin()).label();
          return new ValueFacts.Affected(
              new ValueFacts.Problem(first.id().topic(), origin, detail.apply(first)),
              tables.count());
        });
  }

  private static String lackOf(Table table) {
    return table.snapshotAt() == 0 ? "only changes have arrived" : "a change is missing";
  }

  private ValueFacts.Paused pausedOf(String topic, Values.Facts facts) {
    var awaited = facts.awaited().getOrDefault(topic, new Values.Awaited(List.of(), List.of()));
    Map<Boolean, List<String>> names =
        awaited.members().stream()
            .collect(
                Collectors.partitioningBy(
                    awaited.ahead()::contains,
                    Collectors.mapping(
                        it -> node.topics().originOf(it).label(), Collectors.toList())));
    return new ValueFacts.Paused(
        topic, names.getOrDefault(false, List.of()), names.getOrDefault(true, List.of()));
  }

  private NetworkOverview overview(NodeStatus status, Optional<MembershipFacts> membership) {
    return NetworkOverview.of(
        status,
        node.summaries().received(),
        membership.map(it -> it.names().keySet()).orElse(Set.of()),
        membership.map(MembershipFacts::leaves).orElse(List.of()),
        node.names().current(),
        context.clock().instant());
  }

  private Facts.Settings settings(NodeSettings settings, boolean isLeaf) {
    return new Facts.Settings(
        startedAt,
        minHealthyPeers(settings.membership().minHealthyPeers()),
        settings.membership().refreshInterval(),
        settings.gossip().fanout(),
        settings.link().ladder().preferred() == Transport.GRPC_STREAM,
        settings.notInForce(),
        settings.membership().withIsLeaf(isLeaf).maxLinks());
  }

  private Facts.Storage storage(TransactionStore store, StoreStatus stored) {
    return new Facts.Storage(
        store.isAlive(),
        stored.failed(),
        stored.diskLow(),
        stored.suspended(),
        subscribers.backlogs(),
        stored.filterRate(),
        new Facts.Disk(
            stored.disk().folder().toString(),
            stored.disk().freeBytes(),
            stored.disk().totalBytes(),
            stored.disk().neededBytes()),
        stored.displaced().map(Path::toString).orElse(""),
        stored.lostThrough(),
        stored.awaitingRepair(),
        stored.damaged() - stored.awaitingRepair() + store.rebuiltFiles(),
        node.databases().get());
  }

  private Facts.Machine machine() {
    return new Facts.Machine(
        Duration.ofNanos(node.loop().silentNanos()),
        node.loop().isRunning() && !context.stop().isDraining(),
        node.network().tls().certificateUntil(),
        node.listeners().certificateUntil(),
        node.trust().renewal(),
        node.trust().awaitedMembers(),
        Stream.concat(node.trust().fileProblems().stream(), node.listeners().problems().stream())
            .toList(),
        node.network().tls().rules().outdatedRevocationLists(),
        new Facts.OwnAuthority(
            node.settings()
                .get()
                .security()
                .certificate()
                .filter(_ -> node.trust().member().isEmpty())
                .map(Path::toString),
            node.network().tls().rules().sharedLists().map(SharedLists::dates).orElse(List.of())),
        ephemeralDiskType,
        exposed(),
        new ClockFacts(
            context.wallClock().instant(),
            node.network().tls().certificateFrom(),
            node.trust().member().flatMap(LocalMember::clockLead),
            node.observations().refusedForDates()));
  }

  /** Returns what a member of a private network knows about it. */
  private static MembershipFacts membership(LocalMember member) {
    MemberStatus status = member.status();
    MembershipFacts.Authority authority =
        new MembershipFacts.Authority(
            status.authority(),
            status.authorityRemoved(),
            status.authorityUnreachableSince(),
            status.authorityProblem());
    Roster roster = member.roster();
    return new MembershipFacts(
        Optional.of(authority).filter(_ -> !status.issues()),
        status.rootUntil(),
        roster.currentNames(),
        roster.members().stream()
            .filter(one -> one.keys().size() > 1 && roster.validKeysOf(one).size() > 1)
            .map(one -> new MembershipFacts.Fork(one.name(), roster.validKeysOf(one)))
            .toList(),
        roster.members().stream()
            .filter(one -> one.isLeaf() && !one.isRemoved())
            .map(Roster.Member::key)
            .toList(),
        roster.hubs());
  }

  private static int minHealthyPeers(int wanted) {
    return wanted == MembershipConfig.DEFAULT.minHealthyPeers() ? 0 : wanted;
  }

  private Optional<AddressView> address() {
    CompletableFuture<Report.Address> asked =
        context.mailbox().ask(replyTo -> new Input.AddressAsked(false, replyTo));
    try {
      address = Optional.of(asked.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).view());
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException stuck) {
      // The loop is busy, stuck or dead, which another finding reports.
      asked.cancel(false);
    }
    return address;
  }

  /**
   * Returns secret files that other users may read. The node refuses to start with such files; this
   * detects later changes.
   */
  private List<String> exposed() {
    return Stream.of("api.token", "api.tokens", "api.key", "node.key")
        .filter(this::isReadByOthers)
        .toList();
  }

  private boolean isReadByOthers(String name) {
    Path file = node.directory().path().resolve(name);
    try {
      return Files.exists(file)
          && Files.getPosixFilePermissions(file).stream().anyMatch(OTHERS::contains);
    } catch (IOException | UnsupportedOperationException unreadable) {
      return false;
    }
  }
}
