/** Holds the app and the command line together: every step of the app has a command, and both use the same table of operations. */
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { commandLine } from '../../core/cli/command-line.ts';
import { operatorOperations } from '../../core/network/operations/operator.ts';
import { operations } from '../../core/program/operations/table.ts';
import { windowCalls } from '../kit/window-calls.ts';
import { projectFiles, readProjectFile } from './project.ts';

const sourceOf = (folder: string) =>
  projectFiles()
    .filter((file) => file.startsWith(folder))
    .map((file) => ({ file, text: readProjectFile(file) }));

function namesIn(command: Command): string[] {
  return command.commands.flatMap((each) => [each.name(), ...namesIn(each).map((name) => `${each.name()} ${name}`)]);
}

test('every step of the app has a command', () => {
  const commands = namesIn(commandLine());
  const named = Object.values(windowCalls).flatMap(([command]) => (typeof command === 'string' ? [command] : []));
  expect([...named, 'passphrase change', 'diagnostics'].filter((name) => !commands.includes(name))).toEqual([]);
});

test("the command line calls every action of a member's program", () => {
  const source = sourceOf('core/cli/')
    .map(({ text }) => text)
    .join('');
  const actions = Object.entries(operations).flatMap(([name, { kind }]) => (kind === 'action' ? [name] : []));
  const purchaseSteps = ['purchase.fetch', 'purchase.receive', 'purchase.confirm'];
  const putTogether = [...purchaseSteps, 'feed.pause', 'feed.end', 'subscription.resume', 'subscription.stop'];
  // 'ceremony.check' includes the check of the keys. `createGateway` calls 'delegate.add', and `inviteCustomers` those of customers.
  // Only the app queues and later makes shares and listings, because a command fails offline.
  expect(new Set(actions.filter((name) => !source.includes(`'${name}'`)))).toEqual(
    new Set([
      'delegate.add',
      'network.checkKeys',
      ...putTogether,
      'customer.invite',
      'customer.save',
      'share.make',
      'queue.share',
      'queue.listing',
      'queue.take',
      'queue.settle',
    ]),
  );
});

test("the command line calls every action of an operator's program", () => {
  const files = sourceOf('core/cli/');
  const actions = Object.entries(operatorOperations).flatMap(([name, { kind }]) => (kind === 'action' ? [name] : []));
  // `storage-node quota` works on a storage node's own folder, which has no operator.
  expect(actions.filter((name) => !files.some(({ text }) => text.includes(`'${name}'`)))).toEqual(['ownNetwork.setQuotas']);
});

test('commands reach the trade only through the table, so they work while `vouchsafe run` holds the home', () => {
  const direct = /^import (?!type ).*\/(?:trade\/(?:owner|buyer|market)|selling|buying|program\/history|member\/work)\//m;
  expect(sourceOf('core/cli/').flatMap(({ file, text }) => (direct.test(text) ? [file] : []))).toEqual([]);
});
