// A chart with a line for each node, on which the cluster's events are marked.

import { MEASURES } from './measures.js';

/** The room above the lines, for the marks. */
const TOP = 26;
/** Each is an element that moves with the pointer, in every chart. */
const MOST_CURSOR_POINTS = 20;
const COLOURS = { critical: '#d9483b', warning: '#e3a72f', restart: '#8a93a3', ring: '#9a6ad0' };
const GREY = '#7c8594';
/** Labels have one decimal, so the library's steps of 0.25 would read 0.3, 0.5, 0.8. */
const STEPS = Array.from({ length: 14 }, (_, power) => [1, 2, 5].map((digit) => (digit * 10 ** power) / 10)).flat();
/** For latencies, where one timeout would flatten everything else. */
const LOGARITHMIC = {
  distr: 3,
  range: (_, low, high) =>
    high > 0 ? [10 ** Math.floor(Math.log10(low)), 10 ** Math.floor(Math.log10(high) + 1)] : [1, 100],
};
const DECADES = {
  splits: (plot, axis, low, high) => [0.1, 1, 10, 100, 1e3, 1e4, 1e5].filter((tick) => low <= tick && tick <= high),
  filter: (_, ticks) => ticks,
};

/**
 * @param state has the `timeline`, the nodes' `colours`, the `zoom`, and the `events` under the pointer
 * @param pointAt is told the index of the time under the pointer; null when it has left
 */
export function chartIn(Plot, place, measure, state, pointAt) {
  const { ids } = state.timeline;
  const size = () => ({ width: place.clientWidth || 300, height: place.clientHeight || 150 });
  const data = () => [state.timeline.times, ...ids.map((id) => state.timeline.lineOf(id, measure))];
  const plot = new Plot({ ...size(), ...optionsOf(measure, state, pointAt) }, data(), place);
  const sizes = new ResizeObserver(() => plot.setSize(size()));
  sizes.observe(place);
  return {
    update() {
      plot.setSelect({ width: 0, height: 0 }, false);
      plot.setData(data());
    },
    /** Lets the lines of the other nodes fade. */
    focus: (id) => plot.setSeries(id === undefined ? null : ids.indexOf(id) + 1, { focus: true }),
    drop() {
      sizes.disconnect();
      plot.destroy();
    },
  };
}

function optionsOf(measure, state, pointAt) {
  const { format, least = 4, steps = STEPS } = MEASURES[measure];
  const isTime = measure.endsWith('Millis');
  const axis = {
    stroke: GREY,
    font: '11px system-ui',
    grid: { stroke: '#80808024', width: 1 },
    ticks: { show: false },
  };
  const line = (id) => {
    const stroke = state.colours.get(id);
    return { stroke, width: 1.5, points: { show: false, filter: lonePoints, size: 4, fill: stroke } };
  };
  return {
    legend: { show: false },
    focus: { alpha: 0.12 },
    padding: [TOP, 18, 0, 0],
    cursor: {
      sync: { key: 'history', filters: { pub: (type) => type === 'mousemove' } },
      y: false,
      points: state.timeline.ids.length > MOST_CURSOR_POINTS ? { show: false } : { size: 6 },
      drag: { setScale: false, dist: 5 },
    },
    scales: {
      x: { range: () => state.zoom ?? [state.timeline.from, state.timeline.now] },
      y: isTime ? LOGARITHMIC : { range: (_, low, high) => [0, high > least ? high * 1.05 : least] },
    },
    axes: [
      { ...axis, size: 24, space: 48, incrs: [60, 120, 300, 600, 900, 1800, 3600], values: (_, all) => all.map(clock) },
      {
        ...axis,
        size: 60,
        space: 24,
        incrs: steps,
        ...(isTime && DECADES),
        values: (_, all) => all.map(format),
      },
    ],
    series: [{}, ...state.timeline.ids.map(line)],
    hooks: {
      setSelect: [(plot) => zoomToSelection(plot, state)],
      setCursor: [({ cursor }) => pointAt(cursor.idx ?? null)],
      drawAxes: [(plot) => mark(plot, state)],
    },
  };
}

function zoomToSelection(plot, state) {
  const { left, width } = plot.select;
  if (width) state.zoomTo([plot.posToVal(left, 'x'), plot.posToVal(left + width, 'x')]);
}

const clock = (seconds) => new Date(seconds * 1000).toLocaleTimeString('en-GB').slice(0, 5);

/** A sample between two gaps has no line. */
const lonePoints = ({ data }, series) =>
  data[series].flatMap((value, at, all) => (value !== null && (all[at - 1] ?? all[at + 1] ?? null) === null ? at : []));

/** Draws a bar above the lines for each finding, and a labelled line for each restart and ring change. */
function mark(plot, { timeline, events: pointed }) {
  const { ctx, bbox } = plot;
  const px = devicePixelRatio;
  const { min, max } = plot.scales.x;
  const xOf = (seconds) => plot.valToPos(Math.min(max, Math.max(min, seconds)), 'x', true);
  const critical = new Path2D();
  let labelEnd = 0;
  ctx.save();
  Object.assign(ctx, { font: `${10 * px}px system-ui`, textAlign: 'left', textBaseline: 'top' });
  for (const event of timeline.events.filter((each) => each.untilSeconds >= min && each.fromSeconds <= max)) {
    const x = Math.round(xOf(event.fromSeconds));
    const width = Math.max(3 * px, xOf(event.untilSeconds) - x);
    const colour = COLOURS[event.kind] ?? COLOURS[event.level];
    ctx.fillStyle = `${colour}55`;
    if (pointed.includes(event)) ctx.fillRect(x - px, bbox.top, width, bbox.height);
    ctx.fillStyle = colour;
    if (event.level === 'critical') critical.rect(x, bbox.top, width, bbox.height);
    if (event.level !== 'info') {
      ctx.fillRect(x, bbox.top - (event.level === 'critical' ? 5 : 10) * px, width, 4 * px);
      continue;
    }
    for (let y = 14 * px; y < bbox.top + bbox.height; y += 5 * px) ctx.fillRect(x, y, px, 3 * px);
    const label = event.kind === 'ring' ? 'ring' : `↻ ${event.nodes[0]}`;
    const { width: length } = ctx.measureText(label);
    if (x - length / 2 > labelEnd) {
      ctx.fillText(label, x - length / 2, 3 * px);
      labelEnd = x + length / 2 + 4 * px;
    }
  }
  ctx.fillStyle = `${COLOURS.critical}14`;
  ctx.fill(critical);
  ctx.restore();
}
