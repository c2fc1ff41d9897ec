namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// Says who of a pool's members takes the next partition: one that has least, and of these one in whose rack the most are led that
/// nobody there has taken yet.
/// </summary>
internal sealed class Takers
{
    private readonly int[] _loads;
    private readonly List<Rack> _racks = [];

    /// <param name="loads">How many partitions each member has; counted up with each that it takes.</param>
    /// <param name="led">The racks of the partitions that are to be taken.</param>
    public Takers(int[] members, IReadOnlyList<string> racks, int[] loads, IEnumerable<string> led)
    {
        _loads = loads;
        var byRack = led.Where(static rack => rack.Length > 0)
            .GroupBy(static rack => rack, StringComparer.Ordinal)
            .ToDictionary(static rack => rack.Key, static rack => new Rack(rack.Count()), StringComparer.Ordinal);

        // Where nothing is led, it does not matter which rack it is.
        var elsewhere = new Rack(wanted: 0);
        foreach (var member in members)
        {
            byRack.GetValueOrDefault(racks[member], elsewhere).Members.Enqueue(member, (loads[member], member));
        }

        _racks.AddRange(byRack.Values.Append(elsewhere).Where(static rack => rack.Members.Count > 0));
    }

    public int Next()
    {
        var best = _racks[0];
        foreach (var rack in _racks)
        {
            best = rack.Compare(best) < 0 ? rack : best;
        }

        var member = best.Members.Peek();
        best.Wanted--;
        _loads[member]++;
        best.Members.DequeueEnqueue(member, (_loads[member], member));
        return member;
    }

    private sealed class Rack(int wanted)
    {
        /// <summary>Partitions led here that nobody here has taken.</summary>
        public int Wanted { get; set; } = wanted;

        public PriorityQueue<int, (int Load, int Member)> Members { get; } = new();

        public int Compare(Rack other)
        {
            Members.TryPeek(out _, out var own);
            other.Members.TryPeek(out _, out var others);
            return (own.Load, -Math.Max(Wanted, 0), own.Member).CompareTo((others.Load, -Math.Max(other.Wanted, 0), others.Member));
        }
    }
}
