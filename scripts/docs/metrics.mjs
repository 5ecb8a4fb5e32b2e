// @ts-check
import ts from 'typescript';
import { eventingMetrics } from '../../packages/eventing/dist/src/core/metrics.js';
import { code, table, withBlocks } from './markdown.mjs';
import { descendantsOf, findProperty, sourcesWith, valueOf } from './source.mjs';

/** @type {(page: string) => string} */
export const updateMetrics = (page) => {
  const { counters, gauges, histogram } = eventingMetrics;
  const library = Object.entries({ counter: counters, gauge: gauges, histogram: { [histogram.name]: histogram.help } }).flatMap(
    ([type, metrics]) => Object.entries(metrics).map(([name, help]) => [code(name), type, help]),
  );
  const shop = sourcesWith(/new (Counter|Gauge|Histogram|Summary)\b/)
    .flatMap(descendantsOf)
    .filter(ts.isNewExpression)
    .flatMap(rowsOf);
  return withBlocks(page, {
    library: table(['metric', 'type', 'meaning'], library),
    shop: table(['metric', 'type', 'labels', 'meaning'], shop),
  });
};

/**
 * One row for `new Counter({ name, help, labelNames })` and the like; none for another class.
 * @type {(node: ts.NewExpression) => string[][]}
 */
const rowsOf = (node) => {
  const [name, help, labelNames] = ['name', 'help', 'labelNames'].map((key) => findProperty(node.arguments?.[0], key));
  if (!name || !help) return [];
  const labels = (labelNames ? descendantsOf(labelNames) : []).filter(ts.isStringLiteral).map(({ text }) => code(text));
  return [[code(String(valueOf(name))), node.expression.getText().toLowerCase(), labels.join(', '), String(valueOf(help))]];
};
