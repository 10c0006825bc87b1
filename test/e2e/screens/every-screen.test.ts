/**
 * Checks the layout and the accessibility of each screen in kit/routes.ts. Dialogs and menus are checked in overlays.test.ts.
 * To check only some screens, run `npm run e2e -- screens/every -t 'home|dataset'`.
 */
import { describe, expect, test } from 'vitest';
import { show } from '../kit/recorded.ts';
import { ids } from '../kit/recording.ts';
import { routesOf } from '../kit/routes.ts';

describe.each(Object.entries(routesOf(ids)))('the %s', (role, routes) => {
  test.each(Object.entries(routes))('%s passes axe, and nothing overflows', async (name, route) => {
    const screen = await show(route, { as: role === 'buyer' ? 'buyer' : 'owner' });
    expect(new URL(screen.window.url()).hash).toBe(`#${route}`);
    await screen.check(name);
  });
});
