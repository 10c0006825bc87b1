# Runs the endurance runs at their full volumes, every night and on request. `npm run check:all` runs them shorter, with fixed seeds.
# Each night has new seeds. A job prints its command, which repeats the run.
name: endurance

on:
  schedule:
    - cron: "41 1 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of an earlier run. Leave it empty for a new one.
        type: string

permissions:
  contents: read

env:
  VOUCHSAFE_NO_ELECTRON_FALLBACK: "1"

jobs:
  run:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: soak
            command: npm run soak -- --minutes 10 --seed SEED
          - name: consensus
            command: npm run simulate -- --seeds 2000 --from SEED
          - name: year
            command: npm run simulate -- --members --days 400 --seed SEED
          - name: crashes
            command: npm run crash -- --kills 200 --seed SEED
          - name: backup
            command: BACKUP_TRADES=100000 npm run test:long -- backup-size
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version-file: .nvmrc
          cache: npm
      - name: Install Electron's system libraries
        run: |
          sudo apt-get update
          sudo apt-get install -y libgtk-3-0t64 libnss3 libasound2t64 libgbm1
          # Chromium's sandbox needs user namespaces, which this system forbids otherwise.
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Run with this night's seed
        env:
          COMMAND: ${{ matrix.command }}
          GIVEN_SEED: ${{ inputs.seed }}
        run: |
          # The consensus takes 2,000 seeds in a row, so the seeds of two nights lie that far apart.
          seed=${GIVEN_SEED:-$((GITHUB_RUN_NUMBER * 2000 + 1))}
          read -ra words <<< "${COMMAND/SEED/$seed}"
          echo "To repeat this run on commit $GITHUB_SHA: ${words[*]}" | tee -a "$GITHUB_STEP_SUMMARY"
          env "${words[@]}"
