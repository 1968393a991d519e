name: Bug report
description: Synod does not behave as its manual describes
body:
  - type: markdown
    attributes:
      value: Report a vulnerability privately, as `SECURITY.md` describes. Remove keys, tokens and passwords from everything that you paste.
  - type: textarea
    id: problem
    attributes:
      label: Problem
      description: What did you do, what did you expect, and what happened? Include the error's code, and a small program if you have one.
    validations:
      required: true
  - type: textarea
    id: why
    attributes:
      label: Output of `synod why`
      description: If a cluster is involved, run `npx synod why --at HOST:PORT` with a node's operator port while the problem lasts.
      render: text
  - type: input
    id: versions
    attributes:
      label: Versions
      description: The output of `npx synod --version` and `node --version`, and the operating system.
    validations:
      required: true
  - type: textarea
    id: deployment
    attributes:
      label: Deployment
      description: The nodes and their roles, the protocol, the transport, the storage, and any plug-ins.
  - type: textarea
    id: logs
    attributes:
      label: Logs
      description: The log of each node around the time of the problem.
      render: text
