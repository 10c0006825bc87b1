/** Runs the demo trade (the story), three shares and a channel. Then searches logs, folders, HTTP traffic and memory for every secret. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { createPhrase } from '../../core/crypto/key-derivation.ts';
import { ready, spawnService } from '../../core/demo/service-processes.ts';
import { readServiceDescription } from '../../core/platform/hosting/service-description.ts';
import { networkFolders } from '../../core/platform/network-file/folders.ts';
import { systemRandom } from '../../core/platform/system/system-random.ts';
import { createMemberHome } from '../../core/program/home/home-opening.ts';
import { createStoryNetwork, freePortsInARow, type ServiceHomes, storyShape, writeSampleRows } from '../kit/networks/story-network.ts';
import type { StoryLine } from '../kit/networks/story-process.ts';
import { cheapCost } from '../kit/runner/cheap-passphrase.ts';
import { allowedPlaces } from './allowed-places.ts';
import { findSecrets, type SecretsReport } from './findings.ts';
import { knownSecrets, type Person } from './known-secrets.ts';
import { copyMemory, keepersOf } from './process-memory.ts';
import { playShares } from './share-story.ts';
import { recordService, type TrafficRecorder } from './traffic-recorder.ts';

const passphrase = 'planted passphrase 7c1e: whoever reads this found a leak';
const storyProcess = fileURLToPath(new URL('../kit/networks/story-process.ts', import.meta.url));
/**
 * The memory of the story's process is dumped when the step Re-encryption starts.
 * At that point the proxies have their shares, and the buyer has not decrypted anything yet.
 */
const stageOfCopy = '6 Re-encryption';

interface SecretsOptions {
  readonly rows: number;
  readonly onNote: (text: string) => void;
}

/** Runs the check. If the check fails, keeps the run's folder and reports its path through `onNote`. */
export async function checkSecrets(options: SecretsOptions): Promise<SecretsReport> {
  const folder = await mkdtemp(join(tmpdir(), 'vouchsafe-secrets-'));
  const run = new SecretsRun(options, folder);
  let good = false;
  try {
    const report = await run.run();
    good = report.violations.length === 0;
    return report;
  } finally {
    await run.end();
    if (good) await rm(folder, { recursive: true });
    else options.onNote(`everything is kept in ${folder}`);
  }
}

class SecretsRun {
  readonly #options: SecretsOptions;
  readonly #folder: string;
  /**
   * Each service must receive at least one recorded connection.
   * All validators count as one service, because clients use a second validator only if the first does not answer.
   */
  readonly #recorders: { readonly service: string; readonly recorder: TrafficRecorder }[] = [];
  readonly #running = new Map<string, ChildProcess>();
  readonly #violations: string[] = [];

  constructor(options: SecretsOptions, folder: string) {
    this.#options = options;
    this.#folder = folder;
  }

