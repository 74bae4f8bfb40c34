import { useMemo } from 'preact/hooks';
import { useBans } from '../bans';
import { forThisNode } from '../commands';
import { ago, count, exact, failureText, millis, NONE, path, until } from '../format';
import { nodeTime, now, peers } from '../live';
import { displayNameOf, isClaimed, labelOf, nameOf, PeerName } from '../names';
import { lagOf, needsAttention, useNetworkStatus } from '../network-status';
import { isOnline, isOtherLeaf, isTroubled, type KnownNode, type Nodes, STATES, stateOfNode } from '../nodes';
import { go, kept } from '../router';
import type { Ban, Peer, Rights } from '../api';
import { AsCommand, Card, Empty, Tabs } from '../ui/bits';
import { Icon, Identicon } from '../ui/icons';
import { type Column, Table } from '../ui/table';
import { useApi } from '../ui/use-api';
import { unbanPeer } from './ban-actions';
import { topicsText } from './leaf-rights';
import { invite } from './network-actions';
import { invitationColumns, REMOVED } from './network-lists';
import { Behind, Failures, rolesOf, StateChip } from './node-state';
import { checkAll, forgetPeer, pingPeer } from './peer-actions';
import { Outbox, SiteTraffic, totalBytes, Unknown } from './site-figures';

const GROUPS = ['all', 'attention', 'online', 'leaves', 'banned', 'removed', 'invitations'] as const;
type Group = (typeof GROUPS)[number];

const filter = kept<string>('peers', 'filter', '');
const shown = kept<Group>('peers', 'show', 'all', GROUPS);
const order = kept<string>('peers', 'sort', 'state');

/** Shows the last contact, which a restart may have erased. Updates without repainting its row. */
function Seen({ at }: { at: number | null }) {
  return at === null ? <Unknown /> : <time title={exact(at)}>{ago(at, nodeTime.value)}</time>;
}

function lastSeen({ id, peer, status, member }: KnownNode): number | null {
  const heard = id === now.peek()?.status.id ? 0 : status?.heardAgeMillis;
  return peer?.lastSeen ?? (typeof heard === 'number' ? nodeTime.peek() - heard : (member?.lastSeen ?? null));
}

/** Returns the problems that a node reports while it is online. */
function problems({ status }: KnownNode): string {
  return status?.state === 'online' && !status.self ? status.problems.filter(needsAttention).map((problem) => problem.title).join('; ') : '';
}

function Note({ node }: { node: KnownNode }) {
  const { peer } = node;
  if (problems(node) || !peer) {
    return <span class="two-lines muted">{problems(node) || NONE}</span>;
  }
  if (peer.presence === 'refused') {
    return <span class="two-lines muted">its version is too old</span>;
  }
  if (peer.path) {
    return <span class="cut" title={path(peer)}>{path(peer)}</span>;
  }
  return (
    <span class="two-lines muted" title={peer.lastFailure}>
      {failureText(peer.lastFailure) || (peer.nextCheck ? `${peer.presence === 'gone' || peer.presence === 'left' ? 'next try' : 'next check'} ${until(peer.nextCheck, nodeTime.value)}` : NONE)}
    </span>
  );
}

/** A member of a private network is removed on its own page, by the authority. */
function Actions({ peer, isMember }: { peer: Peer; isMember: boolean }) {
  return (
    <span class="row-actions">
      <button type="button" class="link-button" aria-label={`Ping peer ${labelOf(peer.id)}`} onClick={() => void pingPeer(peer)}>
        Ping
      </button>
      {!isMember && (
        <button type="button" class="link-button" aria-label={`Remove peer ${labelOf(peer.id)}`} onClick={() => forgetPeer(peer, false)}>
          Remove
        </button>
      )}
    </span>
  );
}

/** Orders nodes by their state. One that needs attention precedes the healthy ones, also if it was shut down properly. */
function rank(node: KnownNode): number {
  const usual = STATES[stateOfNode(node)].rank;
  return (node.status && !node.status.self && needsAttention(node.status) ? Math.min(usual, STATES.troubled.rank) : usual) - (node.peer?.failures ?? 0) / 1_000;
}

