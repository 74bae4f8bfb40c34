import type { Signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { Icon } from './icons';

export interface Column<R> {
  id: string;
  title: string;
  cell: (row: R) => ComponentChildren;
  /** Sort value of a row; columns without it cannot be sorted. Undefined values are always last. */
  by?: (row: R) => string | number | undefined;
  /** CSS width; columns without one share the remaining space. */
  width?: string;
  end?: boolean;
  /** Hidden on narrow screens. */
  wide?: boolean;
  /** Hidden on narrow and medium screens. */
  roomy?: boolean;
  /** Title only for screen readers. */
  hiddenTitle?: boolean;
}

interface Props<R> {
  label: string;
  columns: Column<R>[];
  rows: R[];
  id: (row: R) => string;
  sort?: { by: string; down: boolean };
  /** Signal with the order: the ID of a column, with a minus for descending. */
  order?: Signal<string>;
  /** Whether long text makes its row higher. Such a table renders all its rows. */
  wraps?: boolean;
  empty: ComponentChildren;
  chosen?: string | undefined;
  onChoose?: (row: R) => void;
}

function hiding<R>(column: Column<R>): string {
  return column.roomy ? 'wide roomy' : column.wide ? 'wide' : '';
}

const ROW = 44;

/** Rows rendered beyond the visible ones, on either side. */
const BEYOND = 4;

/** Length up to which a table is rendered completely. */
const WHOLE = 80;

/** Compares numbers within texts by value: 10.0.0.9 precedes 10.0.0.10. */
const ORDER = new Intl.Collator('en', { numeric: true });

function compare(a: string | number | undefined, b: string | number | undefined, down: boolean): number {
  if (a === undefined || b === undefined) {
    return a === b ? 0 : a === undefined ? 1 : -1;
  }
  const order = typeof a === 'number' && typeof b === 'number' ? a - b : ORDER.compare(String(a), String(b));
  return down ? -order : order;
}

function Cells<R>({ table, row }: { table: Props<R>; row: R }) {
  return (
    <>
      {table.columns.map((column) => (
        <td key={column.id} class={`${column.end ? 'end' : ''} ${hiding(column)} ${column.hiddenTitle ? 'bare' : ''}`}>
          {column.cell(row)}
        </td>
      ))}
    </>
  );
}

/** Scrolling does not change the table's properties, so it renders only the rows that come into view. */
function MemoisedCells<R>({ table, row }: { table: Props<R>; row: R }) {
  return useMemo(() => <Cells table={table} row={row} />, [table, row]);
}

/**
 * A table that renders only visible rows, so that 1,000 rows scroll like ten. While it has
 * the pointer or the focus, rows keep their places, so that none moves away from a click.
 */
export function Table<R>(props: Props<R>) {
  const { label, columns, rows, id, sort, order: keptOrder, wraps, empty, chosen, onChoose } = props;
  const [own, setOwn] = useState(sort ?? { by: '', down: false });
  const text = keptOrder?.value;
  const order = useMemo(() => (text === undefined ? own : { by: text.replace(/^-/, ''), down: text.startsWith('-') }), [text, own]);
  const [top, setTop] = useState(0);
  const [height, setHeight] = useState(600);
  const scroller = useRef<HTMLDivElement>(null);
  const held = useRef(false);
  const [releases, setReleases] = useState(0);
  const release = () => {
    held.current = false;
    setReleases(releases + 1);
  };
  const places = useRef<{ key: string; ids: string[] }>({ key: '', ids: [] });

  useEffect(() => {
    const box = scroller.current;
    if (!box) {
      return;
    }
    const measure = new ResizeObserver(() => setHeight(box.clientHeight));
    measure.observe(box);
    return () => measure.disconnect();
  }, []);

  const sorted = useMemo(() => {
    const by = columns.find((column) => column.id === order.by)?.by;
    const key = `${order.by} ${order.down}`;
    const found = new Map(rows.map((row) => [id(row), row]));
    if (held.current && places.current.key === key) {
      const known = places.current.ids.filter((one) => found.has(one));
      const before = new Set(known);
      const ids = [...known, ...[...found.keys()].filter((one) => !before.has(one))];
      places.current = { key, ids };
      return ids.map((one) => found.get(one) as R);
    }
    const all = by ? rows.map((row) => ({ row, value: by(row) })).sort((a, b) => compare(a.value, b.value, order.down)).map(({ row }) => row) : rows;
    places.current = { key, ids: all.map(id) };
    return all;
  }, [rows, columns, order, releases]);

  const virtual = !wraps && sorted.length > WHOLE;
  const first = virtual ? Math.max(0, Math.min(Math.floor(top / ROW), sorted.length - 1) - BEYOND) : 0;
  const last = virtual ? Math.min(sorted.length, Math.ceil((top + height) / ROW) + BEYOND) : sorted.length;

  const turn = (column: Column<R>) => {
    // An explicit sort overrides the kept places.
    places.current = { key: '', ids: [] };
    const next = { by: column.id, down: order.by === column.id && !order.down };
    if (keptOrder) {
      keptOrder.value = (next.down ? '-' : '') + next.by;
    } else {
      setOwn(next);
    }
  };

  return (
    <div
      ref={scroller}
      class="table-box"
      role="region"
      aria-label={label}
      tabIndex={0}
      onScroll={(event) => virtual && setTop(ROW * Math.floor(event.currentTarget.scrollTop / ROW))}
      onPointerEnter={() => (held.current = true)}
      onPointerLeave={release}
      onFocusIn={(event) => (held.current = event.target !== event.currentTarget)}
      onFocusOut={(event) => !event.currentTarget.contains(event.relatedTarget as Node | null) && release()}
    >
      <table aria-rowcount={sorted.length + 1} class={`${onChoose ? 'choosable' : ''} ${wraps ? 'wraps' : ''}`}>
        <caption class="unseen">{label}</caption>
        <colgroup>
          {columns.map((column) => (
            <col key={column.id} class={hiding(column)} style={column.width ? { width: column.width } : {}} />
          ))}
        </colgroup>
        <thead>
          <tr aria-rowindex={1}>
            {columns.map((column) => {
              const on = column.id === order.by;
              return (
                <th key={column.id} scope="col" class={`${column.end ? 'end' : ''} ${hiding(column)}`} {...(column.by ? { 'aria-sort': on ? (order.down ? 'descending' : 'ascending') : 'none' } : {})}>
                  {column.by ? (
                    <button type="button" class={on ? 'sort on' : 'sort'} onClick={() => turn(column)}>
                      {column.title}
                      <Icon name={on && order.down ? 'down' : 'up'} size={13} />
                    </button>
                  ) : (
                    <span class={column.hiddenTitle ? 'unseen' : ''}>{column.title}</span>
                  )}
                </th>
              );
            })}
          </tr>
        </thead>
        <tbody>
          {first > 0 && (
            <tr aria-hidden="true" class="gap">
              <td style={{ height: `${first * ROW}px` }} />
            </tr>
          )}
          {sorted.slice(first, last).map((row, i) => {
            const rowId = id(row);
            return (
              <tr
                key={rowId}
                data-row={rowId}
                aria-rowindex={first + i + 2}
                class={rowId === chosen ? 'chosen' : ''}
                onClick={(event) => onChoose && !(event.target as Element).closest('a,button,input,label') && onChoose(row)}
              >
                <MemoisedCells table={props} row={row} />
              </tr>
            );
          })}
          {last < sorted.length && (
            <tr aria-hidden="true" class="gap">
              <td style={{ height: `${(sorted.length - last) * ROW}px` }} />
            </tr>
          )}
        </tbody>
      </table>
      {sorted.length === 0 && empty}
    </div>
  );
}
