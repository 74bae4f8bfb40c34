import { useEffect, useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { millis, plural } from '../format';
import { labelOf, nameOf, PeerName } from '../names';
import type { Hops, Trace } from '../types';
import { Card } from '../ui/bits';
import { Icon } from '../ui/icons';
import { hopTree, scaleOf, type Hop, type HopTree } from './hop-tree';

/** Duration of a replay, independent of the real duration. */
const REPLAY_MILLIS = 5_000;

/** Deepest indentation. */
const MOST_INDENT = 6;

/** Most rows; the command lists the whole tree. */
const MOST_ROWS = 200;

const still = matchMedia('(prefers-reduced-motion: reduce)');

/** Whether the system asks for reduced motion. */
function useStill(): boolean {
  const [is, set] = useState(still.matches);
  useEffect(() => {
    const follow = () => set(still.matches);
    still.addEventListener('change', follow);
    return () => still.removeEventListener('change', follow);
  }, []);
  return is;
}

/** Position of the replay on the axis; 1 is the end. */
function useReplay(isStill: boolean) {
  const [place, setPlace] = useState(1);
  const [playing, setPlaying] = useState(false);
  // A plain effect is cleaned up after the next frame, which would move a stopped replay once more.
  useLayoutEffect(() => {
    if (!playing || isStill) {
      return;
    }
    let last = performance.now();
    let frame = requestAnimationFrame(function step(time) {
      const more = (time - last) / REPLAY_MILLIS;
      last = time;
      setPlace((before) => Math.min(1, before + Math.max(0, more)));
      frame = requestAnimationFrame(step);
    });
    return () => cancelAnimationFrame(frame);
  }, [playing, isStill]);
  useLayoutEffect(() => {
    if (place >= 1 || isStill) {
      setPlaying(false);
    }
  }, [place, isStill]);
  return {
    place,
    playing,
    put: (to: number) => (setPlaying(false), setPlace(Math.max(0, Math.min(1, to)))),
    toggle: () => {
      if (!playing && place >= 1) {
        setPlace(0);
      }
      setPlaying(!playing);
    },
  };
}

/** Shows the path over time: a row per node that has the transaction, below its sender. */
export function HopsCard({ trace, hops }: { trace: Trace; hops: Hops | undefined }) {
  const tree = useMemo(() => hopTree(trace, hops), [trace, hops]);
  const scale = useMemo(() => scaleOf(tree), [tree]);
  const isStill = useStill();
  const { place, playing, put, toggle } = useReplay(isStill);
  if (tree.all.length === 0) {
    return null;
  }
  const at = scale.time(place);
  const reached = tree.all.filter((hop) => has(hop, place, at)).length;
  const next = tree.all.find((hop) => !has(hop, place, at)) ?? tree.all[0];
  const words = `${millis(at - tree.start)}: ${reached} of ${plural(tree.all.length, 'node')} ${reached === 1 ? 'has' : 'have'} it`;
  return (
    <Card title="Path" aside={<span class="muted">{words}</span>}>
      <div class="replay">
        <div class="buttons">
          {!isStill && (
            <button type="button" class="icon-button small" aria-label={playing ? 'Pause the replay' : 'Replay'} title={playing ? 'Pause' : 'Replay'} onClick={toggle}>
              <Icon name={playing ? 'pause' : 'play'} size={16} />
            </button>
          )}
          <button type="button" class="icon-button small" aria-label="Next hop" title="Next hop" onClick={() => next && put(scale.place(next.at))}>
            <Icon name="next" size={16} />
          </button>
        </div>
        <input type="range" min="0" max="100" step="0.5" aria-label="Time on the path" aria-valuetext={words} value={place * 100} onInput={(event) => put(event.currentTarget.valueAsNumber / 100)} />
      </div>
      <ol class="hops" style={{ '--place': `${(place * 100).toFixed(2)}%` }}>
        {flat(tree).map(({ hop, depth }) => (
          <Row key={hop.id} hop={hop} depth={depth} tree={tree} place={scale.place} there={has(hop, place, at)} />
        ))}
      </ol>
      <Rest tree={tree} logarithmic={scale.logarithmic} />
    </Card>
  );
}

/** Whether a node has the transaction at this moment. At the end all have it, regardless of rounding errors. */
function has(hop: Hop, place: number, at: number): boolean {
  return place >= 1 || hop.at <= at + 1e-6;
}

/** Lists the tree from top to bottom, each node after its sender. */
function flat(tree: HopTree): { hop: Hop; depth: number }[] {
  const rows: { hop: Hop; depth: number }[] = [];
  const add = (hop: Hop, depth: number) => {
    rows.push({ hop, depth });
    hop.children.forEach((child) => add(child, depth + 1));
  };
  tree.roots.forEach((root) => add(root, 0));
  return rows.slice(0, MOST_ROWS);
}

function Row({ hop, depth, tree, place, there }: { hop: Hop; depth: number; tree: HopTree; place: (at: number) => number; there: boolean }) {
  const own = place(hop.at);
  const before = hop.parent ? Math.min(place(hop.parent.at), own) : own;
  const seen = hop.withinMs === undefined;
  const from = hop.parent ? `from ${labelOf(hop.parent.id)}, ${millis(Math.max(0, hop.at - hop.parent.at))} later` : 'first known here';
  const exactly = seen ? ', at the latest' : hop.withinMs ? `, give or take ${millis(hop.withinMs)}` : '';
  return (
    <li class={there ? '' : 'later'} data-hop={hop.id}>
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
        {tree.unknown.length > 0 && `No data from ${names(tree.unknown)}. `}
        {logarithmic && 'The axis is logarithmic, because some nodes got it much later than most. '}
        {tree.all.length > MOST_ROWS && `The first ${MOST_ROWS} of ${tree.all.length} are shown.`}
      </p>
  );
}
