"""The one name of PowerShell that `amazon.aws.aws_ssm` imports, also for Linux hosts. There is no such shell here."""

__all__ = ["_common_args"]

_common_args = ["PowerShell", "-NoProfile", "-NonInteractive", "-ExecutionPolicy", "Unrestricted"]
