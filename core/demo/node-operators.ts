/**
 * Simulates the administrators of several companies in the demos. It runs the documented `vouchsafe` commands as child processes, and
 * prints each command. A *node* is the set of network services that one company runs.
 */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join, resolve, sep } from 'node:path';
import { z } from 'zod';
import { AppError } from '../base/app-error.ts';
import { ownNodeCard } from '../network/company/node-folder.ts';
import { nodeAddress } from '../network/rules/nodes/card.ts';
import { describeExit, ready, spawnCommand, stopService } from './service-processes.ts';
import type { StoryListener } from './story-parts.ts';

const NODE_READY = /The node is running/g;
const proposalSchema = z.object({ id: z.string(), code: z.string() });
const approvalSchema = z.object({ words: z.string() });

export class NodeOperators {
  /** The number of commands that have been run so far. Restarts of a node do not count. */
  commands = 0;
  readonly #folder: string;
  readonly #passphrase: string;
  readonly #listener: StoryListener;
  readonly #nodes = new Map<string, ChildProcess>();
  readonly #children: ChildProcess[];

  /** Adds each process to `children`. The caller stops them. */
  constructor(folder: string, passphrase: string, listener: StoryListener, children: ChildProcess[]) {
    this.#folder = folder;
    this.#passphrase = passphrase;
    this.#listener = listener;
    this.#children = children;
  }

  homeOf(company: string): string {
    return join(this.#folder, company.toLowerCase());
  }

  async up(company: string): Promise<string> {
    const isNew = !this.#nodes.has(company);
    if (isNew) this.commands++;
    const settings = isNew ? ['--name', company, ...this.placeOf(company)] : [];
    const node = this.#begin(company, ['node', 'up', ...settings]);
    this.#nodes.set(company, node);
    await ready(node, `node of ${company}`, 1, NODE_READY);
    return nodeAddress(await ownNodeCard(this.homeOf(company)));
  }

  /** Founds a network of one company in the home `server`, and leaves it running. */
  async foundAlone(company: string): Promise<void> {
    this.commands++;
    const node = this.#begin('server', ['node', 'up', '--found', '--name', company, ...this.placeOf(company)]);
    await ready(node, `node of ${company}`, 1, NODE_READY);
  }

  /** Starts a member's program, and leaves it running. */
  async startProgram(company: string): Promise<void> {
    this.commands++;
    await ready(this.#begin(company, ['run']), `program of ${company}`);
  }

  async switchOff(company: string): Promise<void> {
    const node = this.#nodes.get(company);
    if (node !== undefined) await stopService(node);
  }

  /**
   * Proposes a change to the network with the command `args`. Each company in `approvers` then approves the change once.
   * Resolves when the change is complete.
   */
  async change(proposer: string, args: readonly string[], approvers: readonly string[]): Promise<void> {
    const { id, code } = proposalSchema.parse(await this.run(proposer, [...args, '--no-wait']));
    const seen: string[] = [];
    for (const company of approvers) seen.push(approvalSchema.parse(await this.run(company, ['authorities', 'approve', id])).words);
    const isSameCode = seen.every((text) => text.includes(code));
    this.#listener.check(`${approvers.join(', ')} have each approved once, and saw the code ${code}`, isSameCode);
    await this.awaitChange(proposer, args);
  }

  /** Runs a command with `--json`, and returns its parsed output. */
  async run(company: string, args: readonly string[]): Promise<unknown> {
    return JSON.parse(await this.#outputOf(company, args, ['--json']));
  }

  /** Runs a command, and shows its human-readable output. */
  async show(company: string, args: readonly string[]): Promise<void> {
    this.#print(await this.#outputOf(company, args, []));
  }

  /**
   * Waits until a proposed change is complete, by running its command again.
   * The repeated command finds the existing proposal, and waits for it.
   */
  protected async awaitChange(proposer: string, args: readonly string[]): Promise<void> {
    await this.run(proposer, args);
  }

  /** The options that say where a new node listens. Port 0 is any free port. */
  protected placeOf(_company: string): string[] {
    return ['--port', '0', '--validator-port', '0'];
  }

  /** Starts a command on the company's machine. */
  protected spawn(_company: string, args: readonly string[], passphrase: string): ChildProcess {
    return spawnCommand(args, passphrase);
  }

  async #outputOf(company: string, args: readonly string[], extraArgs: readonly string[]): Promise<string> {
    this.commands++;
    const child = this.#begin(company, args, extraArgs);
    let output = '';
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
    child.stderr?.setEncoding('utf8').on('data', (text: string) => this.#print(text));
    const [code] = await once(child, 'close');
    if (code === 0) return output;
    throw new AppError('DEMO_CHECK_FAILED', {
      what: `The command of ${company} failed (${describeExit(child)}): ${output.trim()}`,
      consequence: 'The demo was stopped here.',
      remedy: 'Fix that problem and try again.',
    });
  }

  #print(text: string): void {
    for (const line of this.#withoutFolder(text).trim().split('\n')) this.#listener.progress(line);
  }

  #withoutFolder(text: string): string {
    return text.replaceAll(resolve(this.#folder) + sep, '');
  }

  #begin(company: string, args: readonly string[], extraArgs: readonly string[] = []): ChildProcess {
    const homeOption = args[0] === 'member' ? '--network-home' : '--home';
    const shown = this.#withoutFolder(args.join(' ')).replaceAll(/([0-9a-f]{8})[0-9a-f]{16,}/g, '$1...');
    this.#listener.done(`$ vouchsafe ${shown} ${homeOption} ${company.toLowerCase()}`);
    const child = this.spawn(company, [...args, homeOption, this.homeOf(company), ...extraArgs], this.#passphrase);
    this.#children.push(child);
    return child;
  }
}
