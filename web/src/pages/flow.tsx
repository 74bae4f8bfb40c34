import { useMemo } from 'preact/hooks';
import type { Submissions } from '../api';
import { amount, count, millis, when } from '../format';
import { nodeTime, now, seconds, thinned } from '../live';
import { Card } from '../ui/bits';
import { Chart } from '../ui/chart';

/** Up to this number all samples are drawn. Longer series are thinned to one sample per interval, for a readable line. */
const FEW = 120;
const EVERY_MILLIS = 5_000;

/** Shows how quickly own submissions leave this node. */
export function Flow() {
  const all = seconds.value;
  const columns = useMemo(() => (all.at.length > FEW ? thinned(all, EVERY_MILLIS) : all), [all]);
  const waiting = useMemo(() => [{ label: 'waiting', colour: '--series-c', values: columns.outbox, level: true }], [columns]);
  return (
    <div class="pair">
      <OwnLatency />
      <Card title="Own transactions on their way">
        <Chart label="Own transactions on their way" at={columns.at} lines={waiting} say={(value) => (Number.isInteger(value) ? count(value) : '')} height={130} />
      </Card>
    </div>
  );
}

/** The original target for the 95th percentile, and the end of the axis, in milliseconds. */
const TARGET = 500;
const LONGEST = 60_000;

/** Returns the position on a logarithmic axis from a millisecond to a minute. */
function place(time: number): string {
  const part = Math.log10(Math.max(1, time)) / Math.log10(LONGEST);
  return `${(100 * Math.max(0.01, Math.min(1, part))).toFixed(1)}%`;
}

/** Not every transaction is timed, so the lack of a time does not mean that nothing was sent. */
function untimed(own: Submissions | null | undefined): string {
  if (!own || own.accepted === 0) {
    return 'Nothing was submitted since the node started.';
  }
  const last = own.lastArrived === null ? '' : ` The last acknowledgement came at ${when(own.lastArrived, nodeTime.peek())}.`;
  return `The node has accepted ${amount(own.acceptedContents, own.accepted)} since its start.${last} There is no recent measurement: transactions are not timed if they are above 1 MiB, come from a leaf, or go to a peer that is older or has no stream.`;
}

/** Shows the time until peers have own submissions. */
function OwnLatency() {
  const own = now.value?.status.submissions;
  const rows: [string, number | null][] = [
    ['50 % within', own?.p50Ms ?? null],
    ['95 % within', own?.p95Ms ?? null],
  ];
  return (
    <Card title="Time to reach peers" aside={<span class="muted">submitted here, last 10 min</span>}>
      {own?.p95Ms == null ? (
        <p class="muted">{untimed(own)}</p>
      ) : (
        <>
          <ul class="latency">
            {rows.map(([which, time]) => (
              <li key={which}>
                <span class="muted">{which}</span>
                <span class="latency-lane">
                  <span class={(time ?? 0) > TARGET ? 'latency-bar late' : 'latency-bar'} style={{ width: place(time ?? 0) }} />
                  <span class="latency-target" style={{ left: place(TARGET) }} />
                </span>
                <span class="end">{millis(time)}</span>
              </li>
            ))}
          </ul>
          <p class="foot">The line is the target of 500 ms for 95 %.</p>
        </>
      )}
    </Card>
  );
}
