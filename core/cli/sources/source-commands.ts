/** Defines `vouchsafe source ...`. */
import { Command } from 'commander';
import { addSourceImportCommand } from '../feeds/feed-commands.ts';
import { homeCommand } from '../home-command.ts';

const actions = () => import('./source-actions.ts');

export function sourceCommand(): Command {
  const source = new Command('source').description("bring a machine's readings into this home");
  homeCommand(source, 'add', 'add a source; it takes readings while `vouchsafe run` runs')
    .argument('<name>', 'a name of your choice')
    .argument('<url>', 'influx://127.0.0.1:8086 to listen for writes to InfluxDB, or a folder whose files appear or grow')
    .option('--preset <name>', "read all of a folder's files with this preset (default: the preset for each file's columns)")
    .option('--keep-days <days>', 'keep readings for this many days after their arrival (default: 30)')
    .option('--keep-mb <megabytes>', 'keep at most this many megabytes of readings (default: 10000)')
    .option('--certificate <file>', 'certificate chain (PEM); needed if other computers can reach the address')
    .option('--private-key <file>', 'private key of the certificate (PEM)')
    .action(async (name, url, options) => (await actions()).add(name, url, options));
  homeCommand(source, 'list', 'show your sources').action(async (options) => (await actions()).list(options));
  homeCommand(source, 'show', 'show a source, and its series with their latest values')
    .argument('<name>', 'name of the source')
    .argument('[words...]', 'show only series that contain all of these words')
    .action(async (name, words, options) => (await actions()).show(name, words, options));
  homeCommand(source, 'token', "replace a source's token; the old one stops working at once")
    .argument('<name>', 'name of the source')
    .action(async (name, options) => (await actions()).token(name, options));
  homeCommand(source, 'remove', 'remove a source and delete its readings; datasets that were made from them stay')
    .argument('<name>', 'name of the source')
    .action(async (name, options) => (await actions()).remove(name, options));
  addSourceImportCommand(source);
  return source;
}
