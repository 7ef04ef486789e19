/** A small plot over the last hour. */
import uPlot from '../lib/uplot.js';
import { clock } from '../text.js';

const HEIGHT = 150;
const HOUR_SECONDS = 3_600;
const SHORTEST_SECONDS = 600;
/** Steps of a vertical axis: there is no half byte and no half change. */
const STEPS = Array.from({ length: 16 }, (_, power) => [1, 2, 5].map(step => step * 10 ** power)).flat();
const COLOURS = ['--first', '--second', '--third', '--fourth'];

/** The last hour; of a daemon that has not served that long, as much as there is. */
function timeRange(_, first, last) {
  return [Math.max(last - HOUR_SECONDS, Math.min(first, last - SHORTEST_SECONDS)), last];
}

/** A value without others to draw a line to, which is drawn as a point. */
function loneValue(plot, line) {
  const known = plot.data[line].flatMap((value, at) => value === null ? [] : [at]);
  return known.length === 1 ? known : null;
}

/** The element `line-plot`. Its `unit` turns a value into text; its `data` are times in seconds, then the values of each line. */
class LinePlot extends HTMLElement {
  #data;
  #plot;
  #closing;

  set data(data) {
    this.#data = data;
    this.#plot?.setData(data);
  }

  connectedCallback() {
    this.#closing = new AbortController();
    this.#plot = openPlot(this, this.#data, this.unit, this.#closing.signal);
  }

  disconnectedCallback() {
    this.#closing.abort();
  }
}

customElements.define('line-plot', LinePlot);

/** Puts a plot into `place`, which gives it its width. */
function openPlot(place, data, unit, signal) {
  const colour = name => () => getComputedStyle(place).getPropertyValue(name);
  const axis = { stroke: colour('--axis'), grid: { stroke: colour('--grid'), width: 1 }, ticks: { show: false }, font: '11px sans-serif' };
  const options = {
    width: place.clientWidth,
    height: HEIGHT,
    legend: { show: false },
    cursor: { y: false, points: { size: 6 } },
    scales: { x: { range: timeRange }, y: { range: (_, min, max) => [Math.min(0, min), max > 0 ? max * 1.1 : 1] } },
    axes: [
      { ...axis, size: 28, space: 70, values: (_, times) => times.map(time => clock(time * 1000).slice(0, 5)) },
      { ...axis, size: 58, space: 32, incrs: STEPS, values: (_, values) => values.map(unit) },
    ],
    series: [{}, ...data.slice(1).map((_, at) => ({ stroke: colour(COLOURS[at % COLOURS.length]), width: 1.5, points: { show: false, filter: loneValue }, spanGaps: true }))],
  };
  const plot = new uPlot(options, data, place);
  const resizing = new ResizeObserver(() => plot.setSize({ width: place.clientWidth, height: HEIGHT }));
  resizing.observe(place);
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => plot.redraw(), { signal });
  signal.addEventListener('abort', () => {
    resizing.disconnect();
    plot.destroy();
  });
  return plot;
}
