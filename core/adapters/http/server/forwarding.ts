/** How a service behind a node's front (front.ts) learns who sent a request, and to which URL. */
import type { IncomingMessage } from 'node:http';
import { isSameAddress } from './listening.ts';

/** The public URLs of a service behind a front. The first is the current one, and the others are former names. */
export interface FrontUrls {
  readonly urls: readonly string[];
}

const VIA = '1.1 vouchsafe-front';

/** The front sets these headers on every request, in place of the client's own. */
export function forwardingHeaders(clientAddress: string) {
  return { via: VIA, 'x-forwarded-for': clientAddress };
}

/** Anybody can claim this, so it may only take rights away. */
export function isForwarded({ headers }: Pick<IncomingMessage, 'headers'>): boolean {
  return headers.via === VIA;
}

/** Returns the address from which the front connects, if the service has one. */
export function frontAddress(front: FrontUrls | undefined): string | undefined {
  return front && '127.0.0.1';
}

/** Returns Fastify's `trustProxy`. `request.ip` is then the client that the front names. */
export function trustInFront(front: FrontUrls | undefined) {
  return front !== undefined && ((address: string | undefined, hop: number) => hop === 0 && isSameAddress(address, frontAddress(front)));
}

/** Returns the service's public URL on the host that a request names. */
export function frontUrlOf(front: FrontUrls | undefined, { headers }: Pick<IncomingMessage, 'headers'>): string | undefined {
  return front?.urls.find((url) => new URL(url).host === headers.host?.toLowerCase());
}
