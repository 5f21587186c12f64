where: lab
plain:
  - [&sysv "aside /run/systemd/system /usr/bin/systemctl; program service 'echo \" [ + ]  a\"; echo \" [ - ]  b\"; echo \" [ ? ]  c\" >&2'", {}]
once:
  - [[*sysv, "program service 'exit 1'"], {}]
  - [[*sysv, "program initctl 'echo d start/running, process 5; echo e stop/waiting'"], {}]
  - [[*sysv, "program initctl 'exit 1'"], {}]
  - - - *sysv
      - &levels program service '[ $1 = a ]'; printf '%s\t0:off\t1:off\t2:on\t3:%s\t4:on\t5:on\t6:off\n' a on b off > list
      - program chkconfig 'cat $D/list'
    - {}
  - [[*sysv, *levels, "program chkconfig '[ $# = 0 ] && echo a on || cat $D/list'"], {}]
  - [[*sysv, *levels, "program chkconfig '[ $# = 0 ] && echo use --list >&2 || cat $D/list'"], {}]
  - - - *sysv
      - "aside /sbin/openrc; : > /sbin/openrc; program rc-update 'echo \" a | boot default\"; echo \" b |\"'"
      - program rc-status 'printf " %s\n" "a [ started ]" "b [ stopped ]" "* a note" "c [ started ]"'
    - {}
left_out:
  platform: [AIXScanService, OpenBSDScanService, FreeBSDScanService]
