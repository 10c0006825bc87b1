/**
 * Founds a network of three authorities on anvil, replaces one authority, and rehearses both phases of a ceremony.
 * Then searches for leaked secrets in files, decrypted documents, logs, traffic and memory. A crash must leave no dump. Linux only.
 */
import assert from 'node:assert/strict';
import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fromHex } from '../../core/base/bytes.ts';
import { g1Bytes, g2Bytes } from '../../core/crypto/pairing-engine.ts';
import { networkIn } from '../../core/platform/network-file/renewal.ts';
import { freePorts } from '../../core/platform/system/free-ports.ts';
import { openOwnAuthority } from '../../core/program/operator/operator.ts';
import { begin, type Run, vouchsafe } from '../kit/commands/command-line.ts';
import { type AuthoritiesNetwork, type Company, createCompany, runFounded } from '../kit/networks/authorities-network.ts';
import { type Site, startSite } from '../kit/networks/trade-network.ts';
import { sharesIn } from '../kit/services/stored-shares.ts';
import { authoritiesPlaces } from './authorities-places.ts';
import { authoritySecrets, contributionSecrets, type HeldShare } from './authorities-secrets.ts';
import { allowCoreFiles } from './core-files.ts';
import type { Secret } from './encodings.ts';
import { findSecrets, type SecretsReport } from './findings.ts';
import { keepersOf } from './process-memory.ts';
import { recordService, TrafficRecorder } from './traffic-recorder.ts';
import { type Moment, Watcher } from './watcher.ts';

const WAIT_MS_MAX = 300_000;

/** Runs the check. If the check fails, keeps the run's folder and reports its path through `onNote`. */
export async function checkAuthoritiesSecrets(onNote: (text: string) => void): Promise<SecretsReport> {
  const site = await startSite(() => undefined);
  let good = false;
  try {
    const report = await new AuthoritiesRun(site, onNote).run();
    good = report.violations.length === 0;
    return report;
  } finally {
    await site.anvil.stop();
    if (good) rmSync(site.folder, { recursive: true });
    else onNote(`everything is kept in ${site.folder}`);
  }
}

class AuthoritiesRun {
  readonly #site: Site;
  readonly #onNote: (text: string) => void;
  readonly #watcher: Watcher;
  readonly #recorders: TrafficRecorder[] = [];
  readonly #running = new Map<string, ReturnType<typeof begin>>();
  readonly #shares: HeldShare[] = [];

  constructor(site: Site, onNote: (text: string) => void) {
    this.#site = site;
    this.#onNote = onNote;
    this.#watcher = new Watcher(site.folder, site.plan.lock);
  }

