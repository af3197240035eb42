# The node's programs log in local time, and its containers in UTC.
ln -sf /usr/share/zoneinfo/Asia/Kolkata /etc/localtime
echo Asia/Kolkata >/etc/timezone