const NAME: Column<KnownNode> = {
  id: 'id',
  title: 'Name',
  by: ({ id }) => nameOf(id),
  cell: ({ id }) => (
    <a class="peer-link stacked" href={`/admin/peers/${id}`} title={id}>
      <Identicon id={id} size={22} />
      <PeerName id={id} />
    </a>
  ),
};
const STATE: Column<KnownNode> = { id: 'state', title: 'State', width: '142px', by: rank, cell: (node) => <><StateChip node={node} /><Failures node={node} /></> };
const LACKS: Column<KnownNode> = { id: 'behind', title: 'Lacks', width: 'var(--lag-width)', end: true, by: ({ status }) => status && lagOf(status), cell: ({ status }) => <Behind status={status} /> };

const COLUMNS: Column<KnownNode>[] = [
  NAME,
  STATE,
  LACKS,
  { id: 'address', title: 'Address', width: 'var(--address-width)', wide: true, by: ({ peer }) => peer?.address || undefined, cell: ({ peer }) => <><span class="cut" title={peer?.address}>{peer?.address || <span class="muted">{NONE}</span>}</span>{peer?.bootstrap && <div class="second-line muted">bootstrap</div>}</> },
  { id: 'seen', title: 'Last seen', width: '88px', roomy: true, by: (node) => lastSeen(node) ?? undefined, cell: (node) => <Seen at={lastSeen(node)} /> },
  { id: 'latency', title: 'Latency', width: '80px', end: true, roomy: true, by: ({ peer }) => peer?.latencyMs ?? undefined, cell: ({ peer }) => <span title={peer?.latencyAt ? `measured ${ago(peer.latencyAt, nodeTime.peek())}` : ''}>{millis(peer?.latencyMs)}{peer?.latencyAt && !peer.path ? <div class="second-line muted">last check</div> : null}</span> },
  { id: 'path', title: 'Transport or problem', width: 'var(--note-width)', roomy: true, by: ({ peer }) => peer?.path || undefined, cell: (node) => <Note node={node} /> },
  { id: 'actions', title: 'Actions', width: 'var(--actions-width)', end: true, wide: true, hiddenTitle: true, cell: ({ peer, member }) => peer && <Actions peer={peer} isMember={member !== undefined} /> },
];

/** Without summaries, nothing is known about what other nodes lack. */
const WITHOUT_BEHIND = COLUMNS.filter((column) => column.id !== 'behind');

function Topics({ rights }: { rights: Rights }) {
  const lines = [`receives ${topicsText(rights.receive)}`, `publishes ${topicsText(rights.publish)}`];
  return (
    <div title={lines.join('\n')}>
      {lines.map((line) => <div key={line} class="second-line cut">{line}</div>)}
    </div>
  );
}

/** On a phone, the state moves below the name, which leaves room for both directions. */
const LEAVES: Column<KnownNode>[] = [
  { ...NAME, cell: (node) => <div class="leaf-name">{NAME.cell(node)}<div class="below muted cut">{STATES[stateOfNode(node)].word}</div></div> },
  { ...STATE, wide: true, by: (node) => (stateOfNode(node) === 'away' ? (node.status?.heardAgeMillis ?? undefined) : rank(node)) },
  { ...LACKS, width: 'var(--leaf-lag-width)' },
  { id: 'outbox', title: 'Its outbox', width: 'var(--outbox-width)', end: true, by: ({ status }) => status?.summary?.outbox, cell: ({ status }) => <Outbox status={status} /> },
  { id: 'traffic', title: 'Sent / received', width: '184px', end: true, roomy: true, by: ({ status }) => totalBytes(status), cell: ({ status }) => <SiteTraffic status={status} /> },
  { id: 'topics', title: 'Topics', roomy: true, cell: ({ member }) => (member?.rights ? <Topics rights={member.rights} /> : NONE) },
];

