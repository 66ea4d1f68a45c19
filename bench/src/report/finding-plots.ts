/** The plots of experiments: one for each, with a panel of bars for each unit and a mark at each target. */
import type { Finding } from "../experiments/index.ts";
import { COLORS, renderSvg, title } from "./chart.ts";
import type { Plot } from "./plots.ts";

const WIDTH = 900;
const NAMES_WIDTH = 400;
const ROW_HEIGHT = 36;
const GAP = 52;

function seriesOf(findings: readonly Finding[], panel: number) {
  const axes = { xAxisIndex: panel, yAxisIndex: panel };
  const bars = [...Map.groupBy(findings, ({ side }) => side)].map(([side, own]) => ({
    ...{ ...axes, name: side, type: "bar" as const, color: COLORS[side], barMaxWidth: 14 },
    label: { show: true, position: "right" as const, color: COLORS.text },
    data: own.map(({ name, value }) => [Number(value.toPrecision(3)), name]),
  }));
  const data = findings.flatMap(({ name, most, least = most }) =>
    least === undefined ? [] : [[least, name]],
  );
  const marks = { name: "target", type: "scatter" as const, symbol: "rect", symbolSize: [3, 28] };
  return data.length === 0 ? bars : [...bars, { ...axes, ...marks, color: COLORS.text, data }];
}

function svgOf(experiment: string, findings: readonly Finding[]): string {
  let end = GAP;
  const panels = [...Map.groupBy(findings, ({ unit }) => unit)].map(([unit, own]) => {
    const names = [...new Set(own.map(({ name }) => name))];
    const place = { top: end, height: names.length * ROW_HEIGHT };
    end += place.height + GAP;
    return { unit, own, names, place };
  });
  return renderSvg(
    {
      title: title(experiment),
      legend: { bottom: 4 },
      grid: panels.map(({ place }) => ({ ...place, left: NAMES_WIDTH, right: 64, outerBoundsMode: "none" })),
      xAxis: panels.map(({ unit }, gridIndex) => ({
        type: "value",
        gridIndex,
        name: unit,
        nameLocation: "middle",
        nameGap: 24,
      })),
      yAxis: panels.map(({ names }, gridIndex) => ({
        type: "category",
        gridIndex,
        data: names,
        inverse: true,
        axisLabel: { interval: 0, width: NAMES_WIDTH - 24, overflow: "break" },
      })),
      series: panels.flatMap(({ own }, panel) => seriesOf(own, panel)),
    },
    { width: WIDTH, height: end + 24 },
  );
}

/** All of a run. */
export function findingPlots(findings: readonly Finding[]): Plot[] {
  const drawable = findings.filter(({ value }) => Number.isFinite(value));
  return [...Map.groupBy(drawable, ({ experiment }) => experiment)].map(([experiment, own]) => ({
    file: `experiment-${experiment}.svg`,
    svg: svgOf(experiment, own),
  }));
}
