/** Lets a member's firewall drop its calls to authorities and storage nodes. They time out at once, because real time is dear here. */

import type { Clock } from '../../../../core/base/ports.ts';
import { ServiceConnection as RealConnection } from '../../../../core/platform/http/connection/service-connection.ts';
import { TooLateError } from '../../../../core/platform/http/connection/several-hosts.ts';
import { newsPaths } from '../../../../core/platform/rules/nodes/news.ts';
import { systemClock } from '../../../../core/platform/system/system-clock.ts';

export * from '../../../../core/platform/http/connection/service-connection.ts';

/** Each computer has a clock of its own, which tells whose connection it is. */
export const linksByClock = new WeakMap<Clock, { readonly isFirewalled: boolean }>();

export class ServiceConnection extends RealConnection {
  readonly #clock: Clock;

  constructor(options: ConstructorParameters<typeof RealConnection>[0]) {
    super(options);
    this.#clock = options.clock ?? systemClock;
  }

  override exchange(request: Parameters<RealConnection['exchange']>[0]): ReturnType<RealConnection['exchange']> {
    // A front holds a request for news in real time, in which simulated days pass. So members get no tickets, and poll.
    const isDropped = request.path === newsPaths.ticket || linksByClock.get(this.#clock)?.isFirewalled;
    return super.exchange(isDropped ? { ...request, signal: AbortSignal.abort(new TooLateError()) } : request);
  }
}