const BANNED: Column<Ban>[] = [
  {
    id: 'id',
    title: 'Peer',
    by: (ban) => nameOf(ban.id),
    cell: (ban) => (
      <a class="peer-link stacked" href={`/admin/peers/${ban.id}`} title={ban.id}>
        <Identicon id={ban.id} size={22} />
        <PeerName id={ban.id} />
      </a>
    ),
  },
  { id: 'address', title: 'Address', wide: true, by: (ban) => ban.address || undefined, cell: (ban) => <span class="cut" title={ban.address}>{ban.address || <span class="muted">{NONE}</span>}</span> },
  { id: 'since', title: 'Since', width: '110px', wide: true, by: (ban) => ban.since, cell: (ban) => <Seen at={ban.since} /> },
  { id: 'until', title: 'Ends', width: '110px', by: (ban) => ban.until ?? Infinity, cell: (ban) => (ban.until === null ? 'never' : <time title={exact(ban.until)}>{until(ban.until, nodeTime.value)}</time>) },
  { id: 'reason', title: 'Why', wide: true, by: (ban) => ban.reason || undefined, cell: (ban) => <span class="cut" title={ban.reason}>{ban.reason || <span class="muted">{NONE}</span>}{!ban.byOperator && <span class="tag">by the node</span>}</span> },
  {
    id: 'actions',
    title: 'Actions',
    width: '102px',
    end: true,
    hiddenTitle: true,
    cell: (ban) => (
      <button type="button" class="link-button" aria-label={`Lift the ban of peer ${labelOf(ban.id)}`} onClick={() => unbanPeer(ban)}>
        Lift
      </button>
    ),
  },
];

/** Shows how to connect another node to this one. */
function NoPeers() {
  const address = useApi('address', 15_000).data?.advertised || now.value?.status.peerAddress;
  return (
    <Empty icon="peers" title="No peers">
      Start another node with this one as its bootstrap node, or set BootstrapNodes here.
      {address && <AsCommand command={`sorcha-peer run --bootstrap ${address}`} label="To start another node" elsewhere />}
    </Empty>
  );
}

function textOf(node: KnownNode): string {
  const { id, peer, status, member } = node;
  return [id, nameOf(id), displayNameOf(id), STATES[stateOfNode(node)].word, peer?.address, peer?.path, peer?.lastFailure, problems(node), rolesOf(node), status?.summary?.version, member?.rights?.receive, member?.rights?.publish].join(' ').toLowerCase();
}

/** Returns the rows that have the wanted text in one of their values. */
function matching<R extends object>(rows: R[], wanted: string): R[] {
  return wanted ? rows.filter((row) => Object.values(row).some((value) => typeof value === 'string' && value.toLowerCase().includes(wanted))) : rows;
}

function None({ any, title }: { any: boolean; title: string }) {
  return <Empty icon={any ? 'search' : 'ok'} title={any ? 'Nothing matches' : title} />;
}

function agreementText({ state, sameThrough }: { state: string; sameThrough: number }): string {
  if (state === 'same') {
    return `The archive nodes hold the same transactions through ${sameThrough.toLocaleString('en')}.`;
  }
  return state === 'different' ? 'The archive nodes hold different transactions.' : 'The archive nodes have not been compared yet.';
}

