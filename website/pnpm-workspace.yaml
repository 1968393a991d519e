# This file makes the folder a workspace of its own, with its own lockfile. scripts/website/build.js installs it.
packages: []

# esbuild ships its binary as an optional dependency and needs no install script.
ignoredBuiltDependencies:
  - esbuild
