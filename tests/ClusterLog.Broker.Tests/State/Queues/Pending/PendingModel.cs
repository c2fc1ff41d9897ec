using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.State.Queues.Pending;

/// <summary>A consumer group as Redis keeps it, with one entry per record. Results are text.</summary>
internal sealed class PendingModel
{
    public SortedDictionary<long, (string Consumer, long At, int Deliveries)> Entries { get; } = [];

    public SortedSet<string> Consumers { get; } = new(StringComparer.Ordinal);

    public HashSet<long> Hidden { get; } = [];

    public long Start { get; set; }

    public long End { get; set; }

    public long Next { get; set; }

    public long Now { get; set; } = 1_000;

    public string Deliver(string consumer, int count)
    {
        Consumers.Add(consumer);
        List<string> found = [];
        for (; Next < End && found.Count < count; Next++)
        {
            if (Exists(Next))
            {
                found.Add(Put(Next, consumer, Now, 1));
            }
        }

        return Result(0, found);
    }

    public string Ack(IEnumerable<long> offsets) => Result(offsets.Count(Entries.Remove), []);

    public string Create(string consumer) => Result(Consumers.Add(consumer) ? 1 : 0, []);

    public string Delete(string consumer)
    {
        Consumers.Remove(consumer);
        return Ack([.. Entries.Keys.Where(offset => Entries[offset].Consumer == consumer)]);
    }

    public string SetPosition(long offset) => Result(Next = Math.Clamp(offset, Start, End), []);

    public string Claim(PendingClaim claim)
    {
        Next = Math.Max(Next, Math.Min(claim.AdvanceTo, End));
        List<string> found = [];
        foreach (var offset in claim.Offsets)
        {
            if (Entries.ContainsKey(offset))
            {
                Examine(offset, claim, found);
            }
            else if (claim.Forces && Exists(offset))
            {
                found.Add(Take(offset, claim, deliveries: 1));
            }
        }

        return Result(-1, found);
    }

    public string Scan(PendingClaim claim)
    {
        var isOwn = claim.Kind == ClaimKind.Own;
        Consumers.UnionWith(isOwn ? [claim.Consumer] : []);
        var offsets = Entries.Keys.Where(offset => !isOwn || Entries[offset].Consumer == claim.Consumer);
        var (left, found) = (new Queue<long>(offsets.Where(offset => offset >= claim.From)), new List<string>());
        for (var i = 0; i < 10 * claim.RecordsMax && found.Count < claim.RecordsMax && left.Count > 0; i++)
        {
            Examine(left.Dequeue(), claim, found);
        }

        return Result(left.TryPeek(out var next) ? next : -1, found);
    }

    public static string Result(long number, IEnumerable<string> records) => $"{number} {string.Join(' ', records)}";

    private bool Exists(long offset) => offset >= Start && offset < End && !Hidden.Contains(offset);

    private void Examine(long offset, PendingClaim claim, List<string> found)
    {
        var (_, at, deliveries) = Entries[offset];
        if (!Exists(offset))
        {
            found.Add($"{offset}:gone");
            Entries.Remove(claim.Kind == ClaimKind.Own ? -1 : offset);
        }
        else if (Now - at >= claim.IdleMinMs)
        {
            found.Add(Take(offset, claim, deliveries));
        }
    }

    private string Take(long offset, PendingClaim claim, int deliveries) => Put(
        offset,
        claim.Consumer,
        claim.DeliveredAtMs >= 0 ? Math.Min(Now, claim.DeliveredAtMs) : Now - claim.IdleMs,
        claim.Deliveries >= 0 ? claim.Deliveries : deliveries + (claim.OffsetsOnly ? 0 : 1));

    private string Put(long offset, string consumer, long at, int deliveries)
    {
        Consumers.Add(consumer);
        Entries[offset] = (consumer, at, deliveries);
        return $"{offset}:{deliveries}";
    }
}
