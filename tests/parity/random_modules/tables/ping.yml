plain:
  - ["", {}]
