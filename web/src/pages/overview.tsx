import type { ComponentChildren } from 'preact';
import { reachability, search } from '../discovery';
import { ago, amount, count, millis, plural, span, until, when } from '../format';
import { events, nodeTime, now } from '../live';
import { nameOf } from '../names';
import { isLeaf, isOnline, isTroubled, type KnownNode, type Nodes, useNodes, useTimeLeft } from '../nodes';
import { isRemoved } from '../removal';
import type { Address, NodeEvent, Status, Submissions } from '../api';
import { Tile, type Tone } from '../ui/bits';
import { answering, expectedPeers, stateOf } from '../ui/shell';
import { useApi } from '../ui/use-api';
import { EventCard } from './events';
import { PeerList } from './peers';
import { ToDo } from './to-do';
import { Traffic } from './traffic';
import { lagOf } from '../network-status';

/** Age up to which a waiting transaction is normal and not shown. */
export const YOUNG_MILLIS = 3_000;

interface Answer {
  value: ComponentChildren;
  note: string;
  tone?: Tone;
  href?: string;
}

/** Says how much is confirmed. The node knows the contents only of all that it has accepted, and of what still waits. */
function confirmed({ accepted, acceptedContents: all, safe, waiting, waitingContents: open }: Submissions): string {
  if (all && open && safe + waiting === accepted) {
    return amount({ messages: all.messages - open.messages, transactions: all.transactions - open.transactions }, safe);
  }
  return amount(safe === accepted ? all : null, safe);
}

/** Says whether other nodes have what was published or submitted here. */
function safety(own: Submissions, time: number): Answer {
  const age = own.oldest === null ? 0 : time - own.oldest;
  if (own.waiting > 0 && age >= YOUNG_MILLIS) {
    return { value: `${amount(own.waitingContents, own.waiting)} in the outbox`, note: `the oldest for ${span(age)}: ${own.reason || 'no acknowledgement from peers'}`, tone: 'warn', href: '/admin/outbox' };
  }
  if (own.refused > 0) {
    return { value: plural(own.refused, 'dead letter'), note: 'not taken by enough peers; see the list of dead letters', tone: 'warn', href: '/admin/outbox?tab=dead' };
  }
  if (own.discarded > 0) {
    return { value: `${plural(own.safe, 'transaction')} confirmed`, note: `${own.discarded} discarded without enough copies`, href: '/admin/outbox' };
  }
  if (own.safe === 0) {
    return { value: own.waiting ? `${amount(own.waitingContents, own.waiting)} in the outbox` : 'Nothing yet', note: own.waiting ? 'submitted just now' : 'since the node started', href: '/admin/outbox' };
  }
  const within = own.p95Ms === null ? '' : `, 95 % within ${millis(own.p95Ms)}`;
  return { value: `${confirmed(own)} confirmed`, note: `stored by other nodes${within}`, tone: 'ok', href: '/admin/outbox' };
}

function behind({ status }: KnownNode): number {
  return (status && lagOf(status)) ?? 0;
}

/** Says who lacks transactions. Nodes that are away come first, because those that are online catch up by themselves. */
function useLack(all: KnownNode[], hasLeaves: boolean): Answer {
  const lacking = all.filter((node) => behind(node) > 0).sort((a, b) => Number(isOnline(a)) - Number(isOnline(b)) || behind(b) - behind(a));
  const [worst] = lacking;
  const timeLeft = useTimeLeft(worst?.status);
  const unknown = all.filter((node) => node.status?.behind === null);
  if (worst?.status) {
    const others = lacking.length - 1;
    const note = [isOnline(worst) ? 'it is catching up' : timeLeft || 'it catches up when it returns', others > 0 && `${plural(others, 'other node')} behind`].filter(Boolean).join('; ');
    return { value: `${nameOf(worst.id)} lacks up to ${amount(worst.status.behindContents, behind(worst))}`, note, href: `/admin/peers/${worst.id}`, ...(!isOnline(worst) && { tone: 'warn' }) };
  }
  if (unknown[0]) {
    return { value: 'Unknown', note: `no figure for ${unknown.length === 1 ? nameOf(unknown[0].id) : plural(unknown.length, 'node')}; the others lack nothing` };
  }
  const [none, kind] = hasLeaves ? ['None', 'hub'] : ['Nobody', 'node'];
  return all.every(isOnline) ? { value: none, note: `no ${kind} reports that it lacks anything`, tone: 'ok' } : { value: `${none} so far`, note: `${kind}s that are away lack nothing yet` };
}

/** A leaf knows only whether it lacks something itself. */
function ownLack({ all }: Nodes, status: Status): Answer {
  if (answering(status) === 0) {
    return { value: 'Unknown', note: 'this leaf reaches no hub' };
  }
  const lag = all.find((node) => node.id === status.id)?.status?.summary?.behind;
  if (lag === undefined) {
    return { value: 'Unknown', note: 'the dashboard of a hub shows it' };
  }
  return lag > 0 ? { value: 'Catching up', note: 'this leaf is reading from a hub' } : { value: 'Up to date', note: 'this leaf knows of nothing to fetch', tone: 'ok' };
}

