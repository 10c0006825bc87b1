/**
 * Keeps outgoing connections away from private addresses, where a member's rules ask for that (docs/spec/chain-access.md).
 * Invariant: the check runs inside the socket's own name lookup, so a name cannot change between the check and the connection.
 */
import dns from 'node:dns';
import type { LookupFunction } from 'node:net';
import { networkInterfaces } from 'node:os';
import { hostAndPort } from '../../../base/hosts.ts';
import { isPrivateHost } from '../../rules/network/address-warning.ts';
import { canonicalAddress } from '../../system/ip-addresses.ts';
import { localPortFor } from './local-routes.ts';
import { webProxyFor } from './web-proxy-settings.ts';

export interface Endpoint {
  /** An IPv6 address has no brackets. */
  readonly host: string;
  readonly port: number;
}

/** `public`: an endpoint must not be private. `certified`: it may be private if its certificate is checked. */
export type AddressLimit = 'public' | 'certified';

export interface AddressGuard {
  limitOf(endpoint: Endpoint): AddressLimit | undefined;
  /** Whether the endpoint comes from a later network file. Consent does not change that. */
  isNew(endpoint: Endpoint): boolean;
  onRefused(endpoint: Endpoint): void;
  /** Called when a server at a private address has shown a valid certificate for `host`. */
  onInternal(host: string): void;
  /** Called when `host` has answered at a public address, or through a web proxy. */
  onExternal(host: string): void;
}

export class PrivateAddressError extends Error {
  readonly code = 'ADDRESS_NEEDS_CONSENT';
  readonly address: string;

  constructor(endpoint: Endpoint) {
    super(`${hostAndPort(endpoint)} is a private address`);
    this.address = hostAndPort(endpoint);
  }
}

/**
 * Every connection of this process obeys these guards, so no client can forget the check.
 * A home's guard has the home's folder as its key. It stays after the home is closed, because a request may still be running.
 */
export const addressGuards = new Map<string | symbol, AddressGuard>();

export function guardsOf(endpoint: Endpoint, { checksCertificate }: { readonly checksCertificate: boolean }): AddressGuard[] {
  return [...addressGuards.values()].filter((guard) => {
    const limit = guard.limitOf(endpoint);
    return limit === 'public' || (limit === 'certified' && !checksCertificate);
  });
}

/** Tells the guards of a refused connection, and returns its error. */
export function refusal(endpoint: Endpoint, guards: readonly AddressGuard[]): PrivateAddressError {
  for (const guard of guards) guard.onRefused(endpoint);
  return new PrivateAddressError(endpoint);
}

/** Returns a socket's name lookup that fails if any of the name's addresses is private. */
export function publicLookup(refuse: () => Error): LookupFunction {
  return (name, options, done) =>
    dns.lookup(name, options, (error, found, family) => {
      if (error) return done(error, found, family);
      const addresses = typeof found === 'string' ? [found] : found.map(({ address }) => address);
      done(addresses.some(isPrivateOrOwn) ? refuse() : null, found, family);
    });
}

/** Whether a connection would reach a private address now. Opens no connection. An unknown name is not private. */
export async function leadsToPrivate({ host, port }: Endpoint): Promise<boolean> {
  if ((await localPortFor(host, port)) !== undefined) return false;
  if (isPrivateOrOwn(host)) return true;
  if ((await webProxyFor(host, port)) !== null) return false;
  return new Promise((resolve) =>
    dns.lookup(host, { all: true }, (error, found) => resolve(!error && found.some(({ address }) => isPrivateOrOwn(address)))),
  );
}

/** Makes no name lookup. This computer's public addresses count as private, because a connection to them passes no firewall. */
export function isPrivateOrOwn(host: string): boolean {
  const address = canonicalAddress(host);
  return isPrivateHost(address) || Object.values(networkInterfaces()).some((own) => own?.some((entry) => entry.address === address));
}
