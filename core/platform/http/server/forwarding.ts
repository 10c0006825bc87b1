/**
 * A node runs several services behind one public port. Its "front" (front.ts) is the reverse proxy that forwards requests to them.
 * With these helpers, a service finds out which client sent a forwarded request, and to which public URL.
 */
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

/**
 * Whether a request claims to come through the front.
 * Anybody can set this header, so use the result only to restrict a client, and never to grant rights.
 */
export function isForwarded({ headers }: Pick<IncomingMessage, 'headers'>): boolean {
  return headers.via === VIA;
}

export function isFrontAddress(front: FrontUrls | undefined, address: string | undefined): boolean {
  return front !== undefined && isSameAddress(address, '127.0.0.1');
}

/** Returns Fastify's `trustProxy`. `request.ip` is then the client that the front names. */
export function trustInFront(front: FrontUrls | undefined) {
  return front !== undefined && ((address: string | undefined, hop: number) => hop === 0 && isFrontAddress(front, address));
}

/** Returns the service's public URL on the host that a request names. */
export function frontUrlOf(front: FrontUrls | undefined, { headers }: Pick<IncomingMessage, 'headers'>): string | undefined {
  return front?.urls.find((url) => new URL(url).host === headers.host?.toLowerCase());
}
