namespace ClusterLog.Broker.State.Groups;

/// <summary>Topics that the same members subscribe to, while <see cref="Assignor"/> shares them out.</summary>
internal sealed class Pool
{
    private readonly IReadOnlyList<SharedTopic> _topics;
    private readonly IReadOnlyList<string> _racks;
    private readonly int[] _loads;
    private readonly int[][] _result;

    // By member: what it has of this pool.
    private readonly Dictionary<int, List<(int Topic, int Partition)>> _held = [];
    private readonly List<(int Topic, int Partition)> _free = [];

    /// <param name="loads">How many partitions of all pools each member has; kept up to date by all of them.</param>
    /// <param name="result">Who has what; a holder that does not subscribe any more is taken out.</param>
    public Pool(
        int[] subscribers,
        int[] places,
        IReadOnlyList<SharedTopic> topics,
        IReadOnlyList<string> racks,
        int[] loads,
        int[][] result)
    {
        (Subscribers, _topics, _racks, _loads, _result) = (subscribers, topics, racks, loads, result);
        foreach (var member in subscribers)
        {
            _held.Add(member, []);
        }

        foreach (var topic in places)
        {
            for (var partition = 0; partition < result[topic].Length; partition++)
            {
                if (_held.TryGetValue(result[topic][partition], out var held))
                {
                    held.Add((topic, partition));
                    loads[result[topic][partition]]++;
                }
                else
                {
                    result[topic][partition] = -1;
                    _free.Add((topic, partition));
                }
            }
        }
    }

    public int[] Subscribers { get; }

    /// <summary>Gives what nobody has to those who have least.</summary>
    public void Deal()
    {
        if (_free.Count > 0)
        {
            var takers = new Takers(Subscribers, _racks, _loads, _free.Select(RackOf));
            Deal(_free, [.. _free.Select(_ => takers.Next())]);
            _free.Clear();
        }
    }

    /// <summary>Takes from those who have most and gives to those who have least, until they are within one; false where they were.</summary>
    public bool Level()
    {
        var most = new PriorityQueue<int, (int, int)>();
        var least = new PriorityQueue<int, (int, int)>();
        foreach (var member in Subscribers)
        {
            least.Enqueue(member, (_loads[member], member));
            if (_held[member].Count > 0)
            {
                most.Enqueue(member, (-_loads[member], member));
            }
        }

        var gives = new SortedDictionary<int, int>();
        var takers = new List<int>();
        while (most.TryPeek(out var giver, out _) && least.TryPeek(out var taker, out _) && _loads[giver] > _loads[taker] + 1)
        {
            gives[giver] = gives.GetValueOrDefault(giver) + 1;
            takers.Add(taker);
            _loads[giver]--;
            _loads[taker]++;
            least.DequeueEnqueue(taker, (_loads[taker], taker));
            most.Dequeue();
            if (gives[giver] < _held[giver].Count)
            {
                most.Enqueue(giver, (-_loads[giver], giver));
            }
        }

        Deal([.. gives.SelectMany(give => Take(give.Key, give.Value))], takers);
        return takers.Count > 0;
    }

    /// <summary>What a member can best do without: what it has only just got, what is far from it, and then some of each topic.</summary>
    private List<(int Topic, int Partition)> Take(int giver, int count)
    {
        var held = _held[giver];
        held.Sort((left, right) => Worth(giver, left).CompareTo(Worth(giver, right)));
        var given = held.GetRange(0, count);
        held.RemoveRange(0, count);
        return given;
    }

    private (bool IsHeldBefore, bool IsNear, double Place, int Topic) Worth(int member, (int Topic, int Partition) partition)
    {
        var (topic, number) = partition;
        var holders = _topics[topic].Holders;
        return (
            holders[number] == member,
            _racks[member].Length > 0 && RackOf(partition) == _racks[member],
            -(number + 0.5) / holders.Length,
            topic);
    }

    /// <summary>Gives each taker one partition in turn: one that is led in its rack, where there is one.</summary>
    private void Deal(List<(int Topic, int Partition)> partitions, List<int> takers)
    {
        var byRack = partitions.GroupBy(RackOf, StringComparer.Ordinal)
            .ToDictionary(static near => near.Key, static near => new Queue<(int Topic, int Partition)>(near), StringComparer.Ordinal);
        var others = new List<int>();
        foreach (var taker in takers)
        {
            if (byRack.TryGetValue(_racks[taker], out var near) && near.TryDequeue(out var partition))
            {
                Give(partition, taker);
            }
            else
            {
                others.Add(taker);
            }
        }

        using var left = byRack.Values.SelectMany(static queue => queue).Order().GetEnumerator();
        foreach (var taker in others)
        {
            left.MoveNext();
            Give(left.Current, taker);
        }
    }

    private void Give((int Topic, int Partition) partition, int taker)
    {
        _result[partition.Topic][partition.Partition] = taker;
        _held[taker].Add(partition);
    }

    private string RackOf((int Topic, int Partition) partition)
    {
        var racks = _topics[partition.Topic].Racks;
        return racks.Length == 0 ? string.Empty : racks[partition.Partition];
    }
}
