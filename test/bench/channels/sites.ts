/**
 * Puts members behind NATs, and counts their IP bytes in both directions, as a mobile provider does.
 * Each site has two network namespaces: a computer and its router. Use them only in a program that `isolated` runs.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { Machines, run } from '../../kit/nodes/network-namespaces.ts';
import type { InfluxSource } from '../../kit/sources/line-protocol.ts';

/** A router forgets a connection after this silence, and then drops its packets without telling either side. */
export const FORGET_SECONDS = 20;

const routerRules = `table ip router {
  counter forgotten {}
  chain forget { type filter hook prerouting priority 0; ct state invalid counter name forgotten drop; }
  chain translate { type nat hook postrouting priority 100; oifname eth0 masquerade; }
}`;

/** The kernel can pass many segments as one packet with one header. `oversized` shows whether that has happened. */
const meterRules = `table ip traffic {
  counter total {}
  counter oversized {}
  chain tally { counter name total; meta length > 1500 counter name oversized; }
  chain received { type filter hook input priority 0; iifname eth0 jump tally; }
  chain sent { type filter hook output priority 0; oifname eth0 jump tally; }
}`;

export type Site = ReturnType<Sites['add']>;

export class Sites {
  readonly #machines = new Machines();

  /** `name` has at most 11 characters. */
  add(name: string) {
    const router = `${name}-nat`;
    this.#machines.add(router, [0]);
    run(`ip netns add ${name}`);
    run(`ip -n ${router} link add inside up type veth peer name eth0 netns ${name}`);
    run(`ip -n ${router} address add 10.0.0.1/24 dev inside`);
    run(`ip -n ${name} address add 10.0.0.2/24 dev eth0`);
    run(`ip -n ${name} link set lo up`);
    run(`ip -n ${name} link set eth0 gso_max_segs 1 up`);
    run('ip link set switch gso_max_segs 1');
    run(`ip -n ${name} route add default via 10.0.0.1`);
    loadRules(router, routerRules);
    loadRules(name, meterRules);
    const timeouts = ['established', 'unacknowledged', 'max_retrans'].map((state) => `timeout_${state}=${FORGET_SECONDS}`);
    const tracking = ['loose=0', ...timeouts].map((setting) => `net.netfilter.nf_conntrack_tcp_${setting}`);
    run(`ip netns exec ${router} sysctl net.ipv4.ip_forward=1 ${tracking.join(' ')}`);

    const enter = (...command: string[]) => this.#machines.enter(name, command);
    return {
      /** Runs the command that follows it on the site's computer. */
      launcher: ['nsenter', ...enter()],
      bytes(): number {
        assert.equal(readCounter(name, 'traffic oversized').packets, 0);
        return readCounter(name, 'traffic total').bytes;
      },
      /** Returns how many packets the router has dropped, because it did not know their connection. */
      forgottenPackets: () => readCounter(router, 'router forgotten').packets,
      /** Sends readings to a source on the site's computer. They do not count as traffic. */
      async sendLines({ port, token }: InfluxSource, body: string): Promise<void> {
        const options = ['--silent', '--show-error', '--fail', '--noproxy', '*', '--retry', '10', '--retry-connrefused'];
        const request = ['--header', `authorization: Token ${token}`, '--data-raw', body];
        await promisify(execFile)('nsenter', enter('curl', ...options, ...request, `http://127.0.0.1:${port}/api/v2/write?precision=s`));
      },
    };
  }
}

/** Counts the IP bytes of a port on this program's own loopback interface, in both directions. */
export function meterPort(port: number): () => number {
  const rules = ['dport', 'sport'].map((side) => `tcp ${side} ${port} counter name total;`).join(' ');
  run(`nft table ip port${port} { counter total {}; chain sent { type filter hook output priority 0; ${rules} }; }`);
  return () => parseCounter(run(`nft --json list counter ip port${port} total`)).bytes;
}

function loadRules(namespace: string, rules: string): void {
  run(`ip netns exec ${namespace} nft ${rules}`);
}

function readCounter(namespace: string, counter: string) {
  return parseCounter(run(`ip netns exec ${namespace} nft --json list counter ip ${counter}`));
}

function parseCounter(json: string): { readonly packets: number; readonly bytes: number } {
  return JSON.parse(json).nftables.at(-1).counter;
}
