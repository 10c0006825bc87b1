/**
 * Stores dataset headers at a storage node (proxy). A header is a small ciphertext that holds the key to a dataset's encrypted file, so a
 * buyer needs it to decrypt the dataset. Each header is stored under its hash, with its owner.
 */

import type { FastifyInstance, FastifyRequest } from 'fastify';
import { AppError } from '../../base/app-error.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { DecodeError } from '../../base/codec.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { decodeSourceContext } from '../../crypto/context.ts';
import { decodeHeader } from '../../crypto/scheme-encodings.ts';
import { headerHash as hashOfHeader } from '../../crypto/scheme-hashes.ts';
import { bodyBytes, readJsonBody } from '../../platform/http/server/http-service.ts';
import { allRecords } from '../../platform/rules/chain/chain.ts';
import { proxyMessagesVersion, type StoredHeader, storedHeaderSchema } from '../../platform/rules/messages/proxy-messages.ts';
import type { NodeBasics } from './node-basics.ts';

export class ProxyHeaders {
  readonly #options: NodeBasics;

  constructor(options: NodeBasics) {
    this.#options = options;
  }

  addRoutes(app: FastifyInstance): void {
    type HeaderRoute = { Params: { headerHash: string } };
    app.put<HeaderRoute>('/v1/headers/:headerHash', async (request, reply) => {
      await this.#put(request, request.params.headerHash);
      return reply.code(204).send();
    });
    app.get<HeaderRoute>('/v1/headers/:headerHash', async (request) => {
      await this.#options.authenticateReader(request);
      return this.stored(request.params.headerHash);
    });
  }

  get count(): number {
    return this.#options.usage.totals().headers;
  }

  async #put(request: FastifyRequest, name: string): Promise<void> {
    const { engine, network } = this.#options;
    const owner = await this.#options.authenticateOwner(request);
    const body = readJsonBody(bodyBytes(request), storedHeaderSchema);
    const header = decodeRequestField(say`header`, () => decodeHeader(engine, fromHex(body.header)));
    const context = decodeRequestField(say`context`, () => decodeSourceContext(fromHex(body.context)));
    if (toHex(hashOfHeader(engine, context, header)) !== name)
      throw new AppError('PROXY_HEADER_HASH_MISMATCH', {
        what: 'The header and its context do not match the hash in the URL.',
        consequence: 'The header was not stored.',
        remedy: 'Send the header and its context again. If this error repeats, encrypt the dataset again.',
      });
    if (context.chainId !== network.chainId || !allRecords(network).includes(context.contract) || context.owner !== owner.pseudonym)
      throw new AppError('PROXY_HEADER_NOT_YOURS', {
        what: "The dataset's header, which holds its encrypted key, belongs to another chain, contract or owner.",
        consequence: 'The header was not stored.',
        remedy: "Send it with the owner's account (pseudonym), to a storage node of the dataset's network.",
      });
    this.#options.orders.requireKept(context.datasetId);
    this.keep(name, owner.pseudonym, body);
  }

  has(headerHash: string): boolean {
    return this.#options.database.prepare('SELECT 1 FROM header WHERE header_hash = ?').get(headerHash) !== undefined;
  }

  /** Stores a header that the caller has checked. @throws AppError `PROXY_QUOTA_EXCEEDED` */
  keep(headerHash: string, owner: Hex, { header, context }: Omit<StoredHeader, 'version'>): void {
    const { database, usage, disk, watch } = this.#options;
    if (this.has(headerHash)) return;
    disk.requireRoom(owner, header.length + context.length);
    usage.requireRoomForHeader(owner);
    database
      .prepare('INSERT INTO header (header_hash, owner, header, context, stored_ms) VALUES (?, ?, ?, ?, ?)')
      .run(headerHash, owner, fromHex(header), fromHex(context), Math.floor(watch.trustedMs()));
  }

  /** Returns the header with this hash. @throws AppError `PROXY_HEADER_UNKNOWN` */
  stored(headerHash: string): StoredHeader {
    const row = this.#options.database.prepare('SELECT header, context FROM header WHERE header_hash = ?').get(headerHash);
    if (row === undefined)
      throw new AppError('PROXY_HEADER_UNKNOWN', {
        what: "The storage node does not have this dataset's header, which holds its encrypted key.",
        consequence: 'Without it the file cannot be opened through this storage node.',
        remedy: 'Ask another storage node, or ask the owner to send the header.',
      });
    const { header, context } = row as unknown as { header: Uint8Array; context: Uint8Array };
    return { version: proxyMessagesVersion, header: toHex(header), context: toHex(context) };
  }
}

/** Decodes one field of an HTTP request. `name` is the field's name in the error message. @throws AppError `REQUEST_MALFORMED` */
export function decodeRequestField<Value>(name: Sentence, decode: () => Value): Value {
  try {
    return decode();
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new AppError('REQUEST_MALFORMED', {
      what: say`The ${name} in the request cannot be read: ${error.message}.`,
      consequence: 'It was refused and changed nothing.',
      remedy: 'Send it with the Vouchsafe app or command line of this version.',
    });
  }
}

export function headerNotRecorded(): AppError {
  return new AppError('PROXY_HEADER_NOT_RECORDED', {
    what: 'The header does not match the hash that is recorded for the dataset.',
    consequence: "The storage node does not re-encrypt the dataset's key, so it cannot deliver the data.",
    remedy: 'Send the header that was recorded for this dataset.',
  });
}
