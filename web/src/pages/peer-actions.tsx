import { millis, path, plural } from '../format';
import { labelOf } from '../names';
import { go, route } from '../router';
import { api } from '../session';
import type { Peer } from '../api';
import { attempt, confirm, say } from '../ui/bits';

/** Dials the bootstrap nodes and checks every peer. */
export function checkAll(): Promise<void> {
  return attempt(async () => {
    const begun = await api('POST', 'peers/refresh');
    return `Checking ${plural(begun.checks, 'peer')} and ${plural(begun.bootstrapDials, 'bootstrap node')}. Links are checked all the time.`;
  });
}

/** Pings a peer and shows the result. */
export function pingPeer(peer: Peer): Promise<void> {
  say(`Pinging ${labelOf(peer.id)} …`, 'idle');
  return attempt(async () => {
    const ping = await api('POST', `peers/${peer.id}/ping`);
    if (!ping.reply) {
      throw new Error(`No reply from ${labelOf(peer.id)}: ${ping.failure || 'no answer'}`);
    }
    return `Reply from ${labelOf(peer.id)} in ${millis(ping.latencyMs)}${ping.path ? `, by ${path({ path: ping.path, linked: peer.linked })}` : ''}.`;
  });
}

/** Removes a peer from this node's table. For a member, the words differ from those of its removal from the network. */
export function forgetPeer(peer: Peer, isMember: boolean): void {
  const label = labelOf(peer.id);
  confirm({
    title: isMember ? `Forget the address of ${label}?` : `Remove ${label}?`,
    text: (
      <p>
        The node ends its links to the peer and forgets it. This is no ban: the peer returns when it connects, or when another peer reports it.
      </p>
    ),
    command: `sorcha-peer peers rm ${peer.id}`,
    action: isMember ? 'Forget' : 'Remove',
    dangerous: true,
    act: () =>
      attempt(async () => {
        await api('DELETE', `peers/${peer.id}`);
        if (route.value[1] && peer.id.startsWith(route.value[1])) {
          go('/admin/peers');
        }
        return isMember ? `The address of ${label} was forgotten.` : `${label} was removed.`;
      }),
  });
}
