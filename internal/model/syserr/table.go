package syserr

import "coldplane/internal/model/reason"

// table holds the words of the kernel, of Go's standard library, of gRPC, of the flag parsers and of
// the API server, which programs wrap in their own errors. The first match counts, so a text comes
// before the more general ones that appear with it.
//
// What the TLS texts mean was measured against etcd 3.6.14 and grpc-go. Two of them mislead. A Go
// client withholds a certificate that no acceptable CA issued, so "didn't provide a certificate" may
// be a foreign CA. And the alert "expired certificate" also stands for one that is not yet valid.
var table = []Kind{
	is(Platform, reason.WrongArchitecture, `[Ee]xec format error|unsupported platform|CPU does not support|processors with v`),
	is(Flags, reason.MissingFlag, `required flag| must (?:both )?be (?:specified|present|set)`),
	is(Flags, reason.InvalidFlagValue, `invalid argument ".*" for "-|invalid (?:boolean )?value ".*" for (?:flag )?-|flag needs an argument|bad flag syntax`),
	is(Watches, reason.InotifyLimit, `inotify.*(?:no space left on device|too many open files)|(?:[Ww]atch(?:er)?|fsnotify)\b[^/]*: too many open files`),
	is(Space, reason.DiskFull, `no space left on device|database or disk is full|disk quota exceeded`),
	is(Bind, reason.PortInUse, `address already in use`),
	is(Bind, reason.AddressNotAvailable, `cannot assign requested address`),
	is(Content, reason.DataCorrupt, `crc mismatch|invalid database`),
	is(Storage, reason.QuotaExceeded, `database space exceeded|etcdserver: no space|ALARM NOSPACE`),
	is(Writable, reason.ReadOnly, `read-only file system`),
	is(Device, reason.DiskError, `input/output error`),
	is(OpenFiles, reason.OpenFilesLimit, `[Tt]oo many open files`),
	is(Processes, reason.ProcessLimit, `failed to create new OS thread|pthread_create failed|fork(?:/exec \S+)?: [Rr]esource temporarily unavailable|fatal error: newosproc`),
	is(Memory, reason.OutOfMemory, `out of memory|cannot allocate memory|OOM-killed`),

	is(Admission, reason.WebhookFailed, `failed calling (?:admission )?webhook "?(?P<webhook>[\w.-]*)`),
	is(Admission, reason.RequestDenied, `admission webhook "(?P<webhook>[^"]+)" denied the request|ValidatingAdmissionPolicy '(?P<policy>[^']+)'.* denied request|`+
		`(?:exceeded quota|failed quota|status unknown for quota): (?P<quota>[\w.-]+)`),
	is(Fairness, reason.Throttled, `(?:received|has) too many requests|Too many requests, please try again`),
	is(Sandbox, reason.NameReserved, `failed to reserve (?:sandbox|container) name|is already in use by|name is reserved|is reserved for|sandbox.* already exists`),
	is(Container, reason.AppArmorUnusable, `apparmor_parser|apparmor failed|apparmor profile`),
	is(CRI, reason.RuntimeDown, `unknown service runtime\.v1`),

	is(Listen, reason.ConnectionRefused, `dial unix .*: connect: `),
	// connect(2) gives EACCES for ICMPv6's "administratively prohibited", and when a security module denies it.
	conn("connection prohibited", Route, reason.HostUnreachable, `dial tcp[46]? \S+ (?:connect|socket): permission denied`),
	conn("name does not resolve: no such host", Resolve, reason.HostUnreachable, `lookup \S+ on \S+ (?:dial|read|write) udp .*: permission denied`),
	is(Authorization, reason.Forbidden, `etcdserver: permission denied`),
	is(Permission, reason.FileUnreadable, `: permission denied`),
	is(Exists, reason.FileUnreadable, `no such file or directory|is a directory|executable file not found|file "/[^"]+" was empty|hostPath type check failed`),
	is(Content, reason.FileUnreadable, `could not load|unable to load client CA`),
	is(Flags, reason.InvalidFlagValue, `(?:for "|specified |^|[ :"])--[a-z][a-z0-9-]{3,}"?(?: flag|.* (?:must|is too|is not|cannot|should|invalid))`),
	is(Authorization, reason.Forbidden, `is forbidden: User "?(?P<user>[^" ]*)`),
	is(Authentication, reason.Unauthorized, `\bUnauthorized\b|asked for the client to provide credentials`),
	is(Content, reason.InvalidCertificate, `private key does not match|tls: failed to (?:find|parse)|x509: malformed`),

	conn("client connected to the peer port", TLS, reason.WrongEndpoint, `frame header looked like an HTTP/1\.1 header`),
	conn("certificate not yet valid", TLS, reason.CertificateExpired, `not yet valid.* is before 2`),
	conn("certificate expired", TLS, reason.CertificateExpired, `has expired or is not yet valid`),
	conn("certificate expired or not yet valid", TLS, reason.CertificateExpired, `remote error: tls: expired certificate`),
	conn("certificate of a foreign CA", TLS, reason.TLSHandshakeFailed, `certificate signed by unknown authority|unknown certificate authority`),
	conn("no client certificate", TLS, reason.TLSHandshakeFailed, `didn't provide a certificate|remote error: tls: certificate required`),
	conn("certificate lacks the address of its sender", TLS, reason.TLSHandshakeFailed, `does not match any of DNSNames`),
	conn("name missing from the server certificate", TLS, reason.TLSHandshakeFailed, `x509: certificate is valid for|is not valid for any names|cannot validate certificate for`),
	conn("client distrusts the server certificate", TLS, reason.TLSHandshakeFailed, `remote error: tls: (?:bad|unknown) certificate`),
	conn("plain text sent to a TLS port", TLS, reason.WrongEndpoint, `first record does not look like a TLS handshake|server gave HTTP response to HTTPS client|client sent an HTTP request to an HTTPS server`),
	conn("no common TLS version or cipher", TLS, reason.TLSHandshakeFailed, `tls: protocol version not supported|tls: no cipher suite supported|remote error: tls: handshake failure`),
	is(Flags, reason.WrongEndpoint, `missing port in address|too many colons in address`),
	is(Proxy, reason.ProxyFails, `proxyconnect tcp`),
	// A resolver that cannot be reached adds its own error to that of the lookup.
	conn("name does not resolve: no such host", Resolve, reason.HostUnreachable, `no such host|server misbehaving|lookup [\w.-]+(?: on \S+)?: |no suitable address found`),
	conn("connection refused", Listen, reason.ConnectionRefused, `connection refused|The connection to the server \S+ was refused`),
	conn("no route to host", Route, reason.HostUnreachable, `no route to host|network is unreachable`),
	conn("timeout", Route, reason.DependencyUnavailable, `dial tcp \S+ (?:i/o timeout|connect: (?:connection timed out|operation not permitted))`),
	conn("timeout", Answer, reason.DependencyUnavailable, `i/o timeout|context deadline exceeded|Client\.Timeout exceeded|TLS handshake timeout`),
	conn("connection reset", Answer, "", `connection reset by peer|broken pipe|use of closed network connection`),
	conn("connection closed", Answer, "", `EOF`),
	is(Answer, reason.DependencyUnavailable, `rpc not supported for learner|deadline exceeded|grpc connection not ready|error creating storage factory|timed out|etcdserver: no leader|`+
		`context canceled|unable to return a response in the time|Handler timeout|currently unable to handle`),
	// Go's HTTP client returns nothing but the status with which a proxy refuses a tunnel.
	is(Proxy, reason.ProxyFails, `(?:"https://[^"]+"|Unable to connect to the server): (?:Forbidden|Proxy Authentication Required|Bad Gateway|Service Unavailable|Gateway Time-?out|Not Found|Method Not Allowed)\b`),
}
