import { signal } from '@preact/signals';
import { loadBans } from '../bans';
import { labelOf } from '../names';
import { go, route } from '../router';
import { api } from '../session';
import type { Ban } from '../api';
import { attempt, confirm, Tabs } from '../ui/bits';

const LENGTHS = [
  { id: '1h', text: '1 hour', words: 'for an hour', seconds: 3_600 },
  { id: '24h', text: '24 hours', words: 'for a day', seconds: 86_400 },
  { id: 'good', text: 'For good', words: 'until an operator lifts the ban', seconds: undefined },
] as const;

/** Longest reason that the node accepts. */
const MOST_REASON = 200;

const length = signal<(typeof LENGTHS)[number]['id']>('24h');
const reason = signal('');

function chosen() {
  return LENGTHS.find((one) => one.id === length.value) ?? LENGTHS[1];
}

function Choices() {
  return (
    <>
      <p>
        This node ends its links to the peer and accepts nothing from it {chosen().words}, also after a restart. Transactions from the peer remain. Other nodes are not informed.
      </p>
      <div class="field">
        <span>Duration</span>
        <Tabs label="Duration" tabs={LENGTHS.map(({ id, text }) => ({ id, text }))} chosen={length.value} choose={(id) => (length.value = id)} />
      </div>
      <label class="field">
        <span>Reason (optional)</span>
        <input autocomplete="off" maxLength={MOST_REASON} value={reason.value} onInput={(event) => (reason.value = event.currentTarget.value)} />
      </label>
    </>
  );
}

function command(id: string): string {
  const why = reason.value.trim();
  return `sorcha-peer peers ban ${id} --for ${length.value}${why ? ` --reason '${why.replaceAll("'", "'\\''")}'` : ''}`;
}

/** Asks for duration and reason, and bans the peer. */
export function banPeer(id: string): void {
  length.value = '24h';
  reason.value = '';
  confirm({
    title: `Ban peer ${labelOf(id)}?`,
    text: <Choices />,
    command: () => command(id),
    action: 'Ban',
    dangerous: true,
    act: () => {
      const { seconds, words } = chosen();
      return attempt(async () => {
        await api('POST', `peers/${id}/ban`, { ...(seconds ? { seconds } : {}), reason: reason.value.trim() });
        await loadBans();
        if (route.value[1] === id) {
          go('/admin/peers');
        }
        return `Peer ${labelOf(id)} is banned ${words}.`;
      });
    },
  });
}

/** Asks for confirmation and lifts a ban. */
export function unbanPeer({ id, address, byOperator }: Ban): void {
  confirm({
    title: `Lift the ban of peer ${labelOf(id)}?`,
    text: (
      <p>
        {address ? `The node dials the peer at its last known address, ${address}.` : 'The peer returns when it connects.'}
        {!byOperator && ' The node also forgets the protocol violations behind the ban.'}
      </p>
    ),
    command: `sorcha-peer peers unban ${id}`,
    action: 'Lift the ban',
    act: () =>
      attempt(async () => {
        await api('DELETE', `peers/${id}/ban`);
        await loadBans();
        return `Peer ${labelOf(id)} is no longer banned.`;
      }),
  });
}
