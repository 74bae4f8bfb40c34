import { millis, plural } from '../format';
import { PeerName } from '../names';
import type { Hops, Trace } from '../api';
import { Card, Empty } from '../ui/bits';
import { proofOf } from './hop-tree';
import { HopsCard } from './hops';

/** Marks and texts of the steps in the timeline. Other steps appear only in the list. */
const MARKS: Record<string, { mark: string; word: string }> = {
  heard: { mark: 'echoed', word: 'announced it to this node' },
  arrived: { mark: 'fetched', word: 'relayed the bytes' },
  told: { mark: 'announced', word: 'received an announcement' },
  pushed: { mark: 'announced', word: 'received the bytes by push' },
  served: { mark: 'fetched', word: 'fetched the bytes from this node' },
  custody: { mark: 'custody', word: 'confirmed it' },
  declined: { mark: 'refused', word: 'refused it' },
  failed: { mark: 'refused', word: 'did not answer' },
};

const LEGEND = [
  ['announced', 'announced to it'],
  ['fetched', 'bytes'],
  ['custody', 'confirmed'],
  ['echoed', 'announced by it'],
  ['refused', 'refused, failed'],
] as const;

const WORDS: Record<string, string> = { 'attempt-failed': 'attempt failed', 'passed-over': 'ignored', arrived: 'received via', again: 'received again', custody: 'confirmed by' };

const MOST_LANES = 48;

/** Shows the path of a transaction as this node saw it, with a lane per peer. */
export function TraceCard({ trace: data, failure, hops }: { trace: Trace | undefined; failure: string; hops: Hops | undefined }) {
  if (!data || !data.steps.length) {
    return (
      <Card title="Path">
        <Empty icon="transactions" title={data ? 'No path recorded' : failure || 'Asking the node'}>
          {data && 'The node keeps the newest 5,000 transactions since its start.'}
        </Empty>
      </Card>
    );
  }
  const start = data.steps[0]?.at ?? 0;
  const end = Math.max(...data.steps.map((step) => step.at), start + 1);
  const x = (at: number) => `${2 + (96 * (at - start)) / (end - start)}%`;
  const lanes = [...Map.groupBy(data.steps.filter((step) => step.peer && MARKS[step.what]), (step) => step.peer ?? '')].slice(0, MOST_LANES);
  return (
    <>
      <HopsCard trace={data} hops={hops} />
      <Card
        title="As this node saw it"
        aside={
          <ul class="legend">
            {LEGEND.map(([mark, word]) => (
              <li key={mark}>
                <span class={`mark ${mark}`} />
                {word}
              </li>
            ))}
          </ul>
        }
      >
        <ol class="timeline">
          {lanes.map(([peer, steps]) => {
            const since = proofOf(peer, data);
            return (
              <li key={peer}>
                <a href={`/admin/peers/${peer}`}>
                  <PeerName id={peer} />
                </a>
                <div class="lane">
                  {steps.map((step, i) => (
                    <span key={i} class={`mark ${MARKS[step.what]?.mark}`} style={{ left: x(step.at) }} title={`${MARKS[step.what]?.word} after ${millis(step.at - start)}${step.detail ? `: ${step.detail}` : ''}`} />
                  ))}
                </div>
                <span class="lane-end">{since ? millis(since - start) : <span class="muted">unconfirmed</span>}</span>
              </li>
            );
          })}
        </ol>
        <p class="foot">
          0 to {millis(end - start)} after this node first knew of it. This node does not see messages between other peers.
        </p>
        <details>
          <summary>{plural(data.steps.length + data.more, 'step')}</summary>
          <ol class="steps">
            {data.steps.map((step, i) => (
              <li key={i}>
                <span class="muted">{millis(step.at - start)}</span> {WORDS[step.what] ?? step.what}{' '}
                {step.peer && (
                  <a href={`/admin/peers/${step.peer}`}>
                    <PeerName id={step.peer} />
                  </a>
                )}{' '}
                <span class="muted wrap">{step.detail}</span>
              </li>
            ))}
          </ol>
        </details>
      </Card>
    </>
  );
}
