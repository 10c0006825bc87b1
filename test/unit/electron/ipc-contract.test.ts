/** The window's channels follow from the tables of operations. They are a security boundary. */

import { expect, test } from 'vitest';
import { z } from 'zod';
import { machineAccess } from '../../../core/features/sources/operations/machines.ts';
import { bucketAccess } from '../../../core/platform/operations/destination.ts';
import type { Operation } from '../../../core/platform/operations/operation.ts';
import { path } from '../../../core/platform/operations/shapes.ts';
import { operations } from '../../../core/program/operations/table.ts';
import { contract } from '../../../electron/ipc-contract.ts';

const channels: Record<string, Operation> = contract;

const channelsWith = (rule: 'whileLocked' | 'atFirstStart') => Object.keys(channels).filter((name) => channels[name]?.[rule]);

test('only the calls about the app and its lock work while it is locked', () => {
  expect(channelsWith('whileLocked').filter((name) => !/^(app|lock)\./.test(name))).toEqual([]);
});

test('before the installation has its key, a window can only inspect files that the user chooses', () => {
  expect(channelsWith('atFirstStart').toSorted()).toEqual([
    'evidence.compare',
    'evidence.export',
    'evidence.verify',
    'file.choose',
    'file.dropped',
    'file.readNetwork',
    'file.testNetwork',
    'link.compareCode',
    'link.networkFile',
    'link.openFile',
  ]);
});

/** Returns the operations whose requests contain `field` at any depth. */
function taking(table: Record<string, Operation>, field: unknown): string[] {
  const names: string[] = [];
  for (const [name, { request }] of Object.entries(table))
    z.toJSONSchema(request, { io: 'input', unrepresentable: 'any', override: ({ zodSchema }) => zodSchema === field && names.push(name) });
  return names;
}

test.each([
  ['a path', path, 'source.connect'],
  ["a machine's password", machineAccess.shape.password.unwrap(), 'source.connect'],
  ["a bucket's secret key", bucketAccess.shape.secretAccessKey, 'subscription.add'],
  ['a session token', bucketAccess.shape.sessionToken, 'subscription.add'],
  ['an AWS profile', bucketAccess.shape.awsProfile, 'subscription.add'],
])('a window cannot pass %s to an operation', (_, field, taker) => {
  expect(taking(operations, field)).toContain(taker);
  expect(taking(channels, field)).toEqual([]);
});

test('a window must say where a new fleet writes', () => {
  const fleet = { name: 'Presses', template: '{}' };
  const { request } = contract['fleet.create'];
  expect([fleet, { ...fleet, into: 'table' }].map((each) => request.safeParse(each).success)).toEqual([false, true]);
});
