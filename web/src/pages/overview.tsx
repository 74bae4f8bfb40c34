import type { ComponentChildren } from 'preact';
import { count, millis, plural, span } from '../format';
import { nodeTime, now } from '../live';
import { nameOf } from '../names';
import { isLeaf, isOnline, isTroubled, type KnownNode, type Nodes, timeLeft, useNodes } from '../nodes';
import type { Status, Submissions } from '../api';
import { Tile, type Tone } from '../ui/bits';
import { answering, stateOf } from '../ui/shell';
import { PeerList } from './peers';
import { ToDo } from './to-do';
import { Traffic } from './traffic';

/** Age up to which a waiting transaction is normal and not shown. */
export const YOUNG_MILLIS = 3_000;

interface Answer {
  value: ComponentChildren;
  note: string;
  tone?: Tone;
  href?: string;
}

/** Says whether other nodes have the transactions that were submitted here. */
function safety(own: Submissions, time: number): Answer {
  const age = own.oldest === null ? 0 : time - own.oldest;
  if (own.waiting > 0 && age >= YOUNG_MILLIS) {
    return { value: `${count(own.waiting)} in the outbox`, note: `the oldest for ${span(age)}: ${own.reason || 'no acknowledgement from peers'}`, tone: 'warn', href: '/admin/outbox' };
  }
  if (own.refused > 0) {
    return { value: plural(own.refused, 'dead letter'), note: 'not taken by enough peers; see the list of dead letters', tone: 'warn', href: '/admin/outbox?tab=dead' };
  }
  if (own.safe === 0) {
    return { value: own.waiting ? `${count(own.waiting)} in the outbox` : 'Nothing waits', note: own.waiting ? 'submitted just now' : 'the outbox is empty', href: '/admin/outbox' };
  }
  const within = own.p95Ms === null ? '' : `, 95 % within ${millis(own.p95Ms)}`;
  return { value: own.safe === 1 ? 'Confirmed' : `All ${count(own.safe)} confirmed`, note: `on the disks of other nodes${within}`, tone: 'ok', href: '/admin/outbox' };
}

/** Says who lacks transactions. Nodes that are away come first, because those that are online catch up by themselves. */
function lack({ all, sharing }: Nodes): Answer {
  if (!sharing) {
    return { value: 'Unknown', note: sharing === undefined ? 'asking the node' : 'set ShareSummary on every node to see it' };
  }
  const behind = (node: KnownNode) => node.status?.behind ?? 0;
  const lacking = all.filter((node) => behind(node) > 0).sort((a, b) => Number(isOnline(a)) - Number(isOnline(b)) || behind(b) - behind(a));
  const unknown = all.filter((node) => node.status?.behind === null);
  const [worst] = lacking;
  if (worst?.status) {
    const others = lacking.length - 1;
    const note = [isOnline(worst) ? 'it is catching up' : timeLeft(worst.status) || 'it catches up when it returns', others > 0 && `${plural(others, 'other')} behind`].filter(Boolean).join('; ');
    return { value: `${nameOf(worst.id)} lacks up to ${count(behind(worst))}`, note, href: `/admin/peers/${worst.id}`, ...(!isOnline(worst) && { tone: 'warn' }) };
  }
  if (unknown[0]) {
    return { value: 'Unknown', note: `no figure for ${unknown.length === 1 ? nameOf(unknown[0].id) : plural(unknown.length, 'node')}; the others lack nothing` };
  }
  return all.every(isOnline) ? { value: 'Nobody', note: 'no node reports a missing transaction', tone: 'ok' } : { value: 'Nobody so far', note: 'nodes that are away lack nothing yet' };
}

/** A leaf knows only whether it lacks something itself. */
function ownLack({ all }: Nodes, status: Status): Answer {
  if (answering(status) === 0) {
    return { value: 'Unknown', note: 'this leaf reaches no hub' };
  }
  const behind = all.find((node) => node.id === status.id)?.status?.summary?.behind;
  if (behind === undefined) {
    return { value: 'Unknown', note: 'the dashboard of a hub shows it' };
  }
  return behind > 0 ? { value: 'Catching up', note: 'this leaf is reading from a hub' } : { value: 'Up to date', note: 'this leaf knows of nothing to fetch', tone: 'ok' };
}

/** Sums up all leaves. Their absence is normal, and no warning. */
function sumOfLeaves(leaves: KnownNode[]): Answer {
  const known = leaves.flatMap(({ status }) => status?.behind ?? []);
  const lags = known.filter((lag) => lag > 0);
  const troubled = leaves.filter(isTroubled).length;
  const notes = [
    troubled > 0 && `${count(troubled)} with problems`,
    lags.length > 0 && `${count(lags.length)} behind by up to ${plural(Math.max(...lags), 'message')}`,
    known.length < leaves.length && `no figure for ${count(leaves.length - known.length)}`,
  ];
  const value = `${count(leaves.filter(isOnline).length)} of ${count(leaves.length)} online`;
  return { value, note: notes.filter(Boolean).join('; ') || 'none lacks a message', href: '/admin/peers?show=leaves', ...(troubled > 0 && { tone: 'warn' }) };
}

function connection(status: Status): Answer {
  const { tone, word } = stateOf(status);
  const silent = answering(status) < status.peersReachable;
  const known = Math.max(status.peersKnown, status.peersReachable + (status.network.gone ?? 0));
  return { value: word, note: `${count(answering(status))} of ${plural(known, 'peer')} ${silent ? 'answer' : 'connected'}`, tone: silent && tone === 'ok' ? 'warn' : tone };
}

function Answers({ nodes }: { nodes: Nodes }) {
  const status = now.value?.status;
  const atLeaf = nodes.network?.self?.role === 'leaf';
  const leaves = atLeaf ? [] : nodes.all.filter(isLeaf);
  return status ? (
    <div class="tiles">
      {status.submissions && <Tile label="My transactions" {...safety(status.submissions, nodeTime.value)} />}
      <Tile label={leaves.length > 0 ? 'Behind, apart from leaves' : 'Behind'} {...(atLeaf ? ownLack(nodes, status) : lack({ ...nodes, all: nodes.all.filter((node) => !isLeaf(node)) }))} />
      {leaves.length > 0 && <Tile label="Leaves" {...sumOfLeaves(leaves)} />}
      <Tile label="Network" {...connection(status)} />
      {status.draining && <Tile label="Outbox" value="Draining" note="submissions are refused" tone="warn" href="/admin/outbox" />}
    </div>
  ) : null;
}

/** The first screen: whether the data is safe, who lacks something, and what to do. */
export function OverviewPage() {
  const nodes = useNodes();
  return (
    <>
      <h1 class="unseen">Overview</h1>
      <Answers nodes={nodes} />
      <ToDo nodes={nodes.all} />
      <PeerList nodes={nodes} />
      <Traffic />
    </>
  );
}
