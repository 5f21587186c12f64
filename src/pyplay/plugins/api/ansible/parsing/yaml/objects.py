"""The classes of values that were read from YAML."""

from pyplay.base.source.vault import VaultText

AnsibleUnicode, AnsibleSequence, AnsibleMapping = str, list, dict
AnsibleVaultEncryptedUnicode = VaultText
