import { plural } from '../format';
import type { MemberStatus } from '../api';

/** A frame around members that belong together. All measures are pixels. */
export interface Island {
  title: string;
  reachable: boolean;
  x: number;
  y: number;
  width: number;
  height: number;
}

export interface Spot {
  member: MemberStatus;
  x: number;
  y: number;
  radius: number;
  /** Whether the island has room for all names. */
  roomy: boolean;
  /** Whether the name goes above the spot, away from the links. */
  above: boolean;
}

export interface Layout {
  height: number;
  islands: Island[];
  spots: Map<string, Spot>;
}

interface Part {
  title: string;
  reachable: boolean;
  members: MemberStatus[];
}

/** Unreachable groups that get a frame of their own. The smaller ones share one. */
const MAX_GROUPS = 2;
const MAX_ON_RING = 40;
const MIN_WIDTH = 210;
const GAP = 28;
const TITLE_HEIGHT = 30;

/** Room for names around a ring. */
const MARGIN = 56;

/** Distance between neighbours on a ring from which both names fit. */
const NAME_WIDTH = 76;
const GOLDEN_ANGLE = Math.PI * (3 - Math.sqrt(5));

function split(members: MemberStatus[]): Part[] {
  const groups = new Map<number, MemberStatus[]>();
  // Ordered by ID, so that a member keeps its place when its health changes.
  for (const member of [...members].sort((a, b) => (a.id < b.id ? -1 : 1))) {
    const group = groups.get(member.group) ?? [];
    group.push(member);
    groups.set(member.group, group);
  }
  const own = groups.get(0) ?? [];
  groups.delete(0);
  const others = [...groups.values()].sort((a, b) => b.length - a.length);
  const framed = others.filter((group) => group.length > 1).slice(0, MAX_GROUPS);
  const rest = others.slice(framed.length).flat();
  const unreachable = (group: MemberStatus[]) => ({ title: `Unreachable: ${plural(group.length, 'member')}`, reachable: false, members: group });
  const leaves = own.filter((member) => member.role === 'leaf').length;
  const title = `Reachable: ${plural(own.length - leaves, 'member')}${leaves > 0 ? `, ${plural(leaves, 'leaf', 'leaves')}` : ''}`;
  return [{ title, reachable: true, members: own }, ...framed.map(unreachable), ...(rest.length > 0 ? [unreachable(rest)] : [])];
}

/** Places a few members on a ring, and many evenly on a disc. */
function place(members: MemberStatus[], island: Island): Spot[] {
  const total = members.length;
  const middleX = island.x + island.width / 2;
  const middleY = island.y + (island.height + TITLE_HEIGHT) / 2;
  const room = Math.min(island.width, island.height - TITLE_HEIGHT) / 2;
  if (total > MAX_ON_RING) {
    const step = (room - 18) / Math.sqrt(total);
    return members.map((member, i) => {
      const distance = step * Math.sqrt(i + 0.5);
      return { member, x: middleX + distance * Math.cos(i * GOLDEN_ANGLE), y: middleY + distance * Math.sin(i * GOLDEN_ANGLE), radius: Math.min(9, step * 0.5), roomy: false, above: true };
    });
  }
  const ring = total === 1 ? 0 : Math.min(room - MARGIN, 34 * total);
  const spacing = total === 1 ? Number.POSITIVE_INFINITY : 2 * ring * Math.sin(Math.PI / total);
  return members.map((member, i) => {
    const angle = (2 * Math.PI * i) / total - Math.PI / 2 + (total === 4 ? Math.PI / 4 : 0);
    const y = middleY + ring * Math.sin(angle);
    return { member, x: middleX + ring * Math.cos(angle), y, radius: Math.min(17, spacing / 3), roomy: spacing >= NAME_WIDTH, above: y < middleY - 1 };
  });
}

function heightFor({ members }: Part, width: number): number {
  return Math.min(width + TITLE_HEIGHT, 580, members.length === 1 ? 150 : 150 + 62 * members.length);
}

/** Puts each part of the network into its own frame: side by side if they fit, and otherwise one below the other. */
export function layOut(members: MemberStatus[], width: number): Layout {
  const parts = split(members);
  const spare = width - parts.length * MIN_WIDTH - (parts.length - 1) * GAP;
  const weight = parts.reduce((sum, part) => sum + Math.sqrt(part.members.length), 0);
  const widthOf = (part: Part) => (spare < 0 ? width : MIN_WIDTH + (spare * Math.sqrt(part.members.length)) / weight);
  const rowHeight = Math.max(...parts.map((part) => heightFor(part, widthOf(part))));
  const layout: Layout = { height: 0, islands: [], spots: new Map() };
  let offset = 0;
  for (const part of parts) {
    const frame = spare < 0 ? { x: 0, y: offset, height: heightFor(part, width) } : { x: offset, y: 0, height: rowHeight };
    const island = { title: part.title, reachable: part.reachable, width: widthOf(part), ...frame };
    offset += (spare < 0 ? island.height : island.width) + GAP;
    layout.islands.push(island);
    layout.height = island.y + island.height;
    for (const spot of place(part.members, island)) {
      layout.spots.set(spot.member.id, spot);
    }
  }
  return layout;
}
