# Removes what writing.yml has made, and lays out the files that it starts from.
set -e
userdel -r keyed 2>/dev/null || true
rm -rf /var/www /srv/* /home/deploy/.ssh /home/deploy/.gnupg /etc/krb5.keytab /etc/aliases /etc/exports /etc/printcap \
    /etc/krb5.conf /etc/hosts.deny /etc/cron.d/* /etc/sysctl.d/lab.conf /etc/apt/sources.list.d/* /root/.ssh/known_hosts
mkdir -p /var/www /srv/source/cgi-bin
restorecon -F /var/www
cd /srv/source
echo old >cgi-bin/a
echo old >index
tar cf ../source.tar cgi-bin index
printf '%s\n' '--- a' '+++ a' '@@ -1 +1 @@' -old +new >../a.patch
git init -q -b main
git add .
git -c user.name=a -c user.email=a@example.org commit -qm a
cd /var/www
for name in copied edited replaced patched relabelled rewritten reset deleted linked keys /etc/cron.d/old; do
    echo '# old' >$name
    chcon -t var_log_t $name
done
echo old >patched
mkdir tree
touch tree/a
sysctl -qw vm.swappiness=60
