import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { plural, shortId } from '../format';
import { labelOf, shortNameOf } from '../names';
import { needsAttention, SEVERITY_TONES } from '../network-status';
import type { MemberLink, MemberStatus, NetworkStatus } from '../api';
import { Card, type Tone } from '../ui/bits';
import { Icon, Identicon } from '../ui/icons';
import { type Layout, layOut, type Spot } from './graph-layout';

const LINK_STATES: [MemberLink['state'], string][] = [
  ['unknown', 'last known'],
  ['broken', 'broken'],
  ['up', 'up'],
];

/** In a crowd, only this many members with problems are named. */
const MAX_NAMED = 8;
const MAX_NAME_LENGTH = 14;

/** A box that is hidden or being removed has no width, which would leave no room for the dots. */
const MIN_WIDTH = 240;

/** Number of links from which lines get fainter, so that the members stay visible. */
const FEW_LINKS = 30;
const MANY_LINKS = 200;

/** Returns the member's state if it is away, and otherwise its health, in one word. */
function stateWord(member: MemberStatus): string {
  const health = member.summary?.health ?? 'online';
  // A member can have a problem before its own health check reports it.
  return member.state !== 'online' ? member.state : health === 'healthy' && needsAttention(member) ? 'warning' : health;
}

/** A member that is degraded only because others are away needs no attention itself, and is neutral. */
function toneOf(member: MemberStatus): Tone {
  if (needsAttention(member) || member.state !== 'online') {
    return SEVERITY_TONES[member.severity];
  }
  return (member.summary?.health ?? 'healthy') === 'healthy' ? 'ok' : 'idle';
}

/** Returns one path for all these links, which a browser draws much faster than thousands of lines. */
function pathOf(links: MemberLink[], { members }: NetworkStatus, { spots }: Layout): string {
  const point = (index: number) => {
    const spot = spots.get(members[index]?.id ?? '');
    return `${spot?.x.toFixed(0)} ${spot?.y.toFixed(0)}`;
  };
  return links.map((link) => `M${point(link.from)}L${point(link.to)}`).join('');
}

function Dot({ spot: { member, x, y, radius } }: { spot: Spot }) {
  const troubled = needsAttention(member);
  const tone = toneOf(member);
  const size = radius * (troubled ? 1.3 : 1.1);
  const large = radius > 11;
  return (
    <a href={`/admin/peers/${member.id}`} data-member={member.id} tabIndex={large || troubled ? 0 : -1} aria-label={`${labelOf(member.id)}: ${member.problems[0]?.title ?? stateWord(member)}`}>
      <circle class={`member-dot ${tone} ${large ? '' : 'small'} ${member.self ? 'own' : ''}`} cx={x} cy={y} r={troubled || member.self ? Math.max(radius, 4) : radius} />
      {large && (
        <g class={`member-mark ${tone}`} transform={`translate(${x - size / 2} ${y - size / 2})`}>
          {troubled ? <Icon name={tone} size={size} /> : <Identicon id={member.id} size={size} />}
        </g>
      )}
    </a>
  );
}

function Label({ spot: { member, x, y, radius, above } }: { spot: Spot }) {
  const name = shortNameOf(member.id, MAX_NAME_LENGTH);
  const note = needsAttention(member) ? stateWord(member) : member.self ? 'this node' : '';
  const id = name === shortId(member.id) ? '' : shortId(member.id);
  const top = above ? y - radius - 21 : y + radius + 15;
  return (
    <text class={`member-label ${toneOf(member)}`} x={x} y={top} text-anchor="middle">
      {name}
      <tspan x={x} dy="14">
        {[id, note].filter(Boolean).join(' · ')}
      </tspan>
    </text>
  );
}

/** Draws the links between all members. Members that this node cannot reach stand apart, in red frames. */
export function NetworkGraph({ status }: { status: NetworkStatus }) {
  const box = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(800);
  const [chosen, setChosen] = useState('');
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => entry && setWidth(Math.max(MIN_WIDTH, entry.contentRect.width)));
    if (box.current) {
      observer.observe(box.current);
    }
    return () => observer.disconnect();
  }, []);
  const layout = useMemo(() => layOut(status.members.filter((member) => member.role !== 'leaf' || member.state === 'online'), width), [status, width]);
  const spots = useMemo(() => [...layout.spots.values()], [layout]);
  // Kept between renders, so that pointing at one of 1,000 members repaints only its links.
  const links = useMemo(
    () =>
      LINK_STATES.map(([state]) => {
        const some = status.links.filter((link) => link.state === state);
        return <path key={state} class={`member-link ${state} ${some.length > MANY_LINKS ? 'many' : ''}`} d={pathOf(some, status, layout)} stroke-opacity={Math.max(0.06, Math.min(0.7, 0.7 * Math.sqrt(FEW_LINKS / Math.max(1, some.length))))} />;
      }),
    [status, layout],
  );
  const dots = useMemo(() => spots.map((spot) => <Dot key={spot.member.id} spot={spot} />), [spots]);
  const crowded = spots.filter((spot) => !spot.roomy && needsAttention(spot.member));
  const named = spots.filter((spot) => spot.roomy || spot.member.self || spot.member.id === chosen || (crowded.length <= MAX_NAMED && crowded.includes(spot)));
  const index = status.members.findIndex((member) => member.id === chosen);
  const choose = (event: Event) => setChosen((event.target as Element).closest('[data-member]')?.getAttribute('data-member') ?? '');
  const away = status.members.length - spots.length;
  const unreachable = status.members.filter((member) => member.group !== 0).length;
  return (
    <Card
      title={unreachable > 0 ? `This node cannot reach ${unreachable.toLocaleString('en')} of ${plural(status.members.filter((member) => member.role !== 'leaf').length, 'member')}` : `${plural(spots.length, 'member')} with ${plural(status.links.length, 'link')}`}
      aside={
        <ul class="legend">
          {[...LINK_STATES].reverse().map(([state, word]) => (
            <li key={state}>
              <svg width="26" height="10" aria-hidden="true">
                <path d="M1 5H25" class={`member-link ${state}`} />
              </svg>
              {word}
            </li>
          ))}
        </ul>
      }
    >
      <div ref={box} class="graph">
        <svg viewBox={`-1 -1 ${width + 2} ${layout.height + 2}`} aria-label="Members and their links" onPointerOver={choose} onFocusIn={choose}>
          <title>Members and their links</title>
          {layout.islands.length > 1 && layout.islands.map(({ reachable, x, y, width, height }) => <rect key={`${x} ${y}`} class={reachable ? 'island' : 'island apart'} x={x} y={y} width={width} height={height} rx="12" />)}
          {links}
          <path class="member-link chosen" d={pathOf(status.links.filter((link) => link.from === index || link.to === index), status, layout)} />
          {layout.islands.length > 1 &&
            layout.islands.map(({ title, reachable, x, y }) => (
              <text key={`${x} ${y}`} class={reachable ? 'island-title' : 'island-title apart'} x={x + 14} y={y + 24}>
                {title}
              </text>
            ))}
          {dots}
          {named.map((spot) => (
            <Label key={spot.member.id} spot={spot} />
          ))}
        </svg>
      </div>
      {away > 0 && <p class="foot">{plural(away, 'leaf is', 'leaves are')} away and not drawn.</p>}
    </Card>
  );
}
