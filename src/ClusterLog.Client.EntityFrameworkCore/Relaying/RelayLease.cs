using ClusterLog.Client.EntityFrameworkCore.Model;
using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Messages;
using Microsoft.EntityFrameworkCore;

namespace ClusterLog.Client.EntityFrameworkCore.Relaying;

/// <summary>The producer id and epoch under which one round is sent.</summary>
/// <param name="ValidUntil">The timestamp after which no further batch of the round may be sent.</param>
internal readonly record struct Fence(long ProducerId, int Epoch, long ValidUntil);

/// <summary>
/// One relay's view of the lease row. Each renewal is a compare-and-swap that raises the epoch. Another relay takes
/// over once it has seen the same epoch for the lease duration on its own monotonic clock. That time only decides how
/// soon: safety comes from the brokers, which refuse batches with an old epoch.
/// </summary>
/// <remarks>
/// A restore of the database takes the epoch back, so that a stalled relay has the higher one. Therefore a round's
/// fence also expires, when another relay could take over.
/// </remarks>
internal sealed class RelayLease(ClusterAccess access, TimeSpan duration)
{
    private const int RowId = 1;

    /// <summary>With a very short lease, every round could expire during its own renewal.</summary>
    private static readonly TimeSpan FenceLifeMin = TimeSpan.FromSeconds(5);

    private readonly Guid _self = Guid.NewGuid();
    private OutboxLeaseRow _seen = new();
    private long _seenAt;
    private int _acquiredEpoch;
    private bool _needsProducerId;

    public bool IsHeld { get; private set; }

    /// <summary>
    /// Acquires the lease if it is free or expired, or renews it if that is due. Returns whether it is held.
    /// </summary>
    public async Task<bool> KeepAsync(DbContext context, CancellationToken cancellationToken)
    {
        if (IsHeld)
        {
            return access.Time.GetElapsedTime(_seenAt) < duration / 3
                || await SwapAsync(context, _seen.ProducerId, cancellationToken).ConfigureAwait(false);
        }

        var row = await ReadAsync(context, cancellationToken).ConfigureAwait(false);
        if ((row.Id, row.Owner, row.Epoch) != (_seen.Id, _seen.Owner, _seen.Epoch))
        {
            (_seen, _seenAt) = (row, access.Time.GetTimestamp());
        }

        var isFree = row.Owner is null || row.Owner == _self || access.Time.GetElapsedTime(_seenAt) >= duration;
        return isFree && await SwapAsync(context, row.ProducerId, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Renews the lease for a round. Success proves that no other relay has held it since the round's rows were read.
    /// </summary>
    /// <returns>An epoch that was never used, or null if the lease is lost.</returns>
    public async Task<Fence?> NextFenceAsync(DbContext context, CancellationToken cancellationToken)
    {
        var producerId = _seen.ProducerId;
        if (producerId is null || _needsProducerId || _seen.Epoch == int.MaxValue)
        {
            var identity = await access.RetryAsync(
                token => access.CallAnyOnceAsync<InitProducerRequest, InitProducerResponse>(new("outbox"), token),
                cancellationToken).ConfigureAwait(false);
            producerId = identity.ProducerId;
        }

        var life = duration > FenceLifeMin ? duration : FenceLifeMin;
        var validUntil = access.Time.GetTimestamp() + access.Time.ToTimestamps(life);
        var isHeld = await SwapAsync(context, producerId, cancellationToken).ConfigureAwait(false);
        _needsProducerId = false;
        return isHeld ? new Fence(producerId.Value, _seen.Epoch, validUntil) : null;
    }

    /// <summary>
    /// A partition knew this epoch or a later one. Either the lease is lost, and the next renewal fails, or the
    /// database was restored or copied, and its epochs are used up.
    /// </summary>
    public void OnFenced(Fence fence) =>
        _needsProducerId |= IsHeld && fence.ProducerId == _seen.ProducerId && fence.Epoch >= _acquiredEpoch;

    /// <summary>
    /// Frees the lease if the row names this relay, even if a cancelled renewal left its epoch unknown.
    /// </summary>
    public Task ReleaseAsync(DbContext context, CancellationToken cancellationToken) =>
        context.Set<OutboxLeaseRow>().Where(row => row.Owner == _self)
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.Owner, (Guid?)null), cancellationToken);

    /// <summary>After a database error, the row must be read again.</summary>
    public void Forget() => (IsHeld, _needsProducerId) = (false, false);

    private static async Task<OutboxLeaseRow> ReadAsync(DbContext context, CancellationToken cancellationToken)
    {
        var query = context.Set<OutboxLeaseRow>().AsNoTracking().Where(row => row.Id == RowId);
        if (await query.SingleOrDefaultAsync(cancellationToken).ConfigureAwait(false) is { } existing)
        {
            return existing;
        }

        // If another instance inserts it first, this fails, and the relay's next attempt finds the row.
        var created = context.Add(new OutboxLeaseRow { Id = RowId }).Entity;
        await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
        return created;
    }

    private async Task<bool> SwapAsync(DbContext context, long? producerId, CancellationToken cancellationToken)
    {
        var (seenOwner, seenEpoch) = (_seen.Owner, _seen.Epoch);

        // When the epoch overflows, it starts again under another producer id.
        var (epoch, nextProducerId) = seenEpoch < int.MaxValue
            ? (seenEpoch + 1, producerId)
            : (0, producerId == _seen.ProducerId ? null : producerId);
        var changed = await context.Set<OutboxLeaseRow>()
            .Where(row => row.Id == RowId && row.Owner == seenOwner && row.Epoch == seenEpoch)
            .ExecuteUpdateAsync(
                set => set
                    .SetProperty(row => row.Owner, _self)
                    .SetProperty(row => row.Epoch, epoch)
                    .SetProperty(row => row.ProducerId, nextProducerId),
                cancellationToken).ConfigureAwait(false);
        if (changed == 0)
        {
            Forget();
            return false;
        }

        _seen = new OutboxLeaseRow { Id = RowId, Owner = _self, Epoch = epoch, ProducerId = nextProducerId };
        _seenAt = access.Time.GetTimestamp();
        _acquiredEpoch = IsHeld ? Math.Min(_acquiredEpoch, epoch) : epoch;
        IsHeld = true;
        return true;
    }
}
