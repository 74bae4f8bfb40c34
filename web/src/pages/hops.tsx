import { useMemo } from 'preact/hooks';
import { millis, plural } from '../format';
import { labelOf, nameOf, PeerName } from '../names';
import type { Hops, Trace } from '../api';
import { Card } from '../ui/bits';
import { hopTree, scaleOf, type Hop, type HopTree } from './hop-tree';

/** Deepest indentation. */
const MOST_INDENT = 6;

/** Most rows; the command lists the whole tree. */
const MOST_ROWS = 200;

/** Shows the path over time: a row per node that has the transaction, below the peer that relayed it. */
export function HopsCard({ trace, hops }: { trace: Trace; hops: Hops | undefined }) {
  const tree = useMemo(() => hopTree(trace, hops), [trace, hops]);
  const scale = useMemo(() => scaleOf(tree), [tree]);
  const last = tree.all.at(-1);
  if (last === undefined) {
    return null;
  }
  return (
    <Card title="Path" aside={<span class="muted">{`${plural(tree.all.length, 'node')} had it after ${millis(last.at - tree.start)}`}</span>}>
      <ol class="hops">
        {flat(tree).map(({ hop, depth }) => (
          <Row key={hop.id} hop={hop} depth={depth} tree={tree} place={scale.place} />
        ))}
      </ol>
      <Rest tree={tree} logarithmic={scale.logarithmic} />
    </Card>
  );
}

/** Lists the tree from top to bottom, each node after its relay. */
function flat(tree: HopTree): { hop: Hop; depth: number }[] {
  const rows: { hop: Hop; depth: number }[] = [];
  const add = (hop: Hop, depth: number) => {
    rows.push({ hop, depth });
    hop.children.forEach((child) => add(child, depth + 1));
  };
  tree.roots.forEach((root) => add(root, 0));
  return rows.slice(0, MOST_ROWS);
}

function Row({ hop, depth, tree, place }: { hop: Hop; depth: number; tree: HopTree; place: (at: number) => number }) {
  const own = place(hop.at);
  const before = hop.parent ? Math.min(place(hop.parent.at), own) : own;
  const seen = hop.withinMs === undefined;
  const from = hop.parent ? `via ${labelOf(hop.parent.id)}, ${millis(Math.max(0, hop.at - hop.parent.at))} later` : 'first known here';
  const exactly = seen ? ', at the latest' : hop.withinMs ? `, give or take ${millis(hop.withinMs)}` : '';
  return (
    <li data-hop={hop.id}>
      <span class="hop-who" style={{ '--depth': Math.min(depth, MOST_INDENT) }}>
        {hop.name === undefined ? (
          <a href={`/admin/peers/${hop.id}`} title={hop.id}>
            <PeerName id={hop.id} />
          </a>
        ) : (
          <strong class="cut">{nameOf(hop.id)}</strong>
        )}
      </span>
      <span class="hop-lane" title={`after ${millis(hop.at - tree.start)}${exactly}, ${from}`}>
        <span class="hop-bar" style={{ left: `${before * 100}%`, width: `${(own - before) * 100}%` }} />
        <span class={seen ? 'hop-dot seen' : 'hop-dot'} style={{ left: `${own * 100}%` }} />
        <span class="unseen">{from + exactly}</span>
      </span>
      <span class="hop-end">
        {seen && '≤ '}
        {millis(hop.at - tree.start)}
      </span>
    </li>
  );
}

function Rest({ tree, logarithmic }: { tree: HopTree; logarithmic: boolean }) {
  const names = (ids: string[]) => ids.slice(0, 12).map(labelOf).join(', ') + (ids.length > 12 ? ' …' : '');
  return (
      <p class="foot">
        {tree.all.some((hop) => hop.withinMs === undefined) && 'Open dots are the latest possible times, because these peers do not share theirs (ShareReceiveTimes). '}
        {tree.unknown.length > 0 && `No time of arrival from ${names(tree.unknown)}. `}
        {logarithmic && 'The axis is logarithmic, because some nodes got it much later than most. '}
        {tree.all.length > MOST_ROWS && `The first ${MOST_ROWS} of ${tree.all.length} are shown.`}
      </p>
  );
}
