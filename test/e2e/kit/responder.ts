/** Answers the calls of a recorded screen from the test's responses and the recording, and checks both directions against their schemas. */
import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { z } from 'zod';
import type { AppError } from '../../../core/base/app-error.ts';
import type { ErrorCode } from '../../../core/base/error-codes/index.ts';
import type { CallResponse, ErrorView } from '../../../core/platform/operations/shapes.ts';
import { type ChannelName, contract, type RequestOf, type ResponseOf } from '../../../electron/ipc-contract.ts';
import type { AppView, FileView } from '../../../electron/views.ts';
import { findCall, ids, type Role } from './recording.ts';

class Failure {
  readonly view: ErrorView;
  constructor(view: ErrorView) {
    this.view = view;
  }
}

type Reply<Name extends ChannelName> = ResponseOf<Name> | Failure | Promise<ResponseOf<Name> | Failure>;
/** A response for each channel, or a function that computes it from the request. */
export type Responses = { readonly [Name in ChannelName]?: Reply<Name> | ((request: RequestOf<Name>) => Reply<Name>) };

/** A response that fails the call. A bare code gets placeholder sentences. */
export function failure(error: ErrorCode | AppError | ErrorView): Failure {
  if (typeof error === 'string')
    return new Failure({ code: error, what: 'The step failed.', consequence: 'Nothing was changed.', remedy: 'Try it again.', data: {} });
  return new Failure('sentences' in error ? { code: error.code, ...error.sentences, data: error.data } : error);
}

/** A response that never arrives, for an action that is still running. */
export const pending = new Promise<never>(() => undefined);

/** Returns a chosen or dropped file. Its token depends only on its name. */
export function fileNamed(name: string): FileView {
  return { token: createHash('sha256').update(name).digest('hex').slice(0, 16), name, path: `/home/ada/${name}`, bytes: 2048 };
}

/** The state behind one load of the page. */
export class Responder {
  readonly calls: { readonly channel: ChannelName; readonly request: unknown }[] = [];
  /** The calls that had no response, or that broke a schema. */
  readonly problems = new Set<string>();
  readonly responses: Responses;
  app: AppView;

  constructor(app: AppView, onAppChanged: () => Promise<void>) {
    this.app = app;
    const change = async (changes: Partial<AppView>) => {
      this.app = { ...this.app, ...changes };
      await onAppChanged();
      return this.app;
    };
    const drafts = new Map<string | null, Record<string, string>>();
    this.responses = {
      'app.get': () => this.app,
      'app.settings': (changes) => change({ settings: Object.assign({}, this.app.settings, changes) }),
      'app.copy': {},
      // The window makes this call if the profile's list of invitations arrives before its delegate's.
      'link.handOver': {},
      'draft.list': ({ profileId }) => drafts.get(profileId) ?? {},
      'draft.save': ({ profileId, key, text }) => {
        const { [key]: _, ...others } = drafts.get(profileId) ?? {};
        drafts.set(profileId, text === null ? others : { ...others, [key]: text });
        return {};
      },
      'profile.switch': ({ profileId }) => change({ activeProfile: profileId }),
      'dataset.similar': ({ more = [] }) => [[], ...more.map(() => [])],
      'dataset.findings': ({ datasetIds }) => datasetIds.map((datasetId) => ({ datasetId, state: 'checked', columns: 0 })),
      'received.overlaps': [],
      'network.proofsStopped': false,
      'listing.suggestTests': () => ({
        columns: [],
        conditions: { version: 2, slots: [{ asks: '', kind: 'time', claims: [] }], keywords: [] },
        testRecords: null,
      }),
      'file.dropped': ({ path }) => fileNamed(basename(path)),
    };
  }

  async answer(channel: ChannelName, request: unknown): Promise<CallResponse<unknown>> {
    this.calls.push({ channel, request });
    try {
      const reply = await this.#reply(channel, contract[channel].request.parse(request));
      return reply instanceof Failure ? { ok: false, error: reply.view } : { ok: true, value: contract[channel].response.parse(reply) };
    } catch (error) {
      const reason = error instanceof z.ZodError ? z.prettifyError(error) : String(error);
      this.problems.add(`${channel} ${JSON.stringify(request)}: ${reason}`);
      return { ok: false, error: failure('PROGRAM_FAULT').view };
    }
  }

  #reply(channel: ChannelName, request: object): unknown {
    const given: unknown = this.responses[channel];
    if (given !== undefined) return typeof given === 'function' ? given(request) : given;
    const role: Role = this.app.activeProfile === ids.buyer ? 'buyer' : 'owner';
    const call = findCall(role, channel, request);
    if (call === undefined) throw new Error(`Neither the test nor the ${role}'s recording has a response.`);
    return call.error === undefined ? call.response : new Failure(call.error);
  }
}