/** Sums up all leaves. Their absence is normal, and no warning. */
function sumOfLeaves(leaves: KnownNode[]): Answer {
  const known = leaves.flatMap(({ status }) => (status && lagOf(status)) ?? []);
  const lags = known.filter((lag) => lag > 0);
  const troubled = leaves.filter(isTroubled).length;
  const most = plural(Math.max(0, ...lags), 'message');
  const unsent = leaves.filter(isOnline).reduce((sum, { status }) => sum + (status?.summary?.outbox ?? 0), 0);
  const notes = [
    troubled > 0 && `${count(troubled)} with problems`,
    lags.length > 0 && (lags.length === 1 ? `1 leaf lacks ${most}` : `${count(lags.length)} leaves lack up to ${most} each`),
    unsent > 0 && `${plural(unsent, 'transaction waits', 'transactions wait')} at online leaves`,
    known.length < leaves.length && `no figure for ${plural(leaves.length - known.length, 'leaf', 'leaves')}`,
  ];
  const value = `${count(leaves.filter(isOnline).length)} of ${count(leaves.length)} online`;
  return { value, note: notes.filter(Boolean).join('; ') || 'none lacks a message', href: '/admin/peers?show=leaves#members', ...(troubled > 0 && { tone: 'warn' }) };
}

/** Counts the members of a private network as the list below shows them, and otherwise the peers. */
function connection(status: Status, members: KnownNode[]): Answer {
  if (isRemoved.value) {
    return { value: 'Removed', note: 'all members refuse this node', tone: 'bad' };
  }
  const { tone, word } = stateOf(status);
  if (members.length > 1) {
    const online = members.filter(isOnline).length;
    return { value: `${count(online)} of ${count(members.length)} members online`, note: `this node is connected to ${plural(answering(status), 'peer')}`, tone: online < members.length && tone !== 'bad' ? 'warn' : tone };
  }
  const silent = answering(status) < status.peersReachable;
  const absent = silent || status.network.gone + status.network.left > 0;
  return { value: word, note: `${count(answering(status))} of ${plural(expectedPeers(status), 'peer')} ${silent ? 'answer' : 'connected'}`, tone: absent && tone === 'ok' ? 'warn' : tone };
}

function outbox({ outbox: size, outboxCapacity, draining }: Status): Answer {
  const answer = { value: `${count(size)} queued`, href: '/admin/outbox' };
  return draining ? { ...answer, note: 'draining: submissions are refused', tone: 'warn' } : { ...answer, note: `of at most ${count(outboxCapacity)}` };
}

function externalAddress(address: Address | undefined): Answer {
  const href = '/admin/config';
  if (!address?.advertised) {
    return address ? { value: 'Not set', note: 'peers use the address they see', href } : { value: '…', note: 'asking the node', href };
  }
  return { value: <span class="small-value">{address.advertised}</span>, note: reachability(address), href };
}

function lastDiscovery(status: Status, time: number): Answer {
  const { lastSuccess: last, nextRound: next } = status.discovery;
  if (last === null) {
    return { value: 'Not yet', note: search(status, time) };
  }
  return { value: ago(last, time), note: next ? `${when(last, time)}; next search ${until(next, time)}` : when(last, time) };
}

/** Shows the Peer Service first. A leaf takes no part in discovery, and only summaries tell who is behind. */
function Answers({ nodes }: { nodes: Nodes }) {
  const status = now.value?.status;
  const address = useApi('address', 15_000).data;
  const atLeaf = nodes.network?.self?.role === 'leaf';
  const leaves = atLeaf ? [] : nodes.all.filter(isLeaf);
  const others = nodes.all.filter((node) => !isLeaf(node));
  const lack = useLack(others, leaves.length > 0);
  return status ? (
    <div class="tiles answers">
      <Tile label="Network" {...connection(status, atLeaf ? [] : others.filter((node) => node.member))} />
      <Tile label="Outbox" {...outbox(status)} />
      {!atLeaf && <Tile label="External address" {...externalAddress(address)} />}
      {!atLeaf && <Tile label="Last discovery" {...lastDiscovery(status, nodeTime.value)} />}
      {status.submissions && <Tile label="Sent from here" {...safety(status.submissions, nodeTime.value)} />}
      {nodes.sharing && !isRemoved.value && <Tile label={leaves.length > 0 ? 'Hubs that are behind' : 'Behind'} {...(atLeaf ? ownLack(nodes, status) : lack)} />}
      {leaves.length > 0 && <Tile label="Leaves" {...sumOfLeaves(leaves)} />}
    </div>
  ) : null;
}

const RECENT_EVENTS = 8;

/** Events that recur every few seconds. Only the newest of each is listed, so that they do not bury the others. */
const PERIODIC = ['transactions', 'reconciled'];

function RecentEvents() {
  const newestFirst = [...events.value].reverse();
  const isShown = (event: NodeEvent): boolean => !PERIODIC.includes(event.code) || event === newestFirst.find(({ code }) => code === event.code);
  return <EventCard shown={newestFirst.filter(isShown).slice(0, RECENT_EVENTS)} />;
}

/** The first screen: the state of the network and of this node's data, what to do, the peers and the latest events. */
export function OverviewPage() {
  const nodes = useNodes();
  return (
    <>
      <h1 class="unseen">Overview</h1>
      <Answers nodes={nodes} />
      <ToDo nodes={nodes.all} />
      <div id="members">
        <PeerList nodes={nodes} />
      </div>
      <Traffic />
      <RecentEvents />
    </>
  );
}
