using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Queues;

/// <summary>
/// Makes one story of what a partition's log has about a record: it tells of leases and of what workers said, but a lease that ran out is
/// seen only by what came after it, and so is who was too late.
/// </summary>
internal sealed class RecordStory
{
    private readonly List<WorkEvent> _events = [];
    private readonly Dictionary<ulong, string> _workers = [];

    // The last lease, while it is not settled; the last one that was; and the entry before which all others are over.
    private TracedEvent? _lease;
    private ulong _settled;
    private ulong _latest;

    // Whether the last settlement left the record in the queue, where the same token can still ack or reject it.
    private bool _isRequeued;

    private RecordStory()
    {
    }

    /// <summary>What has happened, in this order.</summary>
    /// <param name="traced">All that the log has, in any order.</param>
    public static IReadOnlyList<WorkEvent> Tell(IEnumerable<TracedEvent> traced)
    {
        var story = new RecordStory();

        // The log notes leases late. What an entry settles was leased by an earlier one.
        foreach (var next in traced.OrderBy(static one => one.Entry).ThenBy(static one => one.Kind == WorkEventKind.Leased))
        {
            story.Take(next);
        }

        return story._events;
    }

    private void Take(TracedEvent next)
    {
        switch (next.Kind)
        {
            case WorkEventKind.Leased:
                Lease(next);
                break;
            case WorkEventKind.Acked or WorkEventKind.Released or WorkEventKind.Failed or WorkEventKind.Rejected or WorkEventKind.Extended:
                Settle(next);
                break;
            case WorkEventKind.DeadLettered:
                _isRequeued = false;
                Expire();
                Add(next);
                break;
            default:
                if (next.Kind is WorkEventKind.Sought or WorkEventKind.Skipped)
                {
                    // That has made all leases void.
                    (_lease, _latest) = (null, next.Entry);
                }

                Add(next);
                break;
        }
    }

    private void Lease(TracedEvent next)
    {
        Expire();
        (_lease, _latest, _isRequeued) = (next, next.Token, false);
        _workers[next.Token] = next.Text;
        Add(next);
    }

    private void Settle(TracedEvent next)
    {
        if (next.Token == 0 && _lease is { UntilMs: 0 } pending)
        {
            // A pending record has no deadline, and is settled without a token.
            next = next with { Token = pending.Token };
        }

        if (next.Token == _settled && !(_isRequeued && next.Kind is WorkEventKind.Acked or WorkEventKind.Rejected))
        {
            // Said again, since the answer was lost.
            return;
        }

        if (next.Token > _latest)
        {
            // Of that lease there is no note, but there must have been one.
            Expire();
            (_lease, _latest) = (next, next.Token);
        }

        var isTooLate = next.Token != _latest || (_lease is null && !_isRequeued);
        Add(next, isTooLate);
        if (!isTooLate)
        {
            _settled = next.Kind == WorkEventKind.Extended ? _settled : next.Token;
            _isRequeued = next.Kind is WorkEventKind.Released or WorkEventKind.Failed;
            _lease = next.Kind == WorkEventKind.Extended ? next : null;
        }
    }

    private void Expire()
    {
        if (_lease is { UntilMs: > 0 } lease)
        {
            _events.Add(new WorkEvent(WorkEventKind.Expired, ToTime(lease.UntilMs)) { Worker = _workers.GetValueOrDefault(lease.Token) });
            _lease = null;
        }
    }

    private void Add(TracedEvent next, bool isTooLate = false) => _events.Add(new WorkEvent(next.Kind, ToTime(next.AtMs))
    {
        Worker = _workers.GetValueOrDefault(next.Token),
        Deliveries = next.Deliveries,
        Until = next.UntilMs > 0 ? ToTime(next.UntilMs) : null,
        Reason = next.Kind == WorkEventKind.Leased ? string.Empty : next.Text,
        IsTooLate = isTooLate,
    });

    private static DateTimeOffset ToTime(long unixMilliseconds) => DateTimeOffset.FromUnixTimeMilliseconds(unixMilliseconds);
}
