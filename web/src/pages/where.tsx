import { plural } from '../format';
import { PeerName } from '../names';
import type { Hops } from '../api';
import { Card, Chip, type Tone } from '../ui/bits';
import { Icon } from '../ui/icons';

export type Where = Hops['where'];
type Peer = Where['peers'][number];

const UNKNOWN: { tone: Tone; word: string } = { tone: 'idle', word: 'unknown' };

const STATES: Record<string, typeof UNKNOWN> = {
  has: { tone: 'ok', word: 'has it' },
  lacks: { tone: 'warn', word: 'lacks it' },
  pruned: { tone: 'idle', word: 'pruned' },
  invalid: { tone: 'bad', word: 'invalid' },
};

const MOST_ROWS = 48;

const linkedLeaves = (count: number) => `${count} linked ${count === 1 ? 'leaf' : 'leaves'}`;

/** Shows how many of the linked nodes answer that they have the transaction. */
export function ReachBar({ where }: { where: Where }) {
  const linked = where.peers.filter((peer) => peer.linked);
  if (!linked.length) {
    return null;
  }
  const reached = linked.filter((peer) => peer.state === 'has').length;
  const unknown = linked.filter((peer) => peer.state === 'unknown').length;
  const leaves = linked.filter((peer) => peer.leaf).length;
  const all = leaves === linked.length ? linkedLeaves(leaves) : plural(linked.length, leaves ? 'linked node' : 'linked peer');
  return (
    <div class="reach-bar">
      <div class="track">
        <div class="fill" style={{ width: `${((100 * reached) / linked.length).toFixed(0)}%` }} />
      </div>
      <span>
        {reached} of {all} {reached === 1 ? 'has' : 'have'} it{unknown > 0 && `, ${unknown} unknown`}
      </span>
    </div>
  );
}

/** Lists each node's answer. Holders come last, because the others need attention. */
export function WhereCard({ where, partitionSigns }: { where: Where; partitionSigns: string[] }) {
  const peers = where.peers.toSorted((a, b) => Number(a.state === 'has') - Number(b.state === 'has'));
  return (
    <Card title="Where it is">
      {partitionSigns.length > 0 && peers.some((peer) => peer.state === 'unknown') && (
        <p class="why-cut">
          <Icon name="bad" size={16} /> <span class="wrap">This node may be cut off from some of them: {partitionSigns.join('; ')}.</span>
        </p>
      )}
      <ul class="without">
        <li>
          <strong>This node</strong>
          <Answer state={where.here} reason={where.reason} />
        </li>
        {peers.slice(0, MOST_ROWS).map((peer) => (
          <li key={peer.id}>
            <a href={`/admin/peers/${peer.id}`}>
              <PeerName id={peer.id} />
            </a>
            <Answer state={peer.state} reason={peer.reason} />
          </li>
        ))}
      </ul>
      {peers.length > MOST_ROWS && <p class="foot">And {plural(peers.length - MOST_ROWS, 'other')}.</p>}
      <OtherLeaves {...where} />
    </Card>
  );
}

function Answer({ state, reason }: Pick<Peer, 'state' | 'reason'>) {
  const { tone, word } = STATES[state] ?? UNKNOWN;
  return (
    <div class="wrap">
      <Chip tone={tone}>{word}</Chip>
      {reason && <div class="muted">{reason}</div>}
    </div>
  );
}

/** A plain transaction is in no topic, so there is nothing to say about leaves. */
function OtherLeaves({ here, topic, otherLeaves }: Where) {
  if (!otherLeaves || (topic === null && here === 'has')) {
    return null;
  }
  const leaves = linkedLeaves(otherLeaves);
  return <p class="foot wrap">{topic === null ? `Not asked, because this node does not know the topic: ${leaves}.` : `${leaves} may not receive ${topic}.`}</p>;
}
