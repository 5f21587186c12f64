"""An older home of `InventoryData`."""

from pyplay.plugins.api.ansible.inventory.data import InventoryData as InventoryData
