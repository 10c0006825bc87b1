/** Asks a node's roles for their state, from which the front makes each waiting member's news (docs/spec/background-work.md). */
import { hash } from 'node:crypto';
import { z } from 'zod';
import { type MarkerTable, markerTableSchema, type News, newsPaths, ROLE_TIMEOUT_MS } from '../../rules/nodes/news.ts';
import type { Upstream } from './upstream.ts';

export interface Roles {
  readonly authority: Upstream;
  readonly chain: Upstream;
  readonly storage: readonly Upstream[];
}

export interface Survey extends Pick<News, 'head' | 'authority'> {
  readonly tables: readonly (MarkerTable | undefined)[];
}

const headCall = { jsonrpc: '2.0', id: 0, method: 'eth_getBlockByNumber', params: ['latest', false] };
const headSchema = z.object({ result: z.object({ hash: z.string() }) });

export const shortHash = (text: string): string => hash('sha256', text, 'base64url').slice(0, 16);

export async function surveyRoles({ authority, chain, storage }: Roles, earlier: Survey | undefined): Promise<Survey> {
  const [info, block, tables] = await Promise.all([
    authority.ask('/v1/info', ROLE_TIMEOUT_MS),
    chain.ask('/', ROLE_TIMEOUT_MS, headCall),
    Promise.all(storage.map((role, position) => readTable(role, earlier?.tables[position]))),
  ]);
  return { authority: info !== undefined, head: headSchema.safeParse(block).data?.result.hash ?? null, tables };
}

async function readTable(role: Upstream, known: MarkerTable | undefined): Promise<MarkerTable | undefined> {
  const table = markerTableSchema.safeParse(await role.ask(`${newsPaths.markers}/${known?.state ?? 'none'}`, ROLE_TIMEOUT_MS)).data;
  return table && { ...known, ...table };
}
