/**
 * Measures how much longer commands take while the founder of a network accepts connections and answers nothing.
 * The founder has the first twelve chain nodes, one of three authorities and one of four storage nodes. The chain keeps making blocks.
 */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { readServiceDescription, writeServiceDescription } from '../../core/platform/hosting/service-description.ts';
import { networkFolders, smallestGroups } from '../../core/platform/network-file/folders.ts';
import { FOLLOW_MS } from '../../core/platform/network-file/followed-network.ts';
import { freePorts } from '../../core/platform/system/free-ports.ts';
import { begin, vouchsafe } from '../kit/commands/command-line.ts';

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-silent-'));
const at = (name: string) => join(folder, name);
const passphrase = 'the passphrase of a benchmark';
const founder = networkFolders(at('Alder'), { proxies: 4, groups: smallestGroups });
const services: ReturnType<typeof begin>[] = [];

/** Runs a command, and returns its JSON. A proposal that waits for approvals counts as a success. */
async function run(line: string, home: string) {
  const args = [...line.split(' '), line.startsWith('member ') ? '--network-home' : '--home', at(home), '--json'];
  const { code, output, errors } = await vouchsafe(args, {
    fromSource: true,
    ...(!/^authorities (list|node)/.test(line) && { passphrase }),
  });
  if (code !== 0 && !output.includes('AUTHORITIES_WAITING')) throw new Error(`${line}: ${errors}`);
  return JSON.parse(output);
}

async function start(kind: string, ...homes: string[]) {
  const service = begin([kind, ...homes.flatMap((home) => ['--home', home])], { passphrase });
  services.push(service);
  await service.says('ready: ', homes.length);
  return service;
}

async function approve(home: string): Promise<void> {
  for (const { id, state } of await run('authorities approve', home)) if (state === 'waiting') await run(`authorities approve ${id}`, home);
}

async function foundNetwork(): Promise<void> {
  const addresses = [];
  for (const name of ['Birch', 'Cedar']) {
    addresses.push((await run(`authorities init --name ${name} --port 0`, name)).address);
    await start('pkg', at(`${name}/pkg`));
  }
  const args = ['network', 'create', '--company', 'Alder', '--first-port', '0', '--founders', addresses.join(), '--home', at('Alder')];
  const creation = begin(args, { passphrase });
  services.push(creation);
  await creation.says('Waiting for the approval');
  for (const name of ['Birch', 'Cedar']) await approve(name);
  while (creation.exitCode() === null) await delay(100);
}

async function addChainNode(): Promise<void> {
  const [port, rpcPort] = await freePorts(2);
  await run(`validator init --network ${at('Birch/network.json')} --port ${port} --rpc-port ${rpcPort}`, 'node');
  await (await start('validator', at('node'))).says('caught-up');
  await run(`network chain-nodes --add http://127.0.0.1:${rpcPort}`, 'Birch');
  await approve('Cedar');
  await delay(FOLLOW_MS);
}

/** Returns the member's address. */
async function addMember(): Promise<string> {
  const { applicationId } = await run(`join --network ${at('Cedar/network.json')} --name Ada`, 'Ada');
  for (const company of ['Birch', 'Cedar']) await run(`member approve ${applicationId}`, company);
  return (await run('identity enrol --count 1', 'Ada')).pseudonyms[0].address;
}

/** The validators go on voting, as their successors would. Their listed ports only accept connections, like those of a frozen process. */
async function silenceChainNodes(): Promise<void> {
  for (const home of founder.validators.flat()) {
    const description = await readServiceDescription(home);
    await writeServiceDescription(home, { ...description, listen: { host: '127.0.0.1', port: 0 } });
    const silent = createServer({ pauseOnConnect: true }, (socket) => socket.unref());
    await once(silent.listen(description.listen.port, '127.0.0.1').unref(), 'listening');
  }
  await start('validator', ...founder.validators.flat());
}

async function secondsOf(line: string, home: string): Promise<number> {
  // Each command must find out by itself that the founder is silent.
  rmSync(at(`${home}/chain-failover.sealed`), { force: true });
  const begunMs = performance.now();
  await run(line, home);
  return (performance.now() - begunMs) / 1000;
}

try {
  await foundNetwork();
  const validators = await start('validator', ...founder.validators.flat());
  const frozen = [await start('pkg', founder.pkg), await start('storage-node', founder.proxies[0] as string)];
  for (const home of founder.proxies.slice(1)) await start('storage-node', home);
  await addChainNode();
  const address = await addMember();
  const commands: readonly (readonly [name: string, line: string, home: string])[] = [
    ...['identity show', 'status', 'catalogue list'].map((line) => [line, line, 'Ada'] as const),
    ...['network validators list', 'authorities list'].map((line) => [line, line, 'Birch'] as const),
    ['network fund', `network fund ${address} 1`, 'Birch'],
  ];
  const usual = new Map<string, number>();
  for (const [name, ...command] of commands) usual.set(name, Math.min(await secondsOf(...command), await secondsOf(...command)));
  await validators.end('SIGTERM');
  await silenceChainNodes();
  for (const { pid } of frozen) process.kill(pid, 'SIGSTOP');
  for (const [name, ...command] of commands) {
    const extra = (await secondsOf(...command)) - (usual.get(name) ?? 0);
    console.log(`${name}: ${extra.toFixed(1)} s longer`);
  }
} finally {
  for (const service of services) await service.end('SIGKILL');
  rmSync(folder, { recursive: true });
}
