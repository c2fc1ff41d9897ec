using System.Runtime.CompilerServices;
using ClusterLog.Chaos.Swarm.Drawing;
using ClusterLog.Chaos.Swarm.Ledgers;
using ClusterLog.Checking.Histories;

namespace ClusterLog.Chaos.Swarm.Clients;

/// <summary>Draws one sender's records, and sends them through its client until the lane drains.</summary>
/// <remarks>It must get one more record confirmed after the faults, unless a rule lets the brokers refuse it.</remarks>
internal sealed class Sender(LaneContext lane, SenderKind kind, int seed)
{
    private const int BatchRecordsMax = 5;
    private const int Keys = 16;
    private const int LargeBytesMax = 12_000;
    private const string PinnedKey = "pinned";

    private const Traits DeliveryTraits =
        Traits.Delays | Traits.LongDelays | Traits.Priorities | Traits.Ttls | Traits.Ids | Traits.RoutingKeys;

    private readonly Random _random = new(seed);
    private Entry[] _batch = [];
    private Entry? _repeatable;
    private bool _isAfterFaults;
    private Traits _withheld;

    // Records name only the partitions that the client is known to have heard of.
    private int _partitions = lane.Partitions;

    public LaneContext Lane => lane;

    public Ledger Ledger => lane.Ledger;

    public SenderKind Kind => kind;

    public string Topic => lane.Topic;

    public string TransactionalId => $"{lane.Topic}-{kind.Name}";

    public bool Has(Traits trait) => (lane.Traits & (kind.Traits | Traits.Large) & ~_withheld).HasFlag(trait);

    public Site.Broker PickBroker() => lane.Site.Brokers[_random.Next(lane.Site.Brokers.Count)];

    public T Pick<T>(params T[] values) => values[_random.Next(values.Length)];

    public bool DrawsAbort() => _random.Next(5) == 0;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!IsDone() && !cancellationToken.IsCancellationRequested)
        {
            try
            {
                await kind.SendAsync(this, cancellationToken);
            }
            catch (Exception error)
            {
                // Under faults the libraries throw many types. A record without an answer may be stored or not.
                var why = $"{error.GetType().Name}: {error.Message}";
                Ledger.Note($"{kind.Name} sends again after {why}");
                foreach (var entry in _batch.Where(static entry => entry.AnsweredAt is null))
                {
                    Ledger.Answer(entry, Outcome.Unknown, why);
                }

                await lane.WaitAsync(500, CancellationToken.None);
            }
        }

        if (!IsDone())
        {
            var text = $"{kind.Name} gets no record confirmed after the faults";
            Ledger.Report(new Violation(Violation.Stalled, text, _batch.FirstOrDefault()));
        }
    }

    /// <summary>The client answers each record of a batch in the ledger before it asks for the next batch.</summary>
    public async IAsyncEnumerable<Entry[]> BatchesAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (!IsDone())
        {
            _isAfterFaults = lane.Draining.IsCompleted;
            _repeatable = Array.Find(_batch, IsRepeatable) ?? _repeatable;
            _partitions = Math.Max(_partitions, _batch.Max(static entry => entry.Position?.Partition + 1) ?? 0);
            var count = _random.Next(1, BatchRecordsMax + 1);

            // Otherwise a compacted topic would refuse nearly every batch, and have nothing to compact.
            var isPlain = Ledger.Read(static ledger => ledger.Rules.MayCompact) && _random.Next(4) > 0;
            _withheld = isPlain ? DeliveryTraits : Traits.None;
            _batch = [.. Enumerable.Range(0, count).Select(_ => Ledger.Add(Draw))];
            yield return _batch;
            await lane.WaitAsync(_random.Next(50, 200), cancellationToken);
        }
    }

    private bool IsDone()
    {
        var hasResumed = _isAfterFaults && _batch.Any(static entry => entry.IsConfirmed);
        return lane.Draining.IsCompleted && (hasResumed || Ledger.Read(ledger => Refusals.MayRefuse(ledger, this)));
    }

    private static bool IsRepeatable(Entry entry) =>
        entry.IsConfirmed && entry.MessageId is not null && entry.Original is null;

    private Entry Draw(int id)
    {
        var bytes = Sometimes(Traits.Large, oneIn: 5) ? _random.Next(LargeBytesMax) : _random.Next(40);
        var filling = _random.GetString("abcdefghijklmnopqrstuvwxyz", bytes);
        var entry = new Entry(id, kind.Name, $"{id} {filling}.", Ledger.Now)
        {
            IsSequenced = kind.IsSequenced,
            IsForwarded = kind.IsForwarded,
            IsDroppedIfRefused = kind.IsDroppedIfRefused,
            Key = Has(Traits.Keys) ? $"{kind.Name}-{_random.Next(Keys)}" : null,
            Delay = DrawDelay(),
            Ttl = Sometimes(Traits.Ttls, oneIn: 5) ? TimeSpan.FromMilliseconds(_random.Next(1, 5_000)) : null,
            Priority = Sometimes(Traits.Priorities, oneIn: 2) ? (byte)_random.Next(10) : (byte)0,
            MessageId = Has(Traits.Ids) ? $"id-{id}" : null,
            Color = Has(Traits.Headers) ? Pick("red", "red", "blue") : null,
            RoutingKey = Has(Traits.RoutingKeys) ? Pick("red.a", "red.b", "blue.a") : null,
        };
        if (_repeatable is { } original && Sometimes(Traits.Ids, oneIn: 8))
        {
            return entry with
            {
                Original = original,
                MessageId = original.MessageId,
                Key = original.Key,
                Partition = original.Partition,
            };
        }

        if (Sometimes(Traits.Partitions, oneIn: 10))
        {
            // Only some partitions get a key again, so that its last record in the others must stay.
            return entry with { Partition = _random.Next(_partitions), Key = $"{PinnedKey}-{_random.Next(Keys)}" };
        }

        return entry;
    }

    private TimeSpan? DrawDelay()
    {
        if (Sometimes(Traits.LongDelays, oneIn: 40))
        {
            return Entry.LongDelay;
        }

        // SQS has whole seconds.
        return Sometimes(Traits.Delays, oneIn: 5) ? TimeSpan.FromSeconds(_random.Next(1, 6)) : null;
    }

    private bool Sometimes(Traits trait, int oneIn) => Has(trait) && _random.Next(oneIn) == 0;
}
