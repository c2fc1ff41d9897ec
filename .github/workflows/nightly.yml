name: Simulator

# CI has time for few seeds. This runs many, starting at a new one each night.
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          - { seeds: 1000, options: '' }
          - { seeds: 200, options: --world tiered }
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false

      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json

      - run: |
          first=$((GITHUB_RUN_NUMBER * 1000))
          dotnet run -c Release --project tests/ClusterLog.Simulation -- \
            run --seeds "$first..$((first + ${{ matrix.seeds }} - 1))" ${{ matrix.options }}
