# Tests and packages a tag vX.Y.Z, then publishes it with checksums (docs/releasing.md).
# All secrets come from the environment "release". Without a system's signing account, its installers are marked as unsigned.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

# Only the official Electron may build or test a release.
env:
  VOUCHSAFE_NO_ELECTRON_FALLBACK: "1"

jobs:
  test:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version-file: .nvmrc
          package-manager-cache: false
      - name: Check that the tag matches the version
        run: test "v$(node -p "require('./package.json').version")" = "$GITHUB_REF_NAME"
      - name: Install a virtual desktop
        run: |
          sudo apt-get update
          sudo apt-get install -y xvfb xauth dbus dbus-x11 gnome-keyring fontconfig fonts-dejavu-core
          # Chromium's sandbox needs user namespaces, which this system forbids otherwise.
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm test
      - run: npm run test:integration

  long:
    uses: ./.github/workflows/long.yml

  package:
    needs: [test, long]
    environment: release
    strategy:
      matrix:
        include:
          - runner: ubuntu-24.04
            targets: AppImage,deb,rpm
          - runner: ubuntu-24.04-arm
            targets: AppImage,deb,rpm
          - runner: windows-2025
            targets: nsis
          - runner: macos-26
            targets: dmg,zip
    runs-on: ${{ matrix.runner }}
    defaults:
      run:
        shell: bash
    env:
      VOUCHSAFE_UPDATE_URL: ${{ vars.UPDATE_URL }}
      VOUCHSAFE_UPDATE_KEY: ${{ vars.UPDATE_KEY }}
      VOUCHSAFE_HOMEPAGE: ${{ github.server_url }}/${{ github.repository }}
      VOUCHSAFE_MAINTAINER: ${{ vars.MAINTAINER }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version-file: .nvmrc
          package-manager-cache: false
      - name: Install the rpm tools
        if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install --yes rpm
      - name: Packages, contracts, circuits and keys
        run: node scripts/run.mjs setup
      - name: Package on Linux
        if: runner.os == 'Linux'
        run: npm run package -- --targets ${{ matrix.targets }}
      - name: Package on Windows, and sign if there is an account
        if: runner.os == 'Windows'
        env:
          VOUCHSAFE_UPDATE_SIGNING_KEYS: ${{ secrets.UPDATE_SIGNING_KEYS }}
          AZURE_TENANT_ID: ${{ secrets.AZURE_TENANT_ID }}
          AZURE_CLIENT_ID: ${{ secrets.AZURE_CLIENT_ID }}
          AZURE_CLIENT_SECRET: ${{ secrets.AZURE_CLIENT_SECRET }}
          AZURE_SIGNING_ENDPOINT: ${{ vars.AZURE_SIGNING_ENDPOINT }}
          AZURE_SIGNING_ACCOUNT: ${{ vars.AZURE_SIGNING_ACCOUNT }}
          AZURE_SIGNING_PROFILE: ${{ vars.AZURE_SIGNING_PROFILE }}
          AZURE_SIGNING_PUBLISHER: ${{ vars.AZURE_SIGNING_PUBLISHER }}
        run: npm run package -- --targets ${{ matrix.targets }}
      - name: Package on macOS, and sign and notarize if there is an account
        if: runner.os == 'macOS'
        env:
          VOUCHSAFE_UPDATE_SIGNING_KEYS: ${{ secrets.UPDATE_SIGNING_KEYS }}
          CSC_LINK: ${{ secrets.MAC_CSC_LINK }}
          CSC_KEY_PASSWORD: ${{ secrets.MAC_CSC_KEY_PASSWORD }}
          APPLE_API_KEY_TEXT: ${{ secrets.APPLE_API_KEY }}
          APPLE_API_KEY_ID: ${{ secrets.APPLE_API_KEY_ID }}
          APPLE_API_ISSUER: ${{ secrets.APPLE_API_ISSUER }}
        run: |
          if [ -n "$APPLE_API_KEY_TEXT" ]; then
            export APPLE_API_KEY="$RUNNER_TEMP/notarization.p8"
            trap 'rm -f "$APPLE_API_KEY"' EXIT
            (umask 077 && printf '%s' "$APPLE_API_KEY_TEXT" > "$APPLE_API_KEY")
          fi
          unset APPLE_API_KEY_TEXT
          npm run package -- --targets ${{ matrix.targets }}
      - name: Pack the archive for servers
        if: runner.os == 'Linux'
        run: npm pack --pack-destination build/package
      - name: Start each package
        run: scripts/package/start-packages.sh
      - name: Keep one archive for servers, because it fits every platform
        if: runner.os == 'Linux' && runner.arch != 'X64'
        run: rm build/package/*.tgz
      - uses: actions/upload-artifact@v7
        with:
          name: package-${{ runner.os }}-${{ runner.arch }}
          if-no-files-found: error
          path: |
            build/package/*.AppImage
            build/package/*.deb
            build/package/*.rpm
            build/package/*.tgz
            build/package/*.exe
            build/package/*.dmg
            build/package/*.zip
            build/package/*.cdx.json
            build/package/*.blockmap
            build/package/latest*.yml

  publish:
    needs: package
    environment: release
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: package-*
          path: release
          merge-multiple: true
      - name: Write the checksums, and sign them if there is a key
        working-directory: release
        env:
          GPG_KEY: ${{ secrets.RELEASE_GPG_KEY }}
        run: |
          sha256sum -- * > ../SHA256SUMS
          mv ../SHA256SUMS .
          if [ -n "$GPG_KEY" ]; then
            printf '%s' "$GPG_KEY" | gpg --batch --import
            gpg --batch --armor --detach-sign SHA256SUMS
            rm -rf ~/.gnupg
          fi
      - name: Say in the notes what is unsigned
        working-directory: release
        run: |
          shopt -s nullglob
          {
            for file in *-unsigned.{exe,dmg,zip}; do
              echo "- **$file is unsigned.** The system warns before it starts, and it does not update itself."
            done
            if [ ! -e SHA256SUMS.asc ]; then
              echo "- **The Linux packages, the npm package and the checksums are unsigned.**"
            fi
          } > ../notes.md
      - name: Upload as a draft, then publish all files at once
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --draft --title "$GITHUB_REF_NAME" --notes-file notes.md --generate-notes release/*
          gh release edit "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --draft=false --latest
