using System.Collections.Concurrent;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Storage.Encryption;

namespace ClusterLog.Broker.Controllers.Tiering;

/// <summary>
/// Decides when a partition gets a new data key, and which object is rewritten under it next. All progress is in the
/// manifest, so any leader resumes it. Thread safe.
/// </summary>
internal sealed class KeyRotation(
    MasterKeySurvey survey, TieredStorageOptions options, Func<MetadataSnapshot> metadata, TimeProvider time)
{
    // The uploader pauses for a second between rounds, and may use that time's budget afterwards.
    private const double CreditMilliseconds = 1_000;
    private const double RetryMillisecondsMin = 5_000;

    // An unreadable object takes at most this part of the budget.
    private const int RetryCostFactor = 10;

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<(GroupId, UploadId), double> _retryAt = new();
    private double _nextRewriteAt = double.MinValue;

    /// <summary>Makes a data key. The simulator's is seeded.</summary>
    public Func<EncryptionKey> Generate { get; init; } = EncryptionKey.Generate;

    /// <summary>
    /// The key of the next upload. Below feature level 23, a partition's first key is committed with an object.
    /// </summary>
    public byte[] UploadKeyOf(RemoteManifest manifest) =>
        manifest.Key.Length == 0 && survey.Encrypts ? NewKey() : manifest.Key;

    /// <summary>The command that brings a data key in line with the master keys; null if it is.</summary>
    public async Task<DataKeyCommand?> FindChangeAsync(
        RemoteManifest manifest, Func<UploadId> nextId, CancellationToken cancellationToken)
    {
        if (metadata().FeatureLevel < FeatureLevel.Tenants || (manifest.Key.Length == 0 && !survey.Encrypts))
        {
            return null;
        }

        // A replacement waits for all brokers, because one that still has the old master key would expose it again.
        var inUse = await survey.GetAsync(cancellationToken);
        if (manifest.Key.Length == 0 || (inUse.AllEncrypt && inUse.Exposes(manifest.History)))
        {
            return new(nextId(), NewKey(), inUse.Ids);
        }

        return manifest.History is { } history && inUse.Ids.Except(history.MasterKeys).Any()
            ? new(default, [], inUse.Ids)
            : null;
    }

    /// <summary>
    /// The next object to rewrite, if the rate allows one now. The newest goes first: the oldest may expire meanwhile.
    /// </summary>
    public RemoteSegment? TakeRewrite(GroupId group, RemoteManifest manifest)
    {
        if (options.RewriteBytesPerSecond == 0
            || manifest.History is not { IsProtected: true, Retired.IsEmpty: false })
        {
            return null;
        }

        lock (_gate)
        {
            var now = time.GetMilliseconds();
            var segment = now < _nextRewriteAt ? null : manifest.Segments.LastOrDefault(one =>
                manifest.IsOutdated(one) && (!_retryAt.TryGetValue((group, one.Id), out var at) || at <= now));
            if (segment is not null)
            {
                _nextRewriteAt = Math.Max(_nextRewriteAt, now - CreditMilliseconds) + CostOf(segment);
            }

            return segment;
        }
    }

    /// <summary>Lets the other objects go first for a while.</summary>
    public void OnRewriteFailed(GroupId group, RemoteSegment segment)
    {
        var now = time.GetMilliseconds();
        foreach (var expired in _retryAt.Where(one => one.Value <= now))
        {
            _retryAt.TryRemove(expired);
        }

        _retryAt[(group, segment.Id)] = now + RetryMillisecondsMin + (RetryCostFactor * CostOf(segment));
    }

    private double CostOf(RemoteSegment segment) => 1000.0 * segment.Info.SizeBytes / options.RewriteBytesPerSecond;

    private byte[] NewKey() => Generate().Secret.ToArray();
}
