using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Controllers.Tiering;

/// <summary>
/// Decides whether this cluster may delete objects, or may be a copy of the cluster that needs them. It owns the store
/// if at least half of its brokers that have a <see cref="HolderRecord"/> match it. Only an owner's brokers write their
/// records, so a moved or replaced broker becomes a holder again, and the brokers of a copy never do.
/// </summary>
internal sealed class StoreOwnership(
    RemoteStore store, StoreGuard guard, HolderRecord record, UploadQuorum quorum, Func<MetadataSnapshot> metadata)
{
    private const long RenewMilliseconds = 60_000;

    // After a start, the other brokers may not be connected yet.
    private const long QuietMilliseconds = 30_000;

    // A store outage, or being a copy, must not keep a broker out of service.
    private const long ReadyWaitMilliseconds = 10_000;

    private readonly Lock _gate = new();
    private long? _readyAt;
    private volatile bool _isOwner;
    private long _renewAt;
    private long? _reportAt;

    // Names this process, so that no other cluster can take a claim that was meant for this one.
    private string Claim => $"{store.Folder}claim-{record.BrokerId}-{guard.StartedAt:x}";

    /// <summary>
    /// Whether readiness waits for this broker's first renewal. An operator who replaced or moved the next broker
    /// before that would leave too few matching records. Once false, it stays false. Thread safe.
    /// </summary>
    public bool DelaysReadiness()
    {
        lock (_gate)
        {
            var now = store.Time.GetMilliseconds();
            _readyAt ??= HasTieredTopics() ? now + ReadyWaitMilliseconds : now;
            if (_isOwner)
            {
                _readyAt = now;
            }

            return now < _readyAt;
        }
    }

    /// <summary>Accepts an operator's claim and renews this broker's record. One call at a time.</summary>
    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        var now = store.Time.GetMilliseconds();
        if (!guard.IsValid || (_isOwner && (now < _renewAt || !HasTieredTopics())))
        {
            return;
        }

        try
        {
            await AcceptClaimAsync(cancellationToken);
            if (await FindDoubtAsync(cancellationToken) is { } doubt)
            {
                _reportAt ??= now + QuietMilliseconds;
                if (now >= _reportAt && HasTieredTopics())
                {
                    store.Report(TieringOperation.Own, store.Objects, doubt);
                }

                return;
            }

            await guard.RequireAsync(cancellationToken);
            await record.RenewAsync(cancellationToken);
            _isOwner = true;
            _renewAt = now + RenewMilliseconds;
            _reportAt = null;
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            store.Report(TieringOperation.Verify, store.Objects, error.Message);
        }
    }

    /// <summary>For the guard of a recovered cluster. Until that passes, the rounds accept no claim.</summary>
    public async Task<string?> FindDoubtAfterClaimAsync(CancellationToken cancellationToken)
    {
        await AcceptClaimAsync(cancellationToken);
        return await FindDoubtAsync(cancellationToken);
    }

    /// <summary>Why nothing may be deleted, and what to do about it; null for the owner. Thread safe.</summary>
    public async Task<string?> FindDoubtAsync(CancellationToken cancellationToken)
    {
        if (await FindReasonAsync(cancellationToken) is not { } reason)
        {
            return null;
        }

        _isOwner = false;
        return $"nothing is deleted, because {reason}. If this cluster owns the store, stop its copies and create the "
            + $"empty object {Claim}";
    }

    private async Task<string?> FindReasonAsync(CancellationToken cancellationToken)
    {
        if (await store.ReadTextAsync(guard.Shared, cancellationToken) is not null)
        {
            return "two copies of this cluster have used the store at the same time";
        }

        if (_isOwner && await record.MatchesAsync(cancellationToken))
        {
            return null;
        }

        // The store is new, or only releases before 0.4.0 have used it.
        var keys = await ListRecordsAsync(cancellationToken);
        if (keys.Count == 0)
        {
            return null;
        }

        var holders = metadata().Brokers.Keys.Where(broker => keys.Contains(record.KeyOf(broker))).ToList();
        List<int> unconfirmed = [.. holders];
        foreach (var broker in holders)
        {
            if (await quorum.IsHolderAsync(broker, cancellationToken))
            {
                unconfirmed.Remove(broker);
            }

            if (2 * unconfirmed.Count <= holders.Count)
            {
                return null;
            }
        }

        return $"this cluster may be a copy: brokers [{string.Join(", ", unconfirmed)}] are moved, restored or down";
    }

    // The claim is deleted last, so that the next round finishes after a failure.
    private async Task AcceptClaimAsync(CancellationToken cancellationToken)
    {
        if (await store.ReadTextAsync(Claim, cancellationToken) is null)
        {
            return;
        }

        // Any cluster could take a store without records, so this broker's record comes first.
        await record.RenewAsync(cancellationToken);
        var others = await ListRecordsAsync(cancellationToken);
        others.Remove(record.KeyOf(record.BrokerId));
        foreach (var key in others.Append(guard.Shared).Append(Claim))
        {
            await store.Objects.DeleteAsync(key, cancellationToken);
        }

        store.Logger.StoreClaimed(store.Folder);
    }

    private ValueTask<List<string>> ListRecordsAsync(CancellationToken cancellationToken) => store.Objects
        .ListAsync(record.Folder, cancellationToken)
        .Select(static item => item.Key)
        .ToListAsync(cancellationToken);

    private bool HasTieredTopics() => metadata().Topics.Values.Any(static topic => topic.Config.RemoteStorage);
}
