import type { Address, Status } from './api';
import { until } from './format';

const REACHED: Record<Address['verdict'], string> = {
  public: 'reachable from outside',
  private: 'not reachable from outside',
  unknown: 'not yet confirmed from outside',
};

const LOOPBACK = /^(127\.|\[?::1\b|\[?(0:){7}1\b|localhost\b)/;

/** Says from where peers can reach the node. Peers on the same machine confirm a loopback address, too. */
export function reachability(address: Address): string {
  return LOOPBACK.test(address.advertised || address.listening) ? 'this machine only' : REACHED[address.verdict];
}

const PHASES: Record<string, string> = {
  initial: 'not started',
  bootstrap: 'connecting to bootstrap nodes',
  discovery: 'finding new peers',
  active: 'peers are known',
  retry: 'no bootstrap node answered',
};

/** Describes the phase of the discovery and its next round. */
export function search({ discovery }: Status, time: number): string {
  const phase = PHASES[discovery.phase] ?? discovery.phase;
  return discovery.nextRound ? `${phase}; next search ${until(discovery.nextRound, time)}` : phase;
}
