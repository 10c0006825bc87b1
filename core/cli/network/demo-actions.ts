/**
 * Implements `vouchsafe demo`. It creates a network, starts its services as child processes, and runs a trade with the given data. It
 * exits with an error if any check fails.
 */

import type { ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { createReadStream, statSync } from 'node:fs';
import { access, constants, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { AppError } from '../../base/app-error.ts';
import { english } from '../../base/sentence.ts';
import type { PassphraseCost } from '../../crypto/sealed-document.ts';
import { playAuthorities } from '../../demo/authorities.ts';
import { playFeed } from '../../demo/feed.ts';
import { playFleet } from '../../demo/fleet.ts';
import { forceRefusals } from '../../demo/force.ts';
import { NodeOperators } from '../../demo/node-operators.ts';
import { playNodes } from '../../demo/nodes.ts';
import { demoTests, QUALITY_ROWS } from '../../demo/quality.ts';
import { DataNotFitting } from '../../demo/sale.ts';
import { ready, spawnService, stopService } from '../../demo/service-processes.ts';
import { playStory } from '../../demo/story.ts';
import type { StoryListener, StoryPlan } from '../../demo/story-parts.ts';
import { networkFolders, smallestGroups } from '../../platform/network-file/folders.ts';
import { writing } from '../../platform/system/atomic-file.ts';
import { createNetwork, type NetworkPlan, networkShape } from '../../program/operator/founding/creation.ts';
import { argumentInvalid, numberArgument, wholeNumber } from '../input/arguments.ts';
import { addResult, print, printMessage, setExitCode } from '../output/output.ts';
import { onStop } from '../stop-signals.ts';
import { trialFields } from '../trades/trade-fields.ts';
import { printTrial } from '../trades/trade-text.ts';
import { fetchChainId } from './external-chain-id.ts';

const SAMPLE = new URL('../../../resources/sample/machine-temperature.csv', import.meta.url);
/** The buyer asks for December 2013, which has the sample's lowest and highest readings. */
const SAMPLE_LATEST = '2013-12-31T23:59:59Z';
const OWN_CHAIN_ID = 76401;
/** The smallest number of authorities that still leaves a majority after two of them fail. */
const COMPANIES_MIN = 5;
/** The demo runs all authorities on this machine. With more of them, the machine could become so slow that their requests time out. */
const COMPANIES_MAX = 7;

/**
 * The lowest cost settings of Argon2id. They are safe here, because the demo's passphrase is 18 random bytes and cannot be guessed.
 * They save time, because the passphrase is hashed once for each of the network's many homes.
 */
const leastCost: PassphraseCost = { memoryKibibytes: 8, passes: 1, lanes: 1 };

interface DemoOptions {
  readonly data?: string;
  readonly column?: string;
  readonly between: readonly string[];
  readonly rows?: string;
  readonly chain?: string;
  readonly keep?: string;
  readonly force?: boolean;
  readonly authorities?: string;
  readonly companies?: string;
  readonly feed?: boolean;
  readonly fleet?: boolean;
  readonly quality?: boolean;
}

export async function runDemo(options: DemoOptions): Promise<void> {
  const [low, high, ...more] = options.between.map((bound) => numberArgument(bound, '--between'));
  if (low === undefined || high === undefined || more.length > 0) throw argumentInvalid('--between takes two numbers');
  const companies = parseCompanyCount(options);
  const folder = options.keep ?? (await mkdtemp(join(tmpdir(), 'vouchsafe-demo-')));
  await writing(folder, () => mkdir(folder, { recursive: true }));
  // This passphrase is for this run only. With --keep it is printed, so the homes can be opened later.
  const passphrase = randomBytes(18).toString('base64url');
  const lock = { passphrase, cost: leastCost };
  const report = new Report();
  // Some demos found their networks in child processes. Those networks need no key for quality tests, and making that key takes time.
  process.env.VOUCHSAFE_QUALITY_KEY = 'off';

  const services: ChildProcess[] = [];
  const cleanUp = async () => {
    await Promise.all(services.map(stopService));
    // An interrupted demo may still be writing files, so retry if the folder cannot be removed.
    if (options.keep === undefined) await rm(folder, { recursive: true, force: true, maxRetries: 20, retryDelay: 50 });
  };
  let isInterrupted = false;
  using _ = onStop((signal) => {
    if (isInterrupted) return;
    isInterrupted = true;
    printMessage('', `Stopped by ${signal}.`);
    void cleanUp().finally(() => process.exit(1));
  });

  try {
    const data = await prepareDataFile(options.quality ? { rows: String(QUALITY_ROWS) } : options, folder);
    const plan: StoryPlan = {
      folder,
      lock,
      data,
      between: [low, high],
      keywords: ['temperature', 'machine'],
      ...(options.data === undefined && companies === 1 ? { latest: SAMPLE_LATEST } : {}),
      ...(options.column === undefined ? {} : { column: options.column }),
      ...(options.quality && { tests: demoTests }),
    };
    const network = await planNetwork(options, plan, report);
    if (companies === 1 && options.companies === undefined && !options.fleet) {
      report.stage(0, 'Make the network');
      await createNetwork(network);
      await startServices(services, network.home, passphrase, report);
    }

    const story = { folder, lock, operators: new NodeOperators(folder, passphrase, report, services), listener: report };
    try {
      if (options.companies !== undefined) await playNodes(story);
      else if (options.fleet) await playFleet(story);
      else if (options.feed) await playFeed(plan, report);
      else await (companies === 1 ? playStory(plan, report) : playAuthorities(plan, network, companies, report));
    } catch (error) {
      if (!(error instanceof DataNotFitting)) throw error;
      report.done("Ada's program finds that the data does not meet the request:");
      addResult('demo', { holds: false, trial: trialFields(error.trial.slots) });
      printTrial(error.trial.slots);
      if (options.force) await forceRefusals(plan, error, report);
      else printMessage('', 'Stopped before anything was offered. Use --force to see how the circuit and the contract refuse the data.');
      setExitCode(1);
      return;
    }

    report.end();
    addResult('demo', { holds: true, kept: options.keep === undefined ? null : { folder, passphrase } });
    if (options.keep !== undefined) print(`Everything is in ${folder}; the passphrase of its homes is ${passphrase}`);
  } finally {
    await cleanUp();
  }
}

function parseCompanyCount({ authorities = '1', chain, force }: DemoOptions): number {
  const count = wholeNumber(authorities, '--authorities');
  if (count === 1) return count;
  if (count < COMPANIES_MIN || count > COMPANIES_MAX) throw argumentInvalid(`--authorities takes ${COMPANIES_MIN} to ${COMPANIES_MAX}`);
  if (chain !== undefined || force) throw argumentInvalid('--authorities cannot be combined with --chain or --force');
  return count;
}

async function planNetwork({ chain, quality = false }: DemoOptions, { folder, lock }: StoryPlan, report: Report): Promise<NetworkPlan> {
  return {
    home: join(folder, 'network'),
    lock,
    name: 'Demo network',
    chainId: chain === undefined ? OWN_CHAIN_ID : await fetchChainId(chain),
    groups: smallestGroups,
    proxies: 4,
    threshold: 2,
    firstPort: 0,
    withQualityKey: quality,
    ...(chain === undefined ? {} : { externalChain: { rpcUrl: chain, confirmations: 0 } }),
    onStep: (step) => report.progress(english(step)),
    onProvingKeys: (text) => report.progress(text),
  };
}

/** Returns the path of the file to sell. With --rows, this function copies the first rows to a new file, and returns that file's path. */
async function prepareDataFile(options: Pick<DemoOptions, 'data' | 'rows'>, folder: string): Promise<string> {
  const source = options.data ?? fileURLToPath(SAMPLE);
  await access(source, constants.R_OK).catch(() => {
    throw argumentInvalid(`the file ${source} cannot be read`);
  });
  if (!statSync(source).isFile()) throw argumentInvalid(`--data takes a regular file, which ${source} is not`);
  if (options.rows === undefined) return source;
  const rows = wholeNumber(options.rows, '--rows');
  if (rows < 1) throw argumentInvalid('--rows takes at least 1');
  const target = join(folder, 'data.csv');
  // Copy the header and the first `rows` lines. If cells contain line breaks, the copy has fewer rows than requested.
  await writeFile(target, firstLines(source, rows + 1));
  return target;
}

/** Yields the bytes of a file's first lines. It never holds a whole line, which can have any length. */
async function* firstLines(path: string, count: number): AsyncGenerator<Buffer> {
  let left = count;
  for await (const piece of createReadStream(path) as AsyncIterable<Buffer>) {
    const lastBreak = piece.findIndex((byte) => byte === 0x0a && --left === 0);
    if (lastBreak >= 0) return yield piece.subarray(0, lastBreak + 1);
    yield piece;
  }
}

/**
 * Starts the services as child processes. Each process is added to `services` as soon as it exists.
 * The caller can then stop these processes if a later service fails to start.
 */
async function startServices(services: ChildProcess[], networkHome: string, passphrase: string, report: Report): Promise<void> {
  const folders = networkFolders(networkHome, await networkShape(networkHome));
  const start = async (kind: string, homes: readonly string[]): Promise<void> => {
    const service = spawnService(kind, homes, passphrase);
    services.push(service);
    await ready(service, kind, homes.length);
  };
  // Run each group of validators in one process, so that the validators use a common cache of signature checks.
  await Promise.all(folders.validators.map((group) => start('validator', group)));
  await Promise.all([start('pkg', [folders.pkg]), ...folders.proxies.map((proxy) => start('proxy', [proxy]))]);
  const validators = folders.validators.flat().length;
  const chain = validators > 0 ? `${validators} validators in ${folders.validators.length} groups, ` : '';
  report.done(`${services.length} services run: ${chain}the key service and ${folders.proxies.length} storage nodes.`);
}

/** Prints the demo's progress and the duration of each stage. */
class Report implements StoryListener {
  readonly #begun = performance.now();
  #stageBegun = performance.now();
  #stage = '';
  readonly #checks: string[] = [];

  stage(number: number, title: string): void {
    this.#close();
    this.#stage = number === 0 ? title : `Step ${number}: ${title}`;
    this.#stageBegun = performance.now();
    printMessage('', this.#stage);
  }

  done(what: string): void {
    printMessage(`  ${what}`);
  }

  check(what: string, holds: boolean): void {
    if (!holds)
      throw new AppError('DEMO_CHECK_FAILED', {
        what: `Check failed: ${what}.`,
        consequence: 'The demo was stopped here.',
        remedy: 'This is a fault of the program: please report it with the output above.',
      });
    this.#checks.push(what);
    addResult('demo', { checks: this.#checks });
    printMessage(`  checked: ${what}`);
  }

  progress(what: string): void {
    printMessage(`    ${what}`);
  }

  end(): void {
    this.#close();
    printMessage('', `All ${this.#checks.length} checks passed. Total time: ${seconds(performance.now() - this.#begun)}.`);
  }

  #close(): void {
    if (this.#stage) printMessage(`  (${seconds(performance.now() - this.#stageBegun)})`);
  }
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
