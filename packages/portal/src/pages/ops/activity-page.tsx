import { Box, Group, Text } from '@mantine/core';
import type { ActivityResponse } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import { type KeyboardEvent, type PointerEvent, useState } from 'react';
import { activityQuery } from '../../api/operations.js';
import { PageHeader, Panel } from '../../components/page.js';
import { useAddressFilter } from '../../components/pager.js';
import { SegmentedControl } from '../../components/segmented-control.js';
import { timeOfDay } from '../../format/dates.js';
import { highestOf, type Line, linesOf, type Measure, measures, pathsOf, timesOf } from './activity-measures.js';
import { Loaded } from './parts.js';
import { serviceTitle } from './words.js';

const periods = [
  { value: '15', label: '15 min' },
  { value: '60', label: '1 hour' },
  { value: '360', label: '6 hours' },
  { value: '1440', label: '24 hours' },
];

/** Charts of the last minutes, the current one included. */
export const ActivityPage = () => {
  const { filter, choose } = useAddressFilter(['minutes']);
  const minutes = periods.find(({ value }) => value === filter.minutes)?.value ?? '60';
  return (
    <>
      <PageHeader
        title="Activity"
        below="Point at a chart, or focus it and press an arrow key, to read the values of that time in all charts."
        actions={
          <SegmentedControl aria-label="Period" data={periods} value={minutes} onChange={(value) => choose({ minutes: value })} />
        }
      />
      <Loaded query={useQuery(activityQuery(minutes))} what="charts">
        {({ data }) => <Charts activities={data} />}
      </Loaded>
    </>
  );
};

const Charts = ({ activities }: { readonly activities: readonly ActivityResponse[] }) => {
  const times = timesOf(activities);
  const [pointed, setPointed] = useState<string>();
  const index = pointed === undefined ? -1 : times.indexOf(pointed);
  return (
    <Box style={{ display: 'grid', gridTemplateColumns: 'repeat(auto-fit, minmax(min(100%, 26rem), 1fr))', gap: '1rem' }}>
      {measures.map((measure) => (
        <Chart
          key={measure.title}
          measure={measure}
          times={times}
          lines={linesOf(measure, activities, times)}
          index={index}
          onPoint={(at) => setPointed(at === undefined ? undefined : times[at])}
        />
      ))}
    </Box>
  );
};

const colors = ['indigo', 'teal', 'orange', 'grape', 'cyan', 'red', 'lime', 'pink'];
const colorOf = (line: number): string => `var(--mantine-color-${colors[line % colors.length]}-6)`;

interface ChartProps {
  readonly measure: Measure;
  readonly times: readonly string[];
  readonly lines: readonly Line[];
  /** The time that the user points at, or -1. */
  readonly index: number;
  readonly onPoint: (index: number | undefined) => void;
}

/** Amounts are stacked columns, levels are lines. Both are drawn in a box that is one unit wide for each time, and 100 high. */
const Chart = ({ measure: { title, means, kind, format }, times, lines, index, onPoint }: ChartProps) => {
  const highest = highestOf(kind, lines);
  const point = ({ currentTarget, clientX }: PointerEvent): void => {
    const { left, width } = currentTarget.getBoundingClientRect();
    onPoint(Math.min(times.length - 1, Math.max(0, Math.floor(((clientX - left) / width) * times.length))));
  };
  const move = ({ key }: KeyboardEvent): void => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[key];
    if (step) onPoint(Math.min(times.length - 1, Math.max(0, (index < 0 ? times.length : index) + step)));
  };
  const textOf = (value: number | null | undefined): string => (typeof value === 'number' ? format(value) : '–');
  const latest = kind === 'amount' ? 'total' : 'latest';
  const time = times[index] === undefined ? latest : timeOfDay(times[index]);
  const readings = lines.map(
    ({ service, values, summary }) => [serviceTitle(service), textOf(index < 0 ? summary : values[index])] as const,
  );
  return (
    <Panel
      title={title}
      aside={
        <Text size="sm" c="dimmed">
          {time}
        </Text>
      }
    >
      <Text size="sm" c="dimmed" mt={-8}>
        {means}
      </Text>
      <Group component="ul" gap="4px 12px" my="xs" aria-label={`${title} by service`}>
        {readings.map(([service, value], line) => (
          <Group key={service} component="li" gap={6} fz={13}>
            <Box w={10} h={10} bg={colorOf(line)} style={{ borderRadius: 3 }} />
            {service}
            <strong>{value}</strong>
          </Group>
        ))}
      </Group>
      <Text mt="auto" c="dimmed" size="xs">
        {highest > 0 ? format(highest) : 'None in this period'}
      </Text>
      <svg
        viewBox={`0 0 ${times.length} 100`}
        preserveAspectRatio="none"
        width="100%"
        height={120}
        role="slider"
        tabIndex={0}
        aria-label={title}
        aria-valuemin={0}
        aria-valuemax={times.length - 1}
        aria-valuenow={index < 0 ? times.length - 1 : index}
        aria-valuetext={`${time}: ${readings.flat().join(' ')}`}
        onPointerMove={point}
        onPointerLeave={() => onPoint(undefined)}
        onKeyDown={move}
        onBlur={() => onPoint(undefined)}
      >
        <g stroke="var(--mantine-color-default-border)">
          {[0, 50, 100].map((y) => (
            <line key={y} x2={times.length} y1={y} y2={y} vectorEffect="non-scaling-stroke" />
          ))}
        </g>
        {index >= 0 && <rect x={index} width={1} height={100} fill="var(--mantine-color-default-border)" />}
        {highest > 0 &&
          (kind === 'amount' ? <Columns lines={lines} highest={highest} /> : <Levels lines={lines} highest={highest} />)}
      </svg>
      <Group justify="space-between" c="dimmed" fz="xs">
        <span>{times[0] && timeOfDay(times[0])}</span>
        <span>now</span>
      </Group>
    </Panel>
  );
};

interface DrawingProps {
  readonly lines: readonly Line[];
  readonly highest: number;
}

const Columns = ({ lines, highest }: DrawingProps) =>
  lines.map(({ service, values }, line) => (
    <g key={service} fill={colorOf(line)}>
      {values.map((value, index) => {
        const below = lines.slice(0, line).reduce((sum, other) => sum + (other.values[index] ?? 0), 0);
        const height = ((value ?? 0) / highest) * 100;
        return (
          height > 0 && (
            <rect key={index} x={index + 0.1} width={0.8} y={100 - (below / highest) * 100 - height} height={height} />
          )
        );
      })}
    </g>
  ));

const Levels = ({ lines, highest }: DrawingProps) =>
  lines.map(({ service, values }, index) => {
    const { line, dots } = pathsOf(values, highest);
    return (
      <g key={service} fill="none" stroke={colorOf(index)} strokeLinecap="round" strokeLinejoin="round">
        <path d={line} strokeWidth={2} vectorEffect="non-scaling-stroke" />
        <path d={dots} strokeWidth={6} vectorEffect="non-scaling-stroke" />
      </g>
    );
  });
