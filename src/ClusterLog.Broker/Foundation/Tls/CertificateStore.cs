using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol.Transports;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Foundation.Tls;

/// <summary>The broker's certificate and trusted CAs. Changed files replace them only if clients and peers could still connect.</summary>
internal sealed class CertificateStore : IAsyncDisposable
{
    private readonly Lock _reloading = new();
    private readonly BrokerOptions _options;
    private readonly TlsFiles _files;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ITimer _timer;
    private volatile TlsSnapshot _current;
    private volatile string? _reloadError;

    /// <exception cref="IOException">The files cannot be used.</exception>
    public CertificateStore(BrokerOptions options, TimeProvider time, ILogger logger)
    {
        (_options, _time, _logger) = (options, time, logger);
        _files = new TlsFiles(Settings.CaFile, Settings.CertificateFile, Settings.KeyFile, Settings.PasswordFile);
        _current = Load(previous: null);

        // Polling also sees swapped symbolic links and network file systems, which file notifications miss.
        _timer = time.CreateTimer(_ => Reload(), null, Settings.ReloadInterval, Settings.ReloadInterval);
    }

    public TlsSettings Settings => _options.Tls;

    public TlsSnapshot Current => _current;

    /// <summary>Why the files on disk are not in use, or null.</summary>
    public string? ReloadError => _reloadError;

    /// <summary>The earliest expiry in the broker's chain and among the trusted CAs, in Unix seconds.</summary>
    public IEnumerable<(string Certificate, long Seconds)> GetExpiries()
    {
        var (_, authorities, identity) = _current;
        yield return ("broker", identity!.IntermediateCertificates.Append(identity.TargetCertificate).Min(ExpiryOf));
        if (authorities is not null)
        {
            yield return ("ca", authorities.Min(ExpiryOf));
        }
    }

    /// <summary>A <see cref="StreamLayer"/> that follows the other side's choice of TLS or plaintext. The listener enforces its mode.</summary>
    public async Task<Stream> AcceptAsync(RawStream raw, string? host, CancellationToken cancellationToken) =>
        await raw.DetectTlsAsync(cancellationToken) ? await TlsStream.AcceptAsync(raw, _current, cancellationToken) : raw;

    /// <summary>Null if a verified certificate is a broker's. Key usages cannot tell: many CAs give clients and servers the same.</summary>
    public string? CheckIsBroker(X509Certificate2 certificate)
    {
        var patterns = Settings.PeerNames.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return CertificateChecks.AlternativeNames(certificate).Any(name => patterns.Any(pattern => pattern is ['*', '.', ..]
                ? name.EndsWith(pattern[1..], StringComparison.OrdinalIgnoreCase)
                : name.Equals(pattern, StringComparison.OrdinalIgnoreCase)))
            ? null
            : $"{CertificateChecks.Name(certificate)} is not a broker's: none of its subject alternative names is in Tls.PeerNames";
    }

    public void Reload()
    {
        lock (_reloading)
        {
            try
            {
                _current = Load(_current);
                _reloadError = null;
            }
            catch (Exception error) when (error is IOException or CryptographicException)
            {
                if (error.Message != _reloadError)
                {
                    _reloadError = error.Message;
                    _logger.CertificatesKept(error.Message);
                }
            }
        }
    }

    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    private static long ExpiryOf(X509Certificate2 certificate) => new DateTimeOffset(certificate.NotAfter.ToUniversalTime()).ToUnixTimeSeconds();

    private TlsSnapshot Load(TlsSnapshot? previous)
    {
        var loaded = _files.Load(previous);
        if (ReferenceEquals(loaded, previous))
        {
            return loaded;
        }

        var own = loaded.Identity!.TargetCertificate;
        var (name, validity, now) = (CertificateChecks.Name(own), CertificateChecks.Validity(own), _time.GetUtcNow());
        var problem = now < own.NotBefore.ToUniversalTime() || now > own.NotAfter.ToUniversalTime()
            ? $"{name} is expired or not yet valid ({validity})"
            : CheckForPeers(loaded, own) ?? CheckForClients(own);
        if (problem is not null)
        {
            throw new IOException($"Cannot use Tls.CertificateFile '{Settings.CertificateFile}': {problem}.");
        }

        _logger.CertificatesLoaded(name, validity, loaded.Authorities?.Count ?? 0);
        return loaded;
    }

    private string? CheckForPeers(TlsSnapshot tls, X509Certificate2 own)
    {
        if (Settings.PeerMode == TlsMode.Off)
        {
            return null;
        }

        using var chain = new X509Chain { ChainPolicy = tls.CreatePolicy(TlsSnapshot.ServerUsage, TlsSnapshot.ClientUsage) };
        chain.ChainPolicy.ExtraStore.AddRange(tls.Identity!.IntermediateCertificates.ToArray());
        var host = _options.Cluster.FirstOrDefault(member => member.BrokerId == _options.BrokerId)?.Host
            ?? (_options.PeerAdvertised ?? _options.PeerListen).Host;
        return chain.Build(own) ? CheckIsBroker(own) ?? CertificateChecks.CheckHost(own, host) : CertificateChecks.DescribeFailure(own, chain);
    }

    private string? CheckForClients(X509Certificate2 own) =>
        Settings.ClientMode == TlsMode.Off ? null
        : CertificateChecks.CheckHost(own, (_options.ClientAdvertised ?? _options.ClientListen).Host)
            ?? (_options.Kafka.Listen is { } kafka ? CertificateChecks.CheckHost(own, (_options.Kafka.Advertised ?? kafka).Host) : null)
            ?? _options.External.Enabled
                .Select(listener => CertificateChecks.CheckHost(own, AddressMap.Parse(listener.Advertised)!.Find(_options.BrokerId)!.Host))
                .FirstOrDefault(static problem => problem is not null);
}
