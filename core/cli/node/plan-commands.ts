/**
 * Defines `vouchsafe node add|remove|move|close-old-ports|ceremony`.
 * These commands change which companies' servers (*nodes*) run a network, a node's address, or the keys for proofs.
 * Most of them propose a *plan*, which the nodes carry out once enough companies have approved it.
 */
import { type Command, Option } from 'commander';
import { homeCommand } from '../homes/home-command.ts';

const handOverHelp = 'confirm that control of the network passes permanently from its only operator to the authorities';

export function addPlanCommands(node: Command): void {
  const planCommand = (name: string, description: string) =>
    homeCommand(node, name, description, { home: "your node's folder" })
      .option('--lock-out-older-members', 'confirm that members with an older Vouchsafe cannot connect until they update')
      .option('--no-wait', 'exit after proposing; the nodes go on by themselves');

  planCommand('add', 'propose to add companies, or to accept a restored node')
    .argument('<addresses...>', 'the addresses that the nodes print')
    .option('--hand-over', handOverHelp)
    .action(async (addresses, options) => (await import('./plan-actions.ts')).add(addresses, options));

  planCommand('remove', 'propose to remove a company; it need not agree or be online')
    .argument('<company>', "the company's name")
    .option('--successor <addresses...>', 'the node that takes its place; needed unless four companies remain')
    .option('--hand-over', handOverHelp)
    .action(async (company, options) => (await import('./plan-actions.ts')).remove(company, options));

  planCommand('move', 'give your running node a new address and certificate, and propose them')
    .requiredOption('--host <name>', 'the new host name or IP address')
    .option('--new-certificate', "replace the node's own certificate, also if the host stays")
    .option('--port <number>', 'a new port for members')
    .option('--validator-port <number>', "a new port for other companies' validators")
    .option('--listen <address>', "ADDRESS:PORT at which the members' connections arrive, if they are forwarded")
    .option('--reverse-proxy <address>', 'IP address of a reverse proxy with a public certificate')
    .option('--certificate <file>', 'a public TLS certificate, in PEM format')
    .option('--private-key <file>', 'the private key of that certificate')
    .option('--direct', 'drop an earlier --listen, --reverse-proxy and --certificate')
    .action(async (options) => (await import('./plan-actions.ts')).move(options));

  homeCommand(node, 'close-old-ports', 'close the old ports, after a network with one operator has moved to a single port', {
    home: "your node's folder",
  })
    .option('--lock-out-older-members', 'confirm that members with an older Vouchsafe cannot connect until they update')
    .action(async (options) => (await import('./plan-actions.ts')).closeOldPorts(options));

  homeCommand(node, 'ceremony', 'propose new proving keys, to which every node contributes', { home: "your node's folder" })
    .argument(
      '[file]',
      "a public file for the ceremony's first phase: powersOfTau28_hez_final_17.ptau or ppot_0080_17.ptau; without a file, the nodes make phase 1 too",
    )
    .option('--again', 'replace the keys although these companies have held a ceremony')
    .addOption(new Option('--cancel', 'give up the proposed or running ceremony, for all companies').conflicts('again'))
    .option('--no-wait', 'exit after proposing; the nodes go on by themselves')
    .action(async (file, options) => {
      const { hold, giveUp } = await import('./ceremony-action.ts');
      await (options.cancel ? giveUp(options) : hold(file, options));
    });
}
