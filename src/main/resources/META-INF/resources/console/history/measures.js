// The measures of the history. `least` is the lowest top of a chart, so that noise does not look like an incident.

import { bytes, milliseconds, number } from '../format.js';

const latency = (rank) => ({
  title: `p${rank} latency`,
  format: milliseconds,
  about: `${rank}% of the reads, writes, batches and transactions completed within this time.`,
});
const BYTES = { format: bytes, least: 4096, steps: Array.from({ length: 40 }, (_, power) => 2 ** power) };
const percent = (value) => `${number(value)}%`;
const SHARE = { format: percent, least: 100, steps: [25, 50] };

export const MEASURES = {
  requestsPerSecond: {
    title: 'Requests per second',
    format: number,
    about: 'The requests for data that clients sent to each node. Each operation of a batch counts.',
  },
  errorsPerSecond: {
    title: 'Errors per second',
    format: number,
    least: 1,
    about: 'Operations that failed or were refused, or that their clients gave up on.',
  },
  p50Millis: latency(50),
  p99Millis: latency(99),
  p999Millis: latency(99.9),
  cpuPercent: { title: 'CPU used', format: percent, least: 100, ofProcess: true, about: 'One core is 100%.' },
  cpuWaitPercent: {
    ...SHARE,
    title: 'Waiting for CPU',
    ofProcess: true,
    about: 'The time for which the worst-hit thread was ready to run, but got no CPU. It makes links look slow too.',
  },
  memoryBytes: { ...BYTES, title: 'Memory', ofProcess: true, about: 'The resident size of the process.' },
  pausedPercent: {
    ...SHARE,
    title: 'Paused',
    ofProcess: true,
    about: 'The time for which the whole process stood still: long garbage collections, CPU throttling or swapping.',
  },
  fsyncMillis: { title: 'Disk latency', format: milliseconds, about: "The mean duration of the commit log's fsyncs." },
  diskUsedPercent: {
    ...SHARE,
    title: 'Disk used',
    about: 'Of the file system that holds the data directory.',
  },
  writtenBytesPerSecond: { ...BYTES, title: 'Disk writes per second' },
  hints: { title: 'Hints', format: number, about: 'Writes that the node holds for replicas that missed them.' },
  backgroundBytesPerSecond: {
    ...BYTES,
    title: 'Background I/O per second',
    about: 'Bytes read and written by transfers, repairs and checkpoints.',
  },
  repairedKeysPerSecond: {
    title: 'Keys repaired per second',
    format: number,
    about: 'Keys that differed between two replicas.',
  },
  repairsLeft: {
    title: 'Pending repairs',
    format: number,
    about: 'Partitions that the node has yet to compare with other replicas, after data loss or a manual repair.',
  },
};
