"""What a collection says about itself."""

import copy
from typing import Any
lazy from collections.abc import Mapping

lazy from pyplay.plugins.api.run import PluginRun


def members_for(run: PluginRun) -> Mapping[str, object]:
    """Return `_get_collection_metadata`, which gives the content of a collection's `meta/runtime.yml`."""

    def metadata(collection_name: str) -> dict[str, Any]:
        collection = run.finder.collections and run.finder.collections.find(str(collection_name))
        if not collection:
            raise ValueError(f"the collection {collection_name} is not installed")
        return copy.deepcopy(dict(collection.runtime))

    return {"_get_collection_metadata": metadata}
