/** The protocol number, for tests that write a service or a signed request by hand. */
import type { RequestListener } from 'node:http';
import { protocol } from '../../../core/base/release.ts';
import { signRequest } from '../../../core/platform/http/request-signature.ts';
import { protocolHeaders } from '../../../core/platform/rules/messages/protocol.ts';

export const accessHeaders = { [protocolHeaders.request]: String(protocol) };

/** Gives each response of `listener` the protocol number, without which a client refuses it. */
export function asService(listener: RequestListener): RequestListener {
  return (request, response) => listener(request, response.setHeader(protocolHeaders.response, protocol));
}

/** Returns the headers that a client sends with a signed request. */
export async function signedHeaders(...args: Parameters<typeof signRequest>): ReturnType<typeof signRequest> {
  return { ...(await signRequest(...args)), ...accessHeaders };
}
