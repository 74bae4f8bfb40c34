import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import { colour, painted } from '../theme';
import { clock } from '../format';

export interface Line {
  label: string;
  /** CSS custom property with the colour. */
  colour: string;
  values: (number | null)[];
  dashed?: boolean;
  /** A level, not a rate: the legend shows its last value. */
  level?: boolean;
}

interface Props {
  label: string;
  /** Ascending times in Unix milliseconds. */
  at: number[];
  lines: Line[];
  /** Formats a value with its unit. */
  say: (value: number) => string;
  /** Minimum upper end of the axis. */
  least?: number;
  height?: number;
}

/** Computes rates per second from a counter. An increase over a gap is spread over it. */
export function rates(at: number[], counter: number[]): (number | null)[] {
  return counter.map((value, i) => {
    const before = counter[i - 1];
    const since = at[i - 1];
    const here = at[i];
    return before === undefined || since === undefined || here === undefined || value < before ? null : ((value - before) * 1_000) / Math.max(1, here - since);
  });
}

/** Period of the mean in the legend, which would otherwise change too fast to read. */
const RECENT_MILLIS = 10_000;

function recent(at: number[], values: (number | null)[]): number | undefined {
  const from = (at.at(-1) ?? 0) - RECENT_MILLIS;
  const some = values.filter((value, i): value is number => value !== null && (at[i] ?? 0) > from);
  return some.length ? some.reduce((sum, value) => sum + value, 0) / some.length : (values.findLast((value) => value !== null) ?? undefined);
}

/** Draws lines over time on a canvas, with a table of the same numbers as an alternative. */
export function Chart({ label, at, lines, say, least = 1, height = 150 }: Props) {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const [asTable, setAsTable] = useState(false);
  const words = useRef(say);
  words.current = say;
  const theme = painted.value;
  const data = useMemo(() => [at.map((time) => time / 1_000), ...lines.map((line) => line.values)] as uPlot.AlignedData, [at, lines]);
  const shape = lines.map((line) => `${line.label} ${line.colour}`).join();

  useEffect(() => {
    const element = box.current;
    if (!element || asTable) {
      return;
    }
    const axis: uPlot.Axis = {
      stroke: colour('--muted'),
      grid: { stroke: colour('--line'), width: 1 },
      ticks: { show: false },
      font: `11px ${getComputedStyle(document.body).fontFamily}`,
    };
    const made = new uPlot(
      {
        width: Math.max(200, element.clientWidth),
        height,
        cursor: { y: false, drag: { x: false, y: false }, points: { size: 6 } },
        legend: { show: false },
        scales: { x: { time: true }, y: { range: (_, __, most) => [0, Math.max(least, most * 1.1)] } },
        axes: [
          { ...axis, size: 28, space: 70, grid: { show: false }, values: (_, times) => times.map((time) => clock(time * 1_000).slice(0, times.length > 1 && (times[1] ?? 0) - (times[0] ?? 0) < 60 ? 8 : 5)) },
          { ...axis, size: 62, space: 34, values: (_, values) => values.map((value) => words.current(value)) },
        ],
        series: [
          {},
          ...lines.map((line) => ({
            label: line.label,
            stroke: colour(line.colour),
            width: 1.6,
            points: { show: false },
            spanGaps: false,
            ...(line.dashed ? { dash: [5, 4] } : { fill: `color-mix(in srgb, ${colour(line.colour)} 9%, transparent)` }),
          })),
        ],
      },
      data,
      element,
    );
    plot.current = made;
    const follow = new ResizeObserver(() => made.setSize({ width: Math.max(200, element.clientWidth), height }));
    follow.observe(element);
    return () => {
      follow.disconnect();
      made.destroy();
      plot.current = undefined;
    };
  }, [theme, asTable, shape, height]);

  useEffect(() => plot.current?.setData(data), [data]);

  const last = lines.map((line) => (line.level ? (line.values.at(-1) ?? undefined) : recent(at, line.values))).map((value) => (value === undefined ? 'unknown' : say(value)));
  return (
    <figure class="chart">
      <figcaption>
        <ul class="legend">
          {lines.map((line, i) => (
            <li key={line.label}>
              <span class="swatch" style={{ background: `var(${line.colour})` }} />
              {line.label} <strong>{last[i]}</strong>
            </li>
          ))}
        </ul>
        <button type="button" class="link-button quiet" aria-pressed={asTable} onClick={() => setAsTable(!asTable)}>
          {asTable ? 'as chart' : 'as table'}
        </button>
      </figcaption>
      {asTable ? (
        <div class="table-box chart-table" tabIndex={0} role="region" aria-label={`${label}, as a table`} style={{ height: `${height}px` }}>
          <table>
            <thead>
              <tr>
                <th scope="col">Time</th>
                {lines.map((line) => (
                  <th key={line.label} scope="col" class="end">
                    {line.label}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {at
                .map((time, i) => ({ time, i }))
                .slice(-30)
                .reverse()
                .map(({ time, i }) => (
                  <tr key={time}>
                    <td>{clock(time)}</td>
                    {lines.map((line) => (
                      <td key={line.label} class="end">
                        {line.values[i] === null || line.values[i] === undefined ? '–' : say(line.values[i])}
                      </td>
                    ))}
                  </tr>
                ))}
            </tbody>
          </table>
        </div>
      ) : (
        <div ref={box} class="canvas" role="img" aria-label={`${label}. Now: ${lines.map((line, i) => `${line.label} ${last[i]}`).join(', ')}`} style={{ height: `${height}px` }} />
      )}
    </figure>
  );
}
