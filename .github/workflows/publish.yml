# scripts/distribution/README.md describes the setup. After a partial failure, run the job again: it skips what is published.
name: Publish

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

concurrency:
  group: publish

jobs:
  publish:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    environment: npm
    permissions:
      contents: read
      # For provenance and trusted publishing.
      id-token: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          registry-url: https://registry.npmjs.org
      - name: Check that the tag names the version of the packages
        run: test "$GITHUB_REF_NAME" = "v$(node --print 'require("./package.json").version')"
      - run: npm test
      - run: node scripts/release.js --publish --provenance --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
