/**
 * Defines `vouchsafe node add|remove|move|close-old-ports|ceremony`.
 * These commands change which companies' servers (*nodes*) run a network, a node's address, or the keys for proofs.
 * Most of them propose a *plan*, which the nodes carry out once enough companies have approved it.
 */
import { type Command, Option } from 'commander';
import { homeCommand } from '../homes/home-command.ts';
import { proxyOptions } from './proxy-options.ts';

const own = { home: "your node's folder" };
const handOverHelp =
  "if you are the only operator so far: confirm that you permanently give up sole control of the network; the companies' authority services then decide by majority";

export function addPlanCommands(node: Command): void {
  const planCommand = (name: string, description: string) =>
    homeCommand(node, name, description, own).option(
      '--no-wait',
      'exit as soon as the proposal is made; once it is approved, the running nodes carry it out',
    );

  planCommand('add', "propose to add other companies' nodes to the network, or to accept a node that was restored from a backup")
    .argument('<addresses...>', 'the addresses of the nodes to add, as `node up` prints them')
    .option('--hand-over', handOverHelp)
    .action(async (addresses, options) => (await import('./plan-actions.ts')).add(addresses, options));

  planCommand('remove', 'propose to remove a company; it need not agree or be online')
    .argument('<company>', "the company's name")
    .option(
      '--successor <addresses...>',
      "address of the node that replaces the company's node; needed if fewer than four companies would remain",
    )
    .option('--hand-over', handOverHelp)
    .action(async (company, options) => (await import('./plan-actions.ts')).remove(company, options));

  proxyOptions(
    planCommand('move', "give your running node a new address and certificate, and ask the network's companies to approve the change"),
  )
    .requiredOption('--host <name>', 'the new host name or IP address')
    .option('--new-certificate', 'replace the certificate that the node created for itself, even if the host name stays the same')
    .option('--port <number>', 'a new port for members')
    .option('--validator-port <number>', "a new port for other companies' validators")
    .action(async (options) => (await import('./plan-actions.ts')).move(options));

  homeCommand(
    node,
    'close-old-ports',
    'close the ports of single services, after `node up --found` has turned them into a node',
    own,
  ).action(async (options) => (await import('./plan-actions.ts')).closeOldPorts(options));

  homeCommand(node, 'ceremony', 'propose a ceremony, in which all nodes together make new keys for creating and checking proofs', own)
    .argument(
      '[file]',
      "a public file for the ceremony's first phase: powersOfTau28_hez_final_17.ptau or ppot_0080_17.ptau; without a file, the nodes make phase 1 too",
    )
    .option('--again', 'make new keys even if the same companies have already held a ceremony')
    .addOption(new Option('--cancel', 'give up the proposed or running ceremony, for all companies').conflicts('again'))
    .option('--no-wait', 'exit as soon as the proposal is made; once it is approved, the running nodes carry it out')
    .action(async (file, options) => {
      const { hold, giveUp } = await import('./ceremony-action.ts');
      await (options.cancel ? giveUp(options) : hold(file, options));
    });
}
