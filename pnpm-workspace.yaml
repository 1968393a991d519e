packages:
  - packages/*
  - examples/*
  - test
  - test/bench
  - test/simulator

# They ship prebuilt binaries (classic-level, zeromq) or work without one (msgpackr): nothing compiles on install.
allowBuilds:
  classic-level: false
  msgpackr-extract: false
  zeromq: false
