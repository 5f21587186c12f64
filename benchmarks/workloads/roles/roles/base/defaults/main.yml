base_limits: {nofile: 4096, nproc: 512, core: 0}
