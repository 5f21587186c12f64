left_out:
  platform: [PKG, PKG_INFO]
