name: test
on: [push, pull_request]
permissions:
  contents: read
env:
  # A pull request gets fixed seeds: a new one could find an old fault, which its author has not caused.
  TEST_SEED: ${{ github.event_name == 'pull_request' && '1' || '' }}
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          # Tests of upgrades build the released commits.
          fetch-depth: 0
      - name: Get Pacemaker's scheduler cases
        run: |
          git clone --depth 1 --branch Pacemaker-3.0.2 https://github.com/ClusterLabs/pacemaker "$RUNNER_TEMP/pacemaker"
          echo "PACEMAKER_SOURCE=$RUNNER_TEMP/pacemaker" >>"$GITHUB_ENV"
      - run: npm test
      - run: npm run test:long
      - run: node_modules/node/bin/node scripts/tests/commit-seeds.ts
  macos:
    runs-on: macos-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: npm start -- --check
      - run: sh test/systems/first-steps bin
      - run: npm test
  alpine:
    runs-on: ubuntu-latest
    container:
      image: node:26-alpine
      options: --init
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - run: chown -R node .
      - run: su node -c 'npm start -- --check && sh test/systems/first-steps bin && npm test'
