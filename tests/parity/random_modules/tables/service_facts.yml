left_out:
  platform: [AIXScanService, OpenBSDScanService, FreeBSDScanService]
