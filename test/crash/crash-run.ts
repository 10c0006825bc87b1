/**
 * Runs the demo trade repeatedly, and kills processes at random moments. One run of the demo trade is called a story. After the requested
 * number of kills, the test lets the last story finish. It then checks the chain and all homes.
 */
import { mkdir, mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { spawnService } from '../../core/demo/service-processes.ts';
import { createStoryNetwork, writeSampleRows } from '../kit/networks/story-network.ts';
import { type Acknowledgement, type Aftermath, examineHomes, examineStories } from './aftermath.ts';
import { killPlan, type PlannedKill } from './kill-plan.ts';
import { ProcessUnderFire } from './process-under-fire.ts';
import { crashRunCommand } from './run-under-fire.ts';
import { StoryUnderFire } from './story-under-fire.ts';

const passphrase = 'correct horse battery staple';
/** Limits how often the test kills the story's process within one step. Without a limit, the longest step (proving) would never finish. */
const workflowKillsPerNewsMax = 2;
/** The longest time that the test waits for the story to make progress before the next kill. */
const newsWaitMsMax = 8_000;
/** If a story prints no new line for this long, it counts as hung. */
const silenceMsMax = 300_000;
/** For this long after the last kill, a step may fail because a service is down. After that time, such a failure is a violation. */
const recoveryMs = 30_000;
const pollMs = 200;
/** After the stories, `vouchsafe run` is killed once for this many other kills. */
const killsPerRunKill = 10;

interface CrashOptions {
  readonly kills: number;
  readonly seed: string;
  /** The number of sample rows that each story sells. */
  readonly rows: number;
  readonly onNote: (text: string) => void;
}

interface CrashReport {
  readonly kills: number;
  readonly stories: number;
  /** The number of kills for each killed process. `byStage` has the number of kills for each stage of the story. */
  readonly byVictim: ReadonlyMap<string, number>;
  readonly byStage: ReadonlyMap<string, number>;
  /** The number of kills that hit a service that was not ready yet. */
  readonly whileStarting: number;
  /** Maps each error code to the number of steps that failed with that code because a service was down. */
  readonly interrupted: ReadonlyMap<string, number>;
  readonly aftermath: Aftermath;
}

/** Runs the crash test. On failure it keeps its temporary folder and reports the path through `onNote`. */
export async function crash(options: CrashOptions): Promise<CrashReport> {
  const folder = await mkdtemp(join(tmpdir(), 'vouchsafe-crash-'));
  let good = false;
  try {
    const report = await new CrashRun(options, folder).run();
    good = report.aftermath.violations.length === 0;
    return report;
  } finally {
    if (good) await rm(folder, { recursive: true });
    else options.onNote(`everything is kept in ${folder}; the passphrase of its homes is "${passphrase}"`);
  }
}

class CrashRun {
  readonly #options: CrashOptions;
  readonly #folder: string;
  readonly #environment: NodeJS.ProcessEnv;
  readonly #services = new Map<string, ProcessUnderFire>();
  readonly #ready = new Set<string>();
  readonly #stories: StoryUnderFire[] = [];
  readonly #storyFolders: string[] = [];
  readonly #acknowledged: Acknowledgement[] = [];
  readonly #byVictim = new Map<string, number>();
  readonly #byStage = new Map<string, number>();
  readonly #found: Aftermath = { violations: [], transactions: 0, identityKeys: 0, ciphertexts: 0, documents: 0, blocks: 0 };
  #kills = 0;
  #whileStarting = 0;
  #lastKillMs = Number.NEGATIVE_INFINITY;

  constructor(options: CrashOptions, folder: string) {
    this.#options = options;
    this.#folder = folder;
    // With an empty cache, the story must download the proving keys while the test is killing processes.
    this.#environment = { ...process.env, ELECTRON_RUN_AS_NODE: '1', XDG_CACHE_HOME: join(folder, 'cache') };
  }

  async run(): Promise<CrashReport> {
    const { kills, seed, rows, onNote } = this.#options;
    const data = join(this.#folder, 'data.csv');
    await writeSampleRows(data, rows);
    const { network, services } = await createStoryNetwork(this.#folder, passphrase);
    onNote(`created a network of ${services.length} processes`);
    try {
      for (const { name, kind, homes } of services) this.#startService(name, kind, homes);
      await this.#untilReady();
      let story = await this.#startNextStory(data);
      const plan = killPlan(seed);
      while (this.#kills < kills) {
        if (!story.process.running) story = await this.#startNextStory(data);
        await this.#perform(plan.next().value, story);
      }
      await this.#untilFinished(story);
      await this.#untilReady();
      const runKills = Math.floor(kills / killsPerRunKill);
      if (runKills > 0) {
        onNote(`${runKills} more kills: \`vouchsafe run\` as it builds its index`);
        const home = join(this.#folder, 'story-1', 'owner');
        for (const violation of await crashRunCommand(home, passphrase, runKills, seed)) this.#violation(violation);
      }
      const traces = await examineStories(network, this.#storyFolders, passphrase, this.#found);
      await this.#stopServices();
      await examineHomes(this.#folder, this.#storyFolders, traces, this.#acknowledged, passphrase, this.#found);
    } finally {
      await Promise.all([...this.#services.values(), ...this.#stories.map(({ process }) => process)].map((each) => each.kill()));
    }
    return this.#report();
  }

  #startService(name: string, kind: string, homes: readonly string[]): void {
    let ready = 0;
    const service = new ProcessUnderFire({
      name,
      spawn: () => {
        this.#ready.delete(name);
        ready = 0;
        return spawnService(kind, homes, passphrase);
      },
      onLine: (line) => {
        if (line.startsWith('ready: ') && ++ready === homes.length) this.#ready.add(name);
        const [, event, data] = /^\S+ ([a-z-]+) (\{.*\})$/.exec(line) ?? [];
        if (event !== undefined && data !== undefined) this.#acknowledged.push({ service: name, event, data: JSON.parse(data) });
        if (/request-failed|was dropped|copy-given-up/.test(line)) this.#violation(`${name} says: ${line}`);
      },
      onEnd: (code, signal, tail) => {
        this.#violation(`${name} exited unexpectedly with ${signal ?? code}: ${tail}`);
        return true;
      },
    });
    this.#services.set(name, service);
    service.start();
  }

  /** Starts the next story in its own folder. All stories share one network. */
  async #startNextStory(data: string): Promise<StoryUnderFire> {
    const number = this.#stories.length + 1;
    const folder = join(this.#folder, `story-${number}`);
    await mkdir(folder);
    await symlink(join(this.#folder, 'network'), join(folder, 'network'), 'junction');
    const story = new StoryUnderFire({
      folder,
      data,
      passphrase,
      environment: this.#environment,
      underFire: () => performance.now() - this.#lastKillMs < recoveryMs,
      onViolation: (what) => this.#violation(`story ${number}: ${what}`),
      onNarration: (text) => this.#options.onNote(`  story ${number}: ${text}`),
    });
    this.#stories.push(story);
    this.#storyFolders.push(folder);
    story.process.start();
    return story;
  }

  async #perform({ victim, after, delayMs }: PlannedKill, story: StoryUnderFire): Promise<void> {
    const wait = (until: Promise<void>, ms: number) => Promise.race([until, patience(ms), story.finished]);
    if (after === 'next-news') await wait(story.nextNews(), newsWaitMsMax);
    await delay(delayMs);
    if (victim === 'workflow') {
      while (story.process.running && story.killsSinceNews >= workflowKillsPerNewsMax)
        await wait(story.nextNews(), this.#patienceLeft(story));
    }
    const target = victim === 'workflow' ? story.process : this.#services.get(victim);
    const { stage } = story;
    const starting = victim !== 'workflow' && !this.#ready.has(victim);
    this.#lastKillMs = performance.now();
    // A story that has just ended cannot be killed, so do not count this attempt as a kill.
    if (!(await target?.strike())) return;
    if (victim === 'workflow') story.countKill();
    if (starting) this.#whileStarting++;
    this.#kills++;
    count(this.#byVictim, victim);
    count(this.#byStage, stage);
    this.#options.onNote(`kill ${this.#kills}: ${victim} in stage ${stage}${starting ? ', as it was starting' : ''}`);
  }

  /** Returns the milliseconds until the story counts as hung. Throws if no time is left. */
  #patienceLeft(story: StoryUnderFire): number {
    const left = silenceMsMax - story.silentMs;
    if (left <= 0) throw new Error(`the story hangs in stage ${story.stage}`);
    return left;
  }

  async #untilFinished(story: StoryUnderFire): Promise<void> {
    while (story.process.running) await Promise.race([story.finished, patience(this.#patienceLeft(story))]);
  }

  async #untilReady(): Promise<void> {
    while (this.#ready.size < this.#services.size) await delay(pollMs);
  }

  async #stopServices(): Promise<void> {
    for (const service of this.#services.values()) await service.stop();
  }

  #violation(what: string): void {
    this.#found.violations.push(what);
    this.#options.onNote(`WRONG: ${what}`);
  }

  #report(): CrashReport {
    const interrupted = new Map<string, number>();
    for (const story of this.#stories)
      for (const [code, times] of story.interrupted) interrupted.set(code, (interrupted.get(code) ?? 0) + times);
    return {
      kills: this.#kills,
      stories: this.#stories.length,
      byVictim: this.#byVictim,
      byStage: this.#byStage,
      whileStarting: this.#whileStarting,
      interrupted,
      aftermath: this.#found,
    };
  }
}

/** Sleeps without keeping the process alive. */
function patience(ms: number): Promise<void> {
  return delay(ms, undefined, { ref: false });
}

function count(counts: Map<string, number>, key: string): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}
