import { useEffect, useState } from 'preact/hooks';
import { learnNames } from './directory';
import type { MemberStatus, Name, NetworkStatus } from './api';
import type { Tone } from './ui/bits';
import { useApi } from './ui/use-api';

export const SEVERITY_TONES: Record<MemberStatus['severity'], Tone> = { ok: 'ok', info: 'idle', warning: 'warn', critical: 'bad' };

export function needsAttention({ severity }: { severity: MemberStatus['severity'] }): boolean {
  return severity === 'warning' || severity === 'critical';
}

/** Returns the number of messages and plain transactions that a member may lack, for sorting. */
export function lagOf({ behind, behindContents: contents }: MemberStatus): number | undefined {
  return contents ? contents.messages + contents.transactions : (behind ?? undefined);
}

export function nameHint({ id, name, nameCertified, displayName }: MemberStatus): Name {
  return { id, name, displayName, certified: nameCertified };
}

/** Number of members above which the response is large enough to poll less often. */
const MANY = 200;

/** Polls the status of all members. */
export function useNetworkStatus(): { data: NetworkStatus | undefined; failure: string } {
  const [many, setMany] = useState(false);
  const answer = useApi('network/status', many ? 5_000 : 1_500);
  const members = answer.data?.members;
  useEffect(() => {
    if (members) {
      setMany(members.length > MANY);
      learnNames(members.map(nameHint));
    }
  }, [members]);
  return answer;
}