  async run(): Promise<SecretsReport> {
    const { onNote, rows } = this.#options;
    for (const name of ['logs', 'traffic', 'memory']) await mkdir(this.#path(name));
    const data = this.#path('data.csv');
    await writeSampleRows(data, rows);
    const { services } = await createStoryNetwork(this.#folder, passphrase);
    const network = networkFolders(this.#path('network'), storyShape);
    const owner = await this.#person('owner', 'Theodora Planted-Suomalainen');
    const consumer = await this.#person('consumer', 'Casimir Planted-Okonkwo');
    await mkdir(this.#path('cache/vouchsafe'), { recursive: true });
    await symlink(network.artifacts, this.#path('cache/vouchsafe/artifacts'));

    await this.#startRecorded(services);
    onNote('the services run, each behind a recorder');
    const names = [owner.name, consumer.name];
    await this.#runStory(data, names, stageOfCopy);
    onNote('dumped the memory of the demo trade before the re-encryption; restarting the trade');
    await this.#runStory(data, names);
    const ofShares = await playShares({ folder: this.#folder, lock: { passphrase, cost: cheapCost }, artifactFolder: network.artifacts });
    onNote('three shares and a channel have delivered');
    for (const [name, service] of this.#running) {
      await this.#copyAndEnd(name, service);
      onNote(`the memory of ${name} was copied`);
    }
    await this.end();

    const secrets = [...(await knownSecrets({ passphrase, lock: { passphrase }, owner, consumer, network, data })), ...ofShares];
    onNote(`searching for ${new Set(secrets.map(({ name }) => name)).size} secrets`);
    const findings = await findSecrets({ folder: this.#folder, secrets, places: allowedPlaces, leakInto: 'logs/PKG' });
    return { ...findings, violations: [...this.#violations, ...findings.violations], coresMissing: undefined };
  }

  /** Stops everything that is still running. */
  async end(): Promise<void> {
    for (const child of this.#running.values()) {
      if (child.exitCode !== null || child.signalCode !== null) continue;
      child.kill('SIGKILL');
      await once(child, 'close');
    }
    const connections = new Map<string, number>();
    for (const { service, recorder } of this.#recorders.splice(0)) {
      connections.set(service, (connections.get(service) ?? 0) + recorder.connections);
      await recorder.stop();
    }
    for (const [service, count] of connections)
      if (count === 0) this.#violations.push(`no connection to ${service} was recorded: traffic bypassed the recorder`);
  }

  #path(name: string): string {
    return join(this.#folder, name);
  }

  /** Creates a person's home for the story, with a recovery phrase that the test knows. */
  async #person(home: string, name: string): Promise<Person> {
    const phrase = createPhrase(systemRandom);
    const networkFile = await readFile(this.#path('network/network.json'), 'utf8');
    const { openHome } = await createMemberHome({ home: this.#path(home), lock: { passphrase }, networkFile, phrase });
    await openHome.close();
    return { name, contact: `${home}@example.org`, home: this.#path(home), phrase };
  }

  async #startRecorded(services: readonly ServiceHomes[]): Promise<void> {
    const listening = await Promise.all(
      services.flatMap(({ homes }) => homes.map(async (home) => (await readServiceDescription(home)).listen.port)),
    );
    let target = await freePortsInARow(listening.length, Math.max(...listening) + 100);
    for (const { name, kind, homes } of services) {
      const label = fileName(name);
      for (const [position, home] of homes.entries()) {
        const recorded = homes.length === 1 ? label : `${label}-${position + 1}`;
        const recorder = await recordService(home, { name: recorded, folder: this.#path('traffic'), target });
        this.#recorders.push({ service: kind === 'validator' ? 'the validators' : name, recorder });
        target++;
      }
      const service = spawnService(kind, homes, passphrase);
      this.#log(label, service);
      this.#running.set(label, service);
      await ready(service, kind, homes.length);
    }
  }

  /**
   * Runs the story in a child process.
   * When the story reaches the stage whose title starts with `untilStage`, dumps that process's memory and kills the process.
   */
  async #runStory(data: string, names: readonly string[], untilStage?: string): Promise<void> {
    const story = spawn(process.execPath, [storyProcess, this.#folder, data, ...names], {
      env: { ...process.env, ELECTRON_RUN_AS_NODE: '1', XDG_CACHE_HOME: this.#path('cache') },
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    });
    this.#running.set('story', story);
    this.#log('story', story);
    (story.stdio[3] as NodeJS.WritableStream).end(`${passphrase}\n`);
    const closed = once(story, 'close') as Promise<[number | null, string | null]>;
    let last = '';
    for await (const text of createInterface({ input: story.stdout as NodeJS.ReadableStream })) {
      const line = JSON.parse(text) as StoryLine;
      if (line.kind !== 'ended') last = `${line.kind}: ${line.text}`;
      if (line.kind === 'stage') this.#options.onNote(`stage ${line.text}`);
      if (untilStage !== undefined && line.kind === 'stage' && line.text.startsWith(untilStage)) await this.#copyAndEnd('story', story);
    }
    const [code, signal] = await closed;
    this.#running.delete('story');
    if (untilStage === undefined ? code !== 0 : signal !== 'SIGKILL')
      throw new Error(`the story ended with ${signal ?? code} after ${last}`);
  }

  async #copyAndEnd(name: string, child: ChildProcess): Promise<void> {
    const ended = once(child, 'close');
    copyMemory(child.pid as number, this.#path(`memory/${name}`));
    for (const keeper of keepersOf(child.pid as number)) copyMemory(keeper, this.#path(`memory/${name}-keeper`));
    child.kill('SIGKILL');
    await ended;
  }

  #log(name: string, child: ChildProcess): void {
    const file = createWriteStream(this.#path(`logs/${name}`), { flags: 'a' });
    child.stdout?.on('data', (bytes) => file.write(bytes));
    child.stderr?.on('data', (bytes) => file.write(bytes));
    child.once('close', () => file.end());
  }
}

function fileName(service: string): string {
  return service.replaceAll(' ', '-');
}
