import { computed, signal } from '@preact/signals';
import { directory } from './directory';
import { shortId } from './format';
import { everyPeer, now } from './live';
import { visible } from './payload';
import type { Name, Status } from './api';
import { confirm } from './ui/bits';
import { Identicon } from './ui/icons';

/** Names that operators gave to peers, by ID. Only this browser stores them. */
const STORED = 'sorcha-peer-names';
const MOST_CHARACTERS = 40;

const names = signal<Record<string, string>>(stored());

function stored(): Record<string, string> {
  try {
    const found: unknown = JSON.parse(localStorage.getItem(STORED) ?? '{}');
    return Object.fromEntries(Object.entries(found ?? {}).filter((one): one is [string, string] => typeof one[1] === 'string'));
  } catch {
    return {};
  }
}

/** Returns the name of this node: its member name in a private network. */
export function ownName(status: Status): string {
  return status.memberName || status.name;
}

/** The ID and name of this node. Readers repaint only when these change. */
const ownId = computed(() => now.value?.status.id);
const own = computed(() => (now.value ? ownName(now.value.status) : ''));

/**
 * Returns the name of a peer, or nothing. A name that only the peer itself claims has quotes.
 *
 * @param hint name to use if the node no longer knows the peer
 */
function known(id: string, hint?: Name): { text: string; claimed: boolean } | undefined {
  const chosen = names.value[id] ?? (id === ownId.value ? own.value : undefined);
  if (chosen) {
    return { text: chosen, claimed: false };
  }
  const found = directory.value.get(id) ?? hint;
  if (!found?.name) {
    return undefined;
  }
  const text = visible(found.name);
  return { text: found.certified ? text : `“${text}”`, claimed: !found.certified };
}

export function isClaimed(id: string): boolean {
  return known(id)?.claimed ?? false;
}

/** Returns the name of a peer, or its short ID, for places that have room for only one. */
export function nameOf(id: string): string {
  return known(id)?.text ?? shortId(id);
}

/** Returns the same in at most this many characters. It keeps the end, which has the mark of a claimed name. */
export function shortNameOf(id: string, length: number): string {
  const name = nameOf(id);
  return name.length > length ? `${name.slice(0, length - 3)}…${name.slice(-2)}` : name;
}

/** Returns the name of a peer with its short ID. */
export function labelOf(id: string): string {
  const name = known(id);
  return name ? `${name.text} ${shortId(id)}` : shortId(id);
}

/** Returns a member's name in its own script, or nothing. Only a member with a certified name has one. */
export function displayNameOf(id: string, hint?: Name): string {
  const found = directory.value.get(id) ?? hint;
  return found?.certified && found.displayName !== found.name ? visible(found.displayName ?? '') : '';
}

/** Shows a name, after the display name if there is one. Where room is short, the display name is cut first. */
export function WithDisplayName({ id, name }: { id: string; name: string }) {
  const display = displayNameOf(id);
  return display ? (
    <span class="named">
      <bdi class="display-name cut">{display}</bdi> <bdi class="certified cut">({name})</bdi>
    </span>
  ) : (
    <bdi>{name}</bdi>
  );
}

/** Shows the name with the short ID. Where room is short, the name is cut and the ID stays. */
export function PeerName({ id, hint }: { id: string; hint?: Name | undefined }) {
  const name = known(id, hint);
  const display = displayNameOf(id, hint);
  if (!name) {
    return <code>{shortId(id)}</code>;
  }
  if (display) {
    return (
      <span class="named" title={`\u2068${display}\u2069 (${name.text}) ${shortId(id)}`}>
        <bdi class="display-name cut">{display}</bdi> <bdi class="certified cut">({name.text})</bdi>
      </span>
    );
  }
  return (
    <span class="named" title={name.claimed ? `${name.text}: the peer chose this name, and no authority has certified it.` : name.text}>
      <bdi class={name.claimed ? 'peer-name claimed cut' : 'peer-name cut'}>{name.text}</bdi> <code class="muted">{shortId(id)}</code>
    </span>
  );
}

/**
 * Shows a peer, with a link to its page if the node knows it.
 *
 * @param known whether it has a page even if it is not in the peer table
 */
export function PeerLink({ id, hint, known }: { id: string; hint?: Name; known?: boolean }) {
  const name = (
    <>
      <Identicon id={id} size={22} />
      <PeerName id={id} hint={hint} />
    </>
  );
  return known || everyPeer.value.has(id) ? (
    <a class="peer-link" href={`/admin/peers/${id}`}>
      {name}
    </a>
  ) : (
    <span class="peer-link">{name}</span>
  );
}

/** Asks for a name; an empty one removes it. */
export function namePeer(id: string): void {
  let name = names.peek()[id] ?? '';
  confirm({
    title: `Name peer ${shortId(id)}`,
    text: (
      <>
        <p>Only this browser shows this name. Commands and other browsers do not know it.</p>
        <label class="field">
          <span>Name</span>
          <input autocomplete="off" maxLength={MOST_CHARACTERS} defaultValue={name} onInput={(event) => (name = event.currentTarget.value.trim())} />
        </label>
      </>
    ),
    action: 'Save',
    act: () => {
      const { [id]: _, ...others } = names.peek();
      names.value = name ? { ...others, [id]: name } : others;
      localStorage.setItem(STORED, JSON.stringify(names.value));
    },
  });
}
