/**
 * Implements `vouchsafe node up`, which creates a company's *node* if needed, and runs it until it is stopped. A node is the server with
 * the company's validators, storage and key service. With `--found`, the command also creates a network that the company runs alone. It
 * prints the node's address and ports from its *card*, the node's public description.
 */
import { join } from 'node:path';
import { bareHost } from '../../base/hosts.ts';
import { textIn } from '../../network/company/files.ts';
import { isAloneIn, ownNodeCard, readNode } from '../../network/company/node-folder.ts';
import { membershipOf } from '../../network/node/membership.ts';
import { type NodeCard, nodeAddress } from '../../network/rules/nodes/card.ts';
import { HomeStore } from '../../platform/home/home-store.ts';
import type { ServiceLog } from '../../platform/http/server/http-service.ts';
import { readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { keepHeapSmall } from '../../platform/system/small-heap.ts';
import { startNode } from '../../program/node-runtime/manager.ts';
import { type HomeOptions, lockOf, newLockOf } from '../homes/unlock.ts';
import type { MetricsOptions } from '../hosting/metrics-option.ts';
import { parseReach, type ReachOptions } from '../hosting/reach-options.ts';
import { argumentInvalid, wholeNumber } from '../input/arguments.ts';
import { withOperator } from '../network/with-operator.ts';
import { command } from '../output/command-hints.ts';
import { addResult, print, printEvent, printFields, printLog, printToTerminal } from '../output/output.ts';
import { runUntilStopped } from '../stop-signals.ts';
import { firewallLines, nextStep } from './next-step.ts';

export interface EndpointFlags extends ReachOptions {
  readonly port?: string;
  readonly validatorPort?: string;
  readonly listen?: string;
  readonly reverseProxy?: readonly string[];
  readonly direct?: boolean;
  readonly open?: boolean;
}

interface UpOptions extends HomeOptions, EndpointFlags, MetricsOptions {
  readonly found?: boolean;
  readonly name?: string;
  readonly start?: boolean;
  readonly keysFolder?: string;
}

export async function up(options: UpOptions): Promise<void> {
  const { home, name, metrics, keysFolder } = options;
  const endpoints = parseEndpoints(options);
  const exists = await HomeStore.exists(join(home, 'operator'));
  if (!exists && name === undefined) throw argumentInvalid(`there is no node in ${home}; to create one, specify --name and --host`);
  const lock = await (exists ? lockOf(options) : newLockOf(options, 'New passphrase for the node: '));
  await withOperator(options, (call) =>
    options.found
      ? call('ownNetwork.foundNode', { name, ...endpoints, startsLater: options.start === false })
      : call('ownNetwork.initNode', { name, ...endpoints }),
  );

  const card = await ownNodeCard(home);
  const result = { name: card.authority.name, address: nodeAddress(card) };
  if (options.start === false) {
    addResult('node up', result);
    return describe(home, card);
  }

  printLog();
  keepHeapSmall();
  const log: ServiceLog = ({ event, data }) => printEvent(event, data ?? {});
  await runUntilStopped(async () => {
    const node = await startNode({ home, lock, log, metrics, roles: keysFolder === undefined ? 'processes' : { keysFolder } });
    printEvent('node-ready', result, 'The node is running.');
    await describe(home, card);
    printToTerminal(`To keep the node running, also after a restart, stop it and run: ${command('service install', home)}`);
    return node;
  });
}

export function parseEndpoints(flags: EndpointFlags) {
  const portOf = (text: string | undefined, flag: string) => (text === undefined ? undefined : wholeNumber(text, flag, 0, 65_535));
  return {
    ...parseReach(flags),
    port: portOf(flags.port, '--port'),
    validatorPort: portOf(flags.validatorPort, '--validator-port'),
    listen: flags.listen === undefined ? undefined : listenAddress(flags.listen),
    reverseProxy: flags.reverseProxy?.join(','),
    direct: flags.direct,
    open: flags.open,
  };
}

function listenAddress(text: string): { host: string; port: number } {
  const [, host, port] = /^(.+):(\d{1,5})$/.exec(text) ?? [];
  if (host === undefined) throw argumentInvalid('--listen takes an address and a port, such as 127.0.0.1:17800');
  return { host: bareHost(host), port: Number(port) };
}

async function describe(home: string, card: NodeCard): Promise<void> {
  const address = nodeAddress(card);
  const isAlone = await isAloneIn(home);
  const forMembers = `${new URL(card.url).port || 443} for members`;
  const ports = isAlone ? forMembers : `${forMembers}, ${card.validators[0]?.port} for validators`;
  printFields({ company: card.authority.name, address, ports });
  if (card.url.startsWith('http:')) print('Only this machine can reach the node, because it has no --host.');
  if (isAlone) for (const line of firewallLines(await readNode(home))) print(line);

  const file = await textIn(join(home, 'network.json'));
  const membership = file === undefined ? 'waiting' : membershipOf(card, readNetworkFile(file).network);
  for (const line of nextStep(membership, address, home)) print(line);
  if (isAlone && membership === 'listed')
    print(`While the node runs, invite a company with: ${command('node invite --for NAME --out FILE', home)}`);
}