/** Lists the peers of this node and the members of its network, with bans, removals and invitations. */
export function PeerList({ nodes: { all, removed, network, sharing } }: { nodes: Nodes }) {
  const table = peers.value;
  const isPrivate = Boolean(network?.self);
  const issues = network?.issues ?? false;
  const invited = useApi(isPrivate ? 'network/invitations' : '', 3_000);
  const invitations = invited.data?.invitations ?? [];
  const banned = useBans();
  const archives = useNetworkStatus().data?.archives;
  const wanted = filter.value.trim().toLowerCase();
  const groups = useMemo(() => {
    const found = wanted ? all.filter((node) => textOf(node).includes(wanted)) : all;
    // Hundreds of leaves would bury the other members, but a search finds them anywhere.
    const main = wanted ? found : found.filter((node) => !isOtherLeaf(node));
    return { all: main, attention: found.filter(isTroubled), online: main.filter(isOnline), leaves: found.filter(isOtherLeaf) };
  }, [all, wanted]);
  const found = { ...groups, banned: banned.filter((ban) => `${ban.id} ${nameOf(ban.id)} ${ban.address} ${ban.reason}`.toLowerCase().includes(wanted)), removed: matching(removed, wanted), invitations: matching(invitations, wanted) };
  const tab = (id: Group, text: string) => ({ id, text, count: found[id].length });
  const group = shown.value;
  const hasLeaves = all.some(isOtherLeaf);
  return (
    <Card
      flush
      title={isPrivate ? `Members of ${network?.name}` : 'Peers'}
      aside={
        <div class="buttons">
          {issues && (
            <button type="button" class="button" onClick={() => invite(all.flatMap(({ member }) => member ?? []), invited.again)}>
              <Icon name="link" size={16} /> Invite
            </button>
          )}
          <button type="button" class="button" onClick={() => void checkAll()}>
            <Icon name="refresh" size={16} /> Ping all
          </button>
        </div>
      }
    >
      <div class="bar">
        <label class="search">
          <Icon name="search" size={16} />
          <input type="search" placeholder="Filter by name, state, address …" aria-label="Filter the list" value={filter.value} onInput={(event) => (filter.value = event.currentTarget.value)} />
        </label>
        <Tabs label="Which" chosen={group} choose={(id) => (shown.value = id)} tabs={[tab('all', hasLeaves ? 'Members' : 'All'), ...(hasLeaves ? [tab('leaves', 'Leaves')] : []), tab('attention', 'Need attention'), tab('online', 'Online'), tab('banned', 'Banned'), ...(isPrivate ? [tab('removed', 'Removed'), { id: 'invitations' as const, text: 'Invitations', count: found.invitations.filter(({ state }) => state === 'open').length, unit: 'open' }] : [])]} />
      </div>
      {group === 'banned' ? (
        <Table key={group} label="Banned peers" columns={BANNED} rows={found.banned} id={(ban) => ban.id} sort={{ by: 'since', down: true }} empty={<None any={banned.length > 0} title="No peer is banned" />} />
      ) : group === 'leaves' ? (
        <Table key={group} label="Leaves" columns={LEAVES} rows={found.leaves} id={(node) => node.id} sort={{ by: 'behind', down: true }} onChoose={({ id }) => go(`/admin/peers/${id}`)} empty={<None any={hasLeaves} title="No leaves" />} />
      ) : group === 'removed' ? (
        <Table key={group} label="Removed members" columns={REMOVED} rows={found.removed} id={(row) => row.id} sort={{ by: 'removed', down: true }} empty={<None any={removed.length > 0} title="No member was removed" />} />
      ) : group === 'invitations' ? (
        <Table key={group} label="Invitations" columns={invitationColumns(issues ? invited.again : undefined)} rows={found.invitations} id={(row) => row.id} sort={{ by: 'created', down: true }} empty={<None any={invitations.length > 0} title="No invitations in the last 30 days" />} />
      ) : (
        <Table key="nodes" label="Peers and members" columns={sharing ? COLUMNS : WITHOUT_BEHIND} rows={found[group]} id={(node) => node.id} order={order} onChoose={({ id }) => go(`/admin/peers/${id}`)} empty={all.length === 0 ? <NoPeers /> : <None any={wanted !== '' || group !== 'attention'} title="No node needs attention" />} />
      )}
      {archives && <p class="foot">{agreementText(archives)}</p>}
      {table.total > table.rows.size && (
        <p class="foot">
          {count(table.rows.size)} of {count(table.total)} peers are shown, connected ones first. <code>{forThisNode('sorcha-peer peers')}</code> lists all.
        </p>
      )}
      {all.some(({ id }) => isClaimed(id)) && <p class="foot">A name in quotes is the peer's own claim, and is not verified. Only the ID identifies that peer.</p>}
      {group === 'leaves' && network?.self?.role !== 'leaf' && <p class="foot">Each leaf reports its own outbox and traffic. Select one to see its whole report.</p>}
      {network?.self?.role === 'leaf' && <p class="foot">A leaf sees only its hubs. The dashboard of a hub shows the state of all members.</p>}
      {isPrivate && !issues && <p class="foot">Invite and remove members on the dashboard of the authority.</p>}
    </Card>
  );
}
