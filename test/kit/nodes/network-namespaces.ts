/** Machines for tests: network namespaces on one bridge, each behind a firewall. Use them only in a program that `playIsolated` runs. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';

/** Gives a program a private network without a route to any other. Its processes and namespaces end with it. */
const isolation = 'unshare --user --map-root-user --net --mount --pid --mount-proc --kill-child'.split(' ');

/** RFC 5737 reserves these addresses for examples. */
const subnet = '192.0.2';
/** The machines reach the program itself at this address. */
export const switchAddress = `${subnet}.1`;
const HOSTS_FILE = '/run/hosts';

/** Returns the command that runs `command` in a private network. The shell is process 1, and reaps the orphans of killed nodes. */
export const isolated = (command: readonly string[]) => [...isolation, 'sh', '-c', '"$@"; exit $?', 'sh', ...command];

/** Runs a program of this folder with a new folder as its first argument, and returns its output. A failure keeps that folder. */
export async function playIsolated(program: string, args: readonly string[], signal: AbortSignal): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), `${basename(program, '.ts')}-`));
  const logFile = join(folder, 'story.log');
  const log = openSync(logFile, 'w');
  const [launcher = '', ...commandArgs] = isolated([process.execPath, join(import.meta.dirname, program), folder, ...args]);
  const [code] = await once(spawn(launcher, commandArgs, { stdio: ['ignore', log, log], signal, killSignal: 'SIGKILL' }), 'exit');
  closeSync(log);
  const output = readFileSync(logFile, 'utf8');
  if (code !== 0) throw new Error(`${logFile}:\n${output}`);
  rmSync(folder, { recursive: true });
  return output;
}

export function run(command: string): string {
  const [program = '', ...args] = command.split(' ');
  return execFileSync(program, args, { encoding: 'utf8', env: { PATH: `${process.env.PATH}:/usr/sbin:/sbin` } });
}

export class Machines {
  #hosts = 1;

  constructor() {
    if (run('ip -oneline address').trim() !== '') throw new Error(`Run this program with: ${isolation.join(' ')}`);
    // `ip netns` keeps its names in /run.
    run('mount -t tmpfs tmpfs /run');
    run('ip link set lo up');
    run('ip link add switch address 02:00:00:00:00:01 up type bridge');
    run(`ip address add ${switchAddress}/24 dev switch`);
    this.name({});
    writeFileSync('/run/nsswitch.conf', 'hosts: files\n');
    for (const file of ['hosts', 'nsswitch.conf']) run(`mount --bind /run/${file} /etc/${file}`);
  }

  /** Sets the only host names that the machines know, with their addresses. */
  name(addresses: Readonly<Record<string, string>>): void {
    const lines = Object.entries({ localhost: '127.0.0.1', ...addresses }).map(([name, address]) => `${address} ${name}\n`);
    writeFileSync(HOSTS_FILE, lines.join(''));
  }

  /** Creates a machine that accepts connections only on `ports`, and returns its address. */
  add(name: string, ports: readonly number[]): string {
    run(`ip netns add ${name}`);
    run(`ip link add ${name} type veth peer name eth0 netns ${name}`);
    run(`ip -n ${name} link set lo up`);
    run(`ip -n ${name} link set eth0 up`);
    const rule = `iifname eth0 tcp flags & (syn | ack) == syn tcp dport != { ${ports.join(', ')} } counter drop`;
    run(`ip netns exec ${name} nft add table inet firewall { chain input { type filter hook input priority 0; ${rule}; }; }`);
    this.connect(name);
    return this.readdress(name);
  }

  openPort(name: string, port: number): void {
    run(`ip netns exec ${name} nft insert rule inet firewall input tcp dport ${port} accept`);
  }

  /** Drops the machine's own attempts to connect that fit `match`, an expression of nftables. */
  refuseCalls(name: string, match: string): void {
    const rule = `${match} tcp flags & (syn | ack) == syn counter drop`;
    run(`ip netns exec ${name} nft add table inet outgoing { chain output { type filter hook output priority 0; ${rule}; }; }`);
  }

  /** Returns the number of packets that the machine's first rule from {@link refuseCalls} has dropped. */
  refusedCalls(name: string): number {
    return Number(/packets (\d+)/.exec(run(`ip netns exec ${name} nft list table inet outgoing`))?.[1]);
  }

  /** Returns the TCP and UDP ports on which the machine listens at any address but loopback. */
  publicPorts(name: string): number[] {
    const sockets = run(`ip netns exec ${name} ss --listening --tcp --udp --numeric --no-header`).trim().split('\n');
    const places = sockets.map((line) => line.split(/ +/)[4] ?? '').filter((place) => !/^(?:127\.|\[::1\])/.test(place));
    return [...new Set(places.map((place) => Number(place.split(':').at(-1))))].sort((left, right) => left - right);
  }

  /** Replaces the machine's address, and returns the new one. */
  readdress(name: string): string {
    const host = `${subnet}.${++this.#hosts}`;
    run(`ip -n ${name} address flush dev eth0`);
    run(`ip -n ${name} address add ${host}/24 dev eth0`);
    return host;
  }

  /** Puts the machine into a second network, with an address such as `172.30.0.2/24`. */
  addAddress(name: string, address: string): void {
    run(`ip -n ${name} address add ${address} dev eth0`);
  }

  /** Packets get lost, and neither side is told. */
  cutOff(name: string): void {
    run(`ip link set ${name} nomaster`);
  }

  connect(name: string): void {
    run(`ip link set ${name} master switch up`);
  }

  /** Drops the attempts of other machines to connect, until the returned function is called. The machine can still dial out. */
  closePorts(name: string): () => void {
    const rule = 'iifname eth0 tcp flags & (syn | ack) == syn drop';
    run(`ip netns exec ${name} nft add table inet closed { chain input { type filter hook input priority 1; ${rule}; }; }`);
    return () => void run(`ip netns exec ${name} nft delete table inet closed`);
  }

  /** Lets no file in `folder` be opened for writing, until the returned function is called. */
  makeReadOnly(folder: string): () => void {
    run(`mount --bind -o ro ${folder} ${folder}`);
    return () => void run(`umount --lazy ${folder}`);
  }

  /** Returns the number of attempts to connect to a closed port. */
  blocked(name: string): number {
    return Number(/packets (\d+)/.exec(run(`ip netns exec ${name} nft list ruleset`))?.[1]);
  }

  /** Returns the arguments with which `nsenter` runs a command on the machine. */
  enter(name: string, command: readonly string[]): string[] {
    return [`--net=/run/netns/${name}`, ...command];
  }
}
