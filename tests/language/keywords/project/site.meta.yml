argument_specs:
  wanted:
    options:
      number: {type: int, required: true}
