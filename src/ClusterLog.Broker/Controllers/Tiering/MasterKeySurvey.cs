using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Storage;

namespace ClusterLog.Broker.Controllers.Tiering;

/// <summary>
/// Finds out which master keys the cluster's brokers use. Only their ids are sent. Thread safe.
/// <code>
/// request   [59]
/// response  [59, masterKeyId or -1]
/// </code>
/// </summary>
/// <param name="ownKey">The id of this broker's master key, or <see cref="DataKeyHistory.NoMasterKey"/>.</param>
internal sealed class MasterKeySurvey(
    int brokerId, Func<long> ownKey, IPeerRequests peers, Func<MetadataSnapshot> metadata, TimeProvider time)
{
    public static readonly PeerCall<NoFields, MasterKeyResponse> Call = new(59, ResponseLayout.AfterKind);

    private const long CacheMilliseconds = 1_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private volatile Cached? _cached;

    public bool Encrypts => ownKey() != DataKeyHistory.NoMasterKey;

    public static MasterKeySurvey Of(
        int brokerId, StorageSet storage, IPeerRequests peers, IMetadataGroup metadata, TimeProvider time)
    {
        var ownKey = storage.Engines[0].Disk.Protection.MasterKeyId ?? DataKeyHistory.NoMasterKey;
        return new(brokerId, () => ownKey, peers, () => metadata.Snapshot, time);
    }

    public MasterKeyResponse Answer() => new(ownKey());

    /// <summary>A result that is at most about a second old.</summary>
    public async Task<MasterKeys> GetAsync(CancellationToken cancellationToken)
    {
        if (_cached is not { } cached || time.GetMilliseconds() >= cached.Until)
        {
            var keys = await AskAllAsync(cancellationToken);
            _cached = cached = new(keys, time.GetMilliseconds() + CacheMilliseconds);
        }

        return cached.Keys;
    }

    public async Task<MasterKeys> AskAllAsync(CancellationToken cancellationToken)
    {
        List<long?> answers = [ownKey()];
        foreach (var broker in metadata().Brokers.Values.Where(broker => broker.BrokerId != brokerId))
        {
            var canAnswer = broker.Levels.Contains(FeatureLevel.Tenants);
            answers.Add(canAnswer ? await AskAsync(broker.BrokerId, cancellationToken) : null);
        }

        return new([.. answers.OfType<long>().Distinct().Order()], IsComplete: !answers.Contains(null));
    }

    private async Task<long?> AskAsync(int broker, CancellationToken cancellationToken) =>
        (await Call.TryAskAsync(peers, new(broker), new(), Timeout, cancellationToken))?.KeyId;

    private sealed record Cached(MasterKeys Keys, long Until);
}

/// <summary>The master keys in use.</summary>
/// <param name="Ids">Ascending. Includes <see cref="DataKeyHistory.NoMasterKey"/> if a broker has none.</param>
/// <param name="IsComplete">Whether every broker has answered.</param>
internal sealed record MasterKeys(ImmutableArray<long> Ids, bool IsComplete)
{
    public bool AllEncrypt => IsComplete && !Ids.Contains(DataKeyHistory.NoMasterKey);

    /// <summary>
    /// Whether a data key may have been stored in plaintext, or under a master key that is no longer in use. One
    /// without a history may have been.
    /// </summary>
    public bool Exposes(DataKeyHistory? history) =>
        history is not { IsProtected: true } || history.MasterKeys.Except(Ids).Any();
}

[WireRecord]
internal sealed partial record MasterKeyResponse(long KeyId) : IPeerMessage<MasterKeyResponse>;
