import { useMemo } from 'preact/hooks';
import { count, millis, path, plural, shortId } from '../format';
import { now, peers } from '../live';
import { labelOf, ownName, PeerName, shortNameOf } from '../names';
import { useNetworkStatus } from '../network-status';
import { kept } from '../router';
import type { Peer } from '../api';
import { Card, Chip, Empty, Pending, Tabs } from '../ui/bits';
import { Identicon } from '../ui/icons';
import { NetworkGraph } from './graph';

/** Most peers in the drawing; more would be unreadable. */
const MOST = 150;

const SIZE = 640;
const MIDDLE = SIZE / 2;

/** Room for the names of the outermost peers, left and right. */
const ASIDE = 36;

interface Place {
  peer: Peer;
  x: number;
  y: number;
  r: number;
  named: boolean;
}

/** Places linked peers on the inner ring and the others outside, ordered by ID, so that peers do not jump. */
function places(all: Peer[]): Place[] {
  const linked = all.filter((peer) => peer.path).slice(0, MOST);
  const others = all.filter((peer) => !peer.path).slice(0, MOST - linked.length);
  // Rotated slightly, so that lines to the outer ring avoid the names on the inner one.
  return [...ring(linked, others.length ? 175 : 235, 0), ...ring(others, 280, Math.PI / Math.max(3, linked.length))];
}

function ring(row: Peer[], radius: number, turn: number): Place[] {
  const sorted = [...row].sort((a, b) => (a.id < b.id ? -1 : 1));
  const r = Math.max(5, Math.min(21, (Math.PI * radius) / Math.max(1, sorted.length) / 1.6));
  return sorted.map((peer, i) => {
    const angle = (2 * Math.PI * i) / sorted.length - Math.PI / 2 + turn;
    return { peer, x: MIDDLE + radius * Math.cos(angle), y: MIDDLE + radius * Math.sin(angle), r, named: sorted.length <= 24 };
  });
}

function kind(peer: Peer): string {
  return peer.linked ? 'stream' : peer.path === 'unary' ? 'unary' : peer.path ? 'rest' : peer.state === 'failing' ? 'failing' : 'known';
}

const MAX_NAME_LENGTH = 12;

const KINDS: [string, string][] = [
  ['stream', 'stream'],
  ['unary', 'unary calls'],
  ['rest', 'REST calls'],
  ['known', 'known, not linked'],
  ['failing', 'failing'],
];

const view = kept<'network' | 'own'>('topology', 'view', 'network', ['network', 'own']);

/** Draws the whole network if the nodes share summaries, and this node's links with their transports. */
export function TopologyPage() {
  const { data, failure } = useNetworkStatus();
  const seesAll = data?.sharing && !data.members.some(({ self, role }) => self && role === 'leaf');
  return (
    <>
      <h1 class="unseen">Topology</h1>
      {seesAll && <Tabs label="View" chosen={view.value} choose={(id) => (view.value = id)} tabs={[{ id: 'network', text: 'Whole network' }, { id: 'own', text: 'Links of this node' }]} />}
      {!data ? (
        <Card>
          <Pending failure={failure} />
        </Card>
      ) : seesAll && view.value === 'network' ? (
        <NetworkGraph status={data} />
      ) : (
        <OwnLinks sharing={data.sharing} />
      )}
    </>
  );
}

function OwnLinks({ sharing }: { sharing: boolean }) {
  const table = peers.value;
  const all = useMemo(() => [...table.rows.values()], [table]);
  const drawn = useMemo(() => places(all), [all]);
  const status = now.value?.status;
  const linked = all.filter((peer) => peer.path);
  return (
    <>
      <Card
        title={`Links of ${status ? ownName(status) : 'the node'}`}
        aside={
          <ul class="legend">
            {KINDS.map(([id, word]) => (
              <li key={id}>
                <svg width="26" height="10" aria-hidden="true">
                  <line x1="1" x2="25" y1="5" y2="5" class={`edge ${id}`} />
                </svg>
                {word}
              </li>
            ))}
          </ul>
        }
      >
        {all.length === 0 ? (
          <Empty icon="topology" title="No peers" />
        ) : (
          <svg class="topology" viewBox={`${-ASIDE} 0 ${SIZE + 2 * ASIDE} ${SIZE}`} role="group" aria-label={`${plural(linked.length, 'linked peer')} of ${count(all.length)}`}>
            {drawn.map(({ peer, x, y }) => (
              <line key={peer.id} class={`edge ${kind(peer)}`} x1={MIDDLE} y1={MIDDLE} x2={x} y2={y} />
            ))}
            {drawn.map(({ peer, x, y, r, named }) => (
              <a key={peer.id} href={`/admin/peers/${peer.id}`} aria-label={`${shortNameOf(peer.id, MAX_NAME_LENGTH)}${peer.latencyMs === null ? '' : ` ${millis(peer.latencyMs)}`}, ID ${shortId(peer.id)}, ${peer.state}${peer.path ? `, ${path(peer)}` : ''}`}>
                <title>{`${labelOf(peer.id)}  ${peer.address}\n${peer.path ? path(peer) : peer.state}  ${millis(peer.latencyMs)}`}</title>
                <circle class={`spot ${kind(peer)}`} cx={x} cy={y} r={r} />
                {r > 11 && (
                  <svg x={x - r * 0.56} y={y - r * 0.56} width={r * 1.12} height={r * 1.12}>
                    <Identicon id={peer.id} size={r * 1.12} />
                  </svg>
                )}
                {named && (
                  <text class="spot-name" x={x} y={y + (y >= MIDDLE ? r + 16 : -r - 8)} text-anchor="middle">
                    {shortNameOf(peer.id, MAX_NAME_LENGTH)}
                    {peer.latencyMs !== null && <tspan class="spot-more">{` ${millis(peer.latencyMs)}`}</tspan>}
                  </text>
                )}
              </a>
            ))}
            <circle class="self" cx={MIDDLE} cy={MIDDLE} r="30" />
            <text class="self-name" x={MIDDLE} y={MIDDLE + 4} text-anchor="middle">
              {(status ? ownName(status) : '').slice(0, 9)}
            </text>
          </svg>
        )}
        {all.length > MOST && <p class="foot">{`${MOST} of ${count(table.total)} peers are drawn; the list of peers has more.`}</p>}
        {!sharing && (
          <p class="foot">
            This node exchanges no summaries, so it knows only its own links. Nodes share them in a closed network, or with <code>ShareSummary: true</code>.
          </p>
        )}
      </Card>
      <Card title="List" flush>
        <div class="table-box plain" tabIndex={0} role="region" aria-label="Links as a list">
          <table>
            <thead>
              <tr>
                <th scope="col">Peer</th>
                <th scope="col">Link</th>
                <th scope="col" class="end">
                  Latency
                </th>
              </tr>
            </thead>
            <tbody>
              {drawn.map(({ peer }) => (
                <tr key={peer.id}>
                  <td>
                    <a href={`/admin/peers/${peer.id}`}>
                      <PeerName id={peer.id} />
                    </a>
                  </td>
                  <td>{peer.path ? path(peer) : <Chip tone={peer.state === 'failing' ? 'bad' : 'idle'}>{peer.state === 'failing' ? 'failing' : 'not linked'}</Chip>}</td>
                  <td class="end">{millis(peer.latencyMs)}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      </Card>
    </>
  );
}
