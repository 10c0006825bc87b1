/**
 * Implements `vouchsafe run`, the long-running process that does a member's background work without the desktop app.
 * It collects readings, continues trades, and sends and receives data until it is stopped.
 */

import { resolve } from 'node:path';
import type { Call } from '../../platform/member/work/member-context.ts';
import { runMember } from '../../program/member/run/server.ts';
import { type HomeOptions, lockOf } from '../homes/unlock.ts';
import type { MetricsOptions } from '../hosting/metrics-option.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { printEvent, printLog } from '../output/output.ts';
import { onStop } from '../stop-signals.ts';

/** Runs a member's program until a signal arrives. */
export async function run(options: HomeOptions & MetricsOptions & { metricsValues?: true }): Promise<void> {
  if (options.metricsValues && options.metrics === undefined) throw argumentInvalid('--metrics-values needs --metrics');
  const lock = await lockOf(options);
  const home = resolve(options.home);
  const started = Promise.withResolvers<Call>();
  // Open the metrics port first, so that an unusable port stops the command before any work begins.
  const metrics = options.metrics && (await serveMetrics(options.metrics, home, started.promise, options.metricsValues));

  const ended = Promise.withResolvers<void>();
  const failures: unknown[] = [];
  using _ = onStop(() => ended.resolve());
  printLog();
  try {
    const running = await runMember({ home, lock }, printEvent, (error) => {
      failures.push(error);
      ended.resolve();
    });
    started.resolve(running.call);
    if (metrics !== undefined) printEvent('metrics', { url: metrics.url }, `metrics at ${metrics.url}`);
    if (failures.length === 0) printEvent('ready', { service: 'member', url: running.address }, `ready: member at ${running.address}`);

    await ended.promise;
    await running.stop();
    if (failures.length > 0) throw failures[0];
    printEvent('stopped', {});
  } finally {
    metrics?.page.close();
  }
}

async function serveMetrics({ host, port }: NonNullable<MetricsOptions['metrics']>, home: string, call: Promise<Call>, withValues = false) {
  const { MetricsPage } = await import('../../platform/hosting/metrics-page.ts');
  const { memberMetrics } = await import('../../program/member/run/metrics.ts');
  const page = new MetricsPage(async () => memberMetrics(home, await call, withValues));
  return { page, url: await page.listen(host, port) };
}