  async run(): Promise<SecretsReport> {
    for (const name of ['logs', 'traffic', 'crashes']) mkdirSync(this.#path(name));
    const coresMissing = allowCoreFiles(this.#path('crashes'));
    const played = new AbortController();
    const playing = this.#play().finally(() => played.abort());
    const [secrets] = await Promise.all([playing, this.#watcher.watch(played.signal)]).finally(() => this.#end());
    this.#onNote(`searching for ${new Set(secrets.map(({ name }) => name)).size} secrets`);
    const findings = await findSecrets({ folder: this.#site.folder, secrets, places: authoritiesPlaces, leakInto: 'logs/B' });
    return { ...findings, violations: [...this.#watcher.violations, ...findings.violations], coresMissing };
  }

  /** Runs all steps, and returns the secrets that they created. */
  async #play(): Promise<Secret[]> {
    const create = (name: string) => createCompany(this.#site, name, this.#path(name));
    const a = await create('A');
    const b = await create('B');
    const c = await create('C');
    const d = await create('D');
    for (const company of [b, c, d]) await this.#startRecorded(company);
    await this.#found(a, [b, c]);
    await this.#keepShares('founding', [a, b, c]);
    await this.#copyAll('founded');
    const { network } = await networkIn(a.home);
    // Start no services here. The authorities are already running, and no step needs a storage node.
    const site = { ...this.#site, plan: { ...this.#site.plan, home: a.home }, start: async () => undefined, end: async () => undefined };
    const net = await runFounded(site, network, [a, b, c]);
    await net.end();

    this.#enter('change');
    const change = ['authorities', 'change', '--home', a.home, '--add', d.address, '--remove', c.name];
    await this.#command('operator', change, 'AUTHORITIES_WAITING');
    await this.#approve([b, d]);
    await this.#command('operator', change);
    await this.#keepShares('change', [a, b, d]);
    await until('C deletes its share', async () => (await sharesIn(c.pkg, net.lock)).length === 0);
    await this.#copyAll('changed');

    const hosted = await this.#rehearse(net, a);
    await this.#copyAll('end');
    for (const company of [a, b, c, d]) {
      await this.#stop(company.name, company === b ? 'SIGABRT' : 'SIGKILL');
      await this.#start(company);
    }
    await this.#copyAll('restarted');

    const { draws } = this.#watcher;
    const controls = [...new Set(this.#shares.map(({ published }) => published))].map(
      (published): Secret => ({
        name: 'a public sealing key',
        bytes: fromHex(published).slice(2 * g2Bytes, 2 * g2Bytes + g1Bytes),
        form: 'bytes',
      }),
    );
    return [
      ...(await authoritySecrets(draws, this.#shares, network.pkg.parameters)),
      ...(await contributionSecrets(draws, hosted)),
      ...controls,
    ];
  }

  async #found(first: Company, others: readonly Company[]): Promise<void> {
    const [port] = (await freePorts(1)) as [number];
    const target = Number(new URL(this.#site.anvil.url).port);
    this.#recorders.push(await TrafficRecorder.start({ name: 'chain', folder: this.#path('traffic'), port, target }));
    const options = [
      '--chain',
      `http://127.0.0.1:${port}`,
      '--confirmations',
      '0',
      '--first-port',
      '0',
      '--founders',
      others.map(({ address }) => address).join(),
    ];
    await Promise.all([this.#command('A-create', ['network', 'create', '--home', first.home, ...options]), this.#approve(others)]);
    await this.#startRecorded(first);
  }

  /** Rehearses a ceremony with one contribution in each phase. Returns the files that the host stored after each contribution. */
  async #rehearse({ withOperator, owner }: AuthoritiesNetwork, host: Company): Promise<Buffer[]> {
    const contribute = async (phase: Moment) => {
      this.#enter(phase);
      await this.#command('member', ['ceremony', 'contribute', '--home', owner.home, '--name', 'Ada']);
      const entries = readdirSync(join(host.pkg, 'ceremony'), { withFileTypes: true });
      return entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => readFileSync(join(parentPath, name)));
    };
    await withOperator(({ ceremony }) => ceremony.begin({ isRehearsal: true }));
    const first = await contribute('phase 1');
    await withOperator(({ ceremony }) => ceremony.finish());
    return [...first, ...(await contribute('phase 2'))];
  }

  async #approve(companies: readonly Company[]): Promise<void> {
    for (const { name, home } of companies) {
      const authority = await openOwnAuthority(home, this.#site.plan.lock);
      await until(`${name} has a proposal`, async () => {
        const waiting = (await authority.approvals()).filter(({ state }) => state === 'waiting');
        for (const { id } of waiting) await authority.decide(id, 'approved');
        return waiting.length > 0;
      });
    }
  }

  async #keepShares(moment: HeldShare['moment'], companies: readonly Company[]): Promise<void> {
    for (const { name, pkg } of companies) {
      const stored = () => sharesIn(pkg, this.#site.plan.lock);
      await until(`${name} stores only one share`, async () => (await stored()).length === 1);
      for (const held of await stored()) this.#shares.push({ ...held, company: name, moment });
    }
  }

  #enter(moment: Moment): void {
    this.#watcher.moment = moment;
    this.#onNote(moment);
  }

  async #copyAll(moment: Moment): Promise<void> {
    await until('the keepers of the last change have exited', async () =>
      this.#watcher.draws.every(({ pid }) => !existsSync(`/proc/${pid}`)),
    );
    this.#enter(moment);
    for (const [name, { pid }] of this.#running) {
      this.#watcher.copyMemory(name, pid);
      for (const keeper of keepersOf(pid)) this.#watcher.copyMemory(`${name}-keeper`, keeper);
    }
    await this.#watcher.copyDocuments();
  }

  async #command(name: string, args: readonly string[], expectedError?: string): Promise<void> {
    const { code, output, errors } = await vouchsafe(args, this.#watched(name));
    appendFileSync(this.#path(`logs/${name}`), output + errors);
    assert(expectedError === undefined ? code === 0 : errors.includes(expectedError), `${args.join(' ')} ended with ${code}: ${errors}`);
  }

  async #startRecorded(company: Company): Promise<void> {
    const [target] = (await freePorts(1)) as [number];
    this.#recorders.push(await recordService(company.pkg, { name: company.name, folder: this.#path('traffic'), target }));
    await this.#start(company);
  }

  async #start({ name, pkg }: Company): Promise<void> {
    const service = begin(['pkg', '--home', pkg], this.#watched(name));
    this.#running.set(name, service);
    await service.says('ready: ');
  }

  async #stop(name: string, signal: NodeJS.Signals): Promise<void> {
    const service = this.#running.get(name);
    assert(service !== undefined, `${name} must be running`);
    await service.end(signal);
    this.#running.delete(name);
    appendFileSync(this.#path(`logs/${name}`), service.transcript());
  }

  async #end(): Promise<void> {
    for (const name of this.#running.keys()) await this.#stop(name, 'SIGKILL');
    for (const recorder of this.#recorders) await recorder.stop();
  }

  #watched(name: string): Run {
    return { ...this.#site.plan.lock, environment: this.#watcher.environmentOf(name) };
  }

  #path(name: string): string {
    return join(this.#site.folder, name);
  }
}

async function until(what: string, isTrue: () => Promise<boolean>): Promise<void> {
  for (const late = AbortSignal.timeout(WAIT_MS_MAX); !(await isTrue()); await delay(500))
    assert(!late.aborted, `timed out waiting until ${what}`);
}
