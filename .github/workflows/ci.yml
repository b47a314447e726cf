# Every job is a call of ./dev, so you can repeat a failed one on your machine. CONTRIBUTING.md shows how.
name: CI
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
defaults:
  run:
    shell: bash
env:
  CCACHE_DIR: /var/cache/ccache
  # Each job installs the compiler again, so its file's date says nothing.
  CCACHE_COMPILERCHECK: "%compiler% --version"
  # Whether a commit passes must not depend on luck.
  RC_PARAMS: seed=20261130
  REDELIVER_WERROR: "1"

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container: &debian
      # Debian 12 with git. The tests create namespaces and chroots, and end processes that an init must reap.
      image: buildpack-deps:bookworm-scm
      options: --privileged --init
    outputs:
      short: ${{ steps.parts.outputs.short }}
      long: ${{ steps.parts.outputs.long }}
    steps:
      - &checkout
        uses: actions/checkout@v7
        with:
          # The linters and the check of releases compare with old commits.
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - run: ./dev run
      - run: ./dev test
      - run: ./dev format --check
      - uses: actions/cache/save@v5
        with:
          path: ${{ env.CCACHE_DIR }}
          key: ccache-${{ github.sha }}
      - name: List the parts
        id: parts
        run: |
          as_json() { python3 -c 'import json, sys; print(json.dumps(sys.stdin.read().split()))'; }
          parts=$(./dev judge --list | cut --delimiter ' ' --fields 1)
          short=$(grep /short <<<"$parts" | as_json)
          long=$(grep --invert-match /short <<<"$parts" | as_json)
          printf 'short=%s\nlong=%s\n' "$short" "$long" >> "$GITHUB_OUTPUT"

  check:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container: *debian
    strategy:
      fail-fast: false
      matrix:
        check: [released, manual, speed, lint, exercises]
    steps:
      - *checkout
      - uses: ./.github/actions/prepare
      - run: ./dev check "$CHECK"
        env:
          CHECK: ${{ matrix.check }}

  tests:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container: *debian
    strategy:
      fail-fast: false
      matrix:
        label: [models, simulator, tester, long]
    steps:
      - *checkout
      - uses: ./.github/actions/prepare
      - run: ./dev test -L "$LABEL"
        env:
          LABEL: ${{ matrix.label }}

  short:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container: *debian
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.build.outputs.short) }}
    steps:
      - *checkout
      - uses: ./.github/actions/prepare
        with:
          all-languages: "true"
      - &judge
        run: ./dev judge "$PART"
        env:
          PART: ${{ matrix.part }}

  long:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 240
    container: *debian
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.build.outputs.long) }}
    steps:
      - *checkout
      - uses: ./.github/actions/prepare
        with:
          all-languages: "true"
      - *judge
