/** Tests how a service restarts while its process keeps running. */
import { expect, test } from 'vitest';
import { startRestartable } from '../../../../../core/services/hosting/restartable.ts';

async function startCounting(failingStart = 0) {
  const steps: string[] = [];
  const failure = Promise.withResolvers<unknown>();
  const restart = Promise.withResolvers<() => void>();
  let starts = 0;
  const service = await startRestartable(async (again) => {
    const number = ++starts;
    if (number === failingStart) throw new Error('the port is taken');
    restart.resolve(again);
    steps.push(`start ${number}`);
    return { stop: async () => void steps.push(`stop ${number}`) };
  }, failure.resolve);
  return { service, steps, restart: await restart.promise, failure: failure.promise };
}

test('stops the new service if stop() is called during a restart', async () => {
  const { service, steps, restart } = await startCounting();
  restart();
  await service.stop();
  expect(steps).toEqual(['start 1', 'stop 1', 'start 2', 'stop 2']);
});

test('ignores a request to restart after the service has been stopped', async () => {
  const { service, steps, restart } = await startCounting();
  await service.stop();
  restart();
  await service.current();
  expect(steps).toEqual(['start 1', 'stop 1']);
});

test('reports a failed restart, and stops the old service only once', async () => {
  const { service, steps, restart, failure } = await startCounting(2);
  restart();
  expect(await failure).toEqual(new Error('the port is taken'));
  await service.stop();
  expect(steps).toEqual(['start 1', 'stop 1']);
});
