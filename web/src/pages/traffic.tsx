import { useMemo } from 'preact/hooks';
import { bytes, rate } from '../format';
import { minutes, seconds, thinned } from '../live';
import { kept } from '../router';
import type { History } from '../api';
import { Card, Tabs } from '../ui/bits';
import { Chart, rates } from '../ui/chart';

type Range = '1m' | '10m' | '1h' | '24h';
const range = kept<Range>('peers', 'time', '10m', ['1m', '10m', '1h', '24h']);
const SPANS: Record<Range, number> = { '1m': 60_000, '10m': 600_000, '1h': 3_600_000, '24h': 86_400_000 };

/** Interval of the drawn samples, which keeps the line readable. */
const EVERY: Partial<Record<Range, number>> = { '10m': 5_000, '24h': 600_000 };

/** Number of samples up to which all are drawn. */
const FEW = 120;

/** Draws this node's bandwidth and its rate of transactions. */
export function Traffic() {
  const spanMillis = SPANS[range.value];
  // In a node's first ten minutes, the samples of each second are its whole history.
  const isShort = spanMillis <= SPANS['10m'] || minutes.value.at.length <= 10;
  const all = isShort ? seconds.value : minutes.value;
  const every = EVERY[isShort && range.value !== '1m' ? '10m' : range.value];
  const columns: History = useMemo(() => (every && all.at.length > FEW ? thinned(all, every) : all), [all, every]);
  const from = columns.at.findIndex((at) => at >= (columns.at.at(-1) ?? 0) - spanMillis);
  const at = columns.at.slice(Math.max(0, from));
  const cut = (column: (number | null)[]) => column.slice(Math.max(0, from));
  const traffic = useMemo(
    () => [
      { label: 'in', colour: '--series-a', values: cut(rates(columns.at, columns.receivedBytes)) },
      { label: 'out', colour: '--series-b', values: cut(rates(columns.at, columns.sentBytes)) },
    ],
    [columns, from],
  );
  const transactions = useMemo(
    () => [
      { label: 'via peers', colour: '--series-a', values: cut(rates(columns.at, columns.received)) },
      { label: 'submitted here', colour: '--series-b', values: cut(rates(columns.at, columns.submitted)) },
    ],
    [columns, from],
  );
  return (
    <div class="pair">
      <Card title="Bandwidth" aside={<Tabs label="Time span" tabs={(['1m', '10m', '1h', '24h'] as const).map((id) => ({ id, text: id }))} chosen={range.value} choose={(id) => (range.value = id)} />}>
        <Chart label="Bandwidth" at={at} lines={traffic} least={1_000} say={(value) => `${bytes(value)}/s`} />
      </Card>
      <Card title="Transactions">
        <Chart label="Transactions" at={at} lines={transactions} say={(value) => `${rate(value)}/s`} />
      </Card>
    </div>
  );
}
