/** The German text of every sentence template. Each file covers one folder, and `base` also covers the folders of core without a file. */
import base from './de/base.json' with { type: 'json' };
import dataset from './de/dataset.json' with { type: 'json' };
import electron from './de/electron.json' with { type: 'json' };
import features from './de/features.json' with { type: 'json' };
import network from './de/network.json' with { type: 'json' };
import platform from './de/platform.json' with { type: 'json' };
import program from './de/program.json' with { type: 'json' };
import trade from './de/trade.json' with { type: 'json' };

export const german: Readonly<Record<string, string>> = Object.assign(
  {},
  base,
  dataset,
  electron,
  features,
  network,
  platform,
  program,
  trade,
);
