/**
 * Defines `vouchsafe webhook ...`, which configures the URL of a chat or monitoring service.
 * Vouchsafe posts to that URL when a problem begins or ends.
 */
import { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';

export function webhookCommand(): Command {
  const webhook = new Command('webhook').description('notify your chat or monitoring service when something stops working or recovers');
  const add = (name: 'set' | 'show' | 'test' | 'remove', description: string) =>
    homeCommand(webhook, name, description, { home: 'your home, or the folder of your running node or network' }).action(async (options) =>
      (await import('./webhook-action.ts')).webhook(name, options),
    );
  add('set', 'set the webhook: the command asks for its URL, sends a test message, and stores the URL encrypted')
    .option('--url-fd <number>', 'read the URL from this file descriptor')
    .option('--url-file <file>', 'read the URL from the first line of this file');
  add('show', "show the webhook's host, and whether messages to it fail");
  add('test', 'send a test message');
  homeCommand(webhook, 'values', "choose whether messages about a fleet's alarms contain readings")
    .option('--on', "include the worst value and the limit; the webhook's service can then read them")
    .option('--off', 'name only the machine and the column (the default)')
    .action(async (options) => (await import('./webhook-action.ts')).chooseValues(options));
  add('remove', 'stop sending messages, and delete the stored URL');
  return webhook;
}
