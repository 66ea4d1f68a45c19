/** SVG plots without a browser: echarts in its server-side mode. */
import * as echarts from "echarts";

/** Of all plots and reports; they are the live page's. */
export const COLORS = {
  quorate: "#0b63c5",
  reference: "#e07b39",
  good: "#1a7f37",
  bad: "#c5221f",
  text: "#1b1f24",
  faint: "#5c6670",
};

/** The heading of a plot. */
export function title(text: string): echarts.TitleComponentOption {
  return { text, left: "center", top: 8, textStyle: { fontSize: 16, color: COLORS.text } };
}

export interface ChartSize {
  readonly width: number;
  readonly height: number;
}

/** Renders one chart; the same option gives the same SVG. */
export function renderSvg(
  option: echarts.EChartsOption,
  size: ChartSize = { width: 900, height: 420 },
): string {
  const chart = echarts.init(null, null, { renderer: "svg", ssr: true, ...size });
  chart.setOption({
    animation: false,
    backgroundColor: "#ffffff",
    color: [COLORS.quorate, COLORS.reference, COLORS.good, "#a14fc0", COLORS.bad],
    ...option,
  });
  const svg = chart.renderToSVGString();
  chart.dispose();
  return svg;
}
