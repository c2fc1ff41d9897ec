using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.State.Queues.Pending;

/// <summary>Applies one <see cref="ClaimChange"/> to a set. Deterministic.</summary>
/// <param name="now">The command's time.</param>
internal sealed class Claiming(PendingSet pending, GoneOffsets gone, ClaimChange change, long now)
{
    /// <summary>How many records a scan examines for each that it may return. Part of the log's meaning.</summary>
    private const int ExaminedPerRecord = 10;

    private readonly PendingClaim _claim = change.Claim;

    /// <summary>The claimed and the gone records, in the order in which they were examined.</summary>
    public PendingRangeList Found { get; } = new();

    /// <summary>Created on first use: a claim that gets nothing creates no consumer.</summary>
    private PendingHolder Holder => field ??= pending.Touch(_claim.Consumer, now, change.Budget.ConsumersMax);

    private long DeliveredAt => _claim.DeliveredAtMs >= 0
        ? Math.Min(_claim.DeliveredAtMs, now)
        : _claim.IdleMs <= now ? now - _claim.IdleMs : now;

    /// <returns>The offset at which a scan continues; -1 at its end.</returns>
    public long Run(long highWatermark)
    {
        if (_claim.Kind != ClaimKind.Offsets)
        {
            return Scan();
        }

        foreach (var offset in _claim.Offsets)
        {
            if (pending.Find(offset) is { } run)
            {
                Examine(offset, run);
            }
            else if (_claim.Forces && offset < highWatermark && !gone.Contains(offset))
            {
                Take(offset, deliveries: 1);
            }
        }

        return -1;
    }

    private long Scan()
    {
        var (offset, run) = (_claim.From, FirstFrom(_claim.From));
        for (var left = (long)ExaminedPerRecord * _claim.RecordsMax; run is not null; left--)
        {
            offset = Math.Max(offset, run.First);
            if (left == 0 || Found.RecordCount == _claim.RecordsMax)
            {
                return offset;
            }

            Examine(offset++, run);
            run = offset < run.End ? run : FirstFrom(offset);
        }

        return -1;
    }

    private PendingRun? FirstFrom(long offset) =>
        (_claim.Kind == ClaimKind.Own ? PendingRun.Within(Holder.Runs, offset, long.MaxValue) : pending.Within(offset))
        .FirstOrDefault();

    private void Examine(long offset, PendingRun run)
    {
        if (gone.Contains(offset))
        {
            Found.Add(offset, run, isGone: true);
            if (_claim.Kind != ClaimKind.Own)
            {
                pending.Remove(offset, offset + 1);
            }
        }
        else if (Math.Max(0, now - run.At) >= _claim.IdleMinMs)
        {
            Take(offset, run.Deliveries);
        }
    }

    private void Take(long offset, int deliveries)
    {
        deliveries = _claim.Deliveries >= 0 ? _claim.Deliveries
            : _claim.OffsetsOnly || deliveries == int.MaxValue ? deliveries
            : deliveries + 1;
        var run = new PendingRun(offset, offset + 1, Holder, DeliveredAt, deliveries);
        pending.Put(run);
        Found.Add(offset, run, isGone: false);
    }
}
