import { millis, path } from '../format';
import { labelOf } from '../names';
import { go, route } from '../router';
import { api } from '../session';
import type { Peer } from '../api';
import { attempt, confirm, say } from '../ui/bits';

/** Dials the bootstrap nodes and checks every peer. */
export function checkAll(): Promise<void> {
  return attempt(async () => {
    const begun = await api('POST', 'peers/refresh');
    return `Checking ${begun.checks} peers and ${begun.bootstrapDials} bootstrap nodes.`;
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
    return `Reply from ${labelOf(peer.id)} in ${millis(ping.latencyMs)}${ping.path ? `, by ${path(ping.path)}` : ''}.`;
  });
}

export function forgetPeer(peer: Peer): void {
  confirm({
    title: `Forget the address of ${labelOf(peer.id)}?`,
    text: (
      <p>
        The node ends its links to the peer and forgets it. This is no ban: the peer returns when it connects, or when another peer reports it.
      </p>
    ),
    command: `sorcha-peer peers rm ${peer.id}`,
    action: 'Forget',
    dangerous: true,
    act: () =>
      attempt(async () => {
        await api('DELETE', `peers/${peer.id}`);
        if (route.value[1] === peer.id) {
          go('/admin/peers');
        }
        return `The address of ${labelOf(peer.id)} was forgotten.`;
      }),
  });
}
