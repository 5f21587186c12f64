"""The parts of `templating.secrets`: spellings, an index for many secrets, and values too short to search for."""
