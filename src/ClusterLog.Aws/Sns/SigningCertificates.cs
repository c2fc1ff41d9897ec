using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Aws.Sns;

/// <summary>
/// This broker's signing key, and the certificates of all brokers. A private key exists only in its broker's memory,
/// so no disk, backup or API has one. Its certificate is committed to the catalog before the first use. Thread safe.
/// </summary>
internal sealed class SigningCertificates(ILocalBroker broker, ILogger<SigningCertificates> logger) : IDisposable
{
    public const string Kind = "sns.certificate";

    /// <summary>Beyond this many, the oldest certificates are deleted before they expire.</summary>
    public const int KeptMax = 512;

    private const string PathPrefix = "/SimpleNotificationService-";
    private const string PathSuffix = ".pem";

    private static readonly TimeSpan KeyLifetime = TimeSpan.FromDays(7);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    private readonly SemaphoreSlim _renewal = new(1);
    private volatile Current? _current;

    /// <summary>
    /// Without <see cref="AwsOptions.SigningCertUrl"/> the URL has AWS's host, because the .NET SDK cannot even parse
    /// an envelope with another.
    /// </summary>
    public static string UrlOf(AwsOptions names, SigningKey key) =>
        (names.SigningCertUrl ?? $"https://sns.{names.Region}.amazonaws.com") + PathPrefix + key.Id + PathSuffix;

    /// <summary>The certificate id in a request's path; null for any other path.</summary>
    public static string? IdIn(string path) =>
        path.StartsWith(PathPrefix, StringComparison.Ordinal) && path.EndsWith(PathSuffix, StringComparison.Ordinal)
            ? path[PathPrefix.Length..^PathSuffix.Length]
            : null;

    /// <summary>The changes that add a certificate, and delete those that are expired or too many.</summary>
    public static CatalogChange[] ChangesFor(CatalogSnapshot catalog, SigningKey key, DateTimeOffset now)
    {
        var others = catalog.List(Kind).Where(entry => IsTrusted(entry) && entry.Key.Name != key.Id);
        var outdated = others.OrderByDescending(static entry => entry.Version)
            .Where((entry, newer) => newer >= KeptMax - 1 || HasExpired(entry, now));
        return
        [
            .. outdated.Select(static entry => CatalogChange.Delete(entry.Key)),
            CatalogChange.Put(new(KeyOf(key.Id), key.Certificate)),
        ];
    }

    public async ValueTask<SigningKey> GetKeyAsync(CancellationToken cancellationToken)
    {
        if (FindUsable() is { } key)
        {
            return key;
        }

        await _renewal.WaitAsync(cancellationToken);
        try
        {
            return FindUsable() ?? await RenewAsync(cancellationToken);
        }
        finally
        {
            _renewal.Release();
        }
    }

    /// <summary>The certificate in PEM; null if no broker has published it.</summary>
    public async Task<string?> FindAsync(string id, CancellationToken cancellationToken)
    {
        // Another broker may have committed it a moment ago.
        if (Find(id) is null && !await broker.TrySyncAsync().WaitAsync(cancellationToken))
        {
            throw new ClusterLogException(ErrorCode.MetadataNotAvailable, "This broker cannot reach the controller.");
        }

        return Find(id) is { } certificate ? PemEncoding.WriteString("CERTIFICATE", certificate.Span) + "\n" : null;
    }

    public void Dispose() => _renewal.Dispose();

    private static CatalogKey KeyOf(string id) => new(Kind, AclResourceType.Cluster, SecurityNames.Any, id);

    // Every entry that a client writes has its user as the writer, so not even an administrator can add one.
    private static bool IsTrusted(CatalogEntry? entry) => entry is { Writer: "" };

    private static bool HasExpired(CatalogEntry entry, DateTimeOffset now)
    {
        using var certificate = X509CertificateLoader.LoadCertificate(entry.Value.Span);
        return certificate.NotAfter < now;
    }

    private ReadOnlyMemory<byte>? Find(string id)
    {
        if (_current?.Key is { } own && own.Id == id)
        {
            return own.Certificate;
        }

        var entry = broker.Catalog.Find(KeyOf(id));
        return IsTrusted(entry) ? entry!.Value : default(ReadOnlyMemory<byte>?);
    }

    private SigningKey? FindUsable()
    {
        var now = broker.Clock.GetUtcNow();
        return _current is var (key, retryAt) && IsFresh(key, now)
            && (now < retryAt || IsTrusted(broker.Catalog.Find(KeyOf(key.Id))))
                ? key
                : null;
    }

    private static bool IsFresh(SigningKey key, DateTimeOffset now) => (now - key.CreatedAt).Duration() < KeyLifetime;

    private async Task<SigningKey> RenewAsync(CancellationToken cancellationToken)
    {
        var now = broker.Clock.GetUtcNow();
        var key = _current?.Key is { } known && IsFresh(known, now) ? known : new(now);
        _current = new(key, DateTimeOffset.MinValue);
        try
        {
            await broker.ChangeCatalogAsync(ChangesFor(broker.Catalog, key, now), cancellationToken);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.CatalogFull)
        {
            // A full catalog must not stop publishers. This broker still serves the certificate.
            logger.CertificateNotPublished(key.Id, error.Message);
            _current = new(key, now + RetryInterval);
        }

        return key;
    }

    /// <param name="Key">The key that signs.</param>
    /// <param name="RetryAt">Until then, the key is used although the catalog lacks its certificate.</param>
    private sealed record Current(SigningKey Key, DateTimeOffset RetryAt);
}
