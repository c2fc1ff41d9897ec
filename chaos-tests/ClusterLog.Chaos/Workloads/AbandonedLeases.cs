using System.Collections.Concurrent;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Workloads;

/// <summary>Leases that workers have left to run out, kept to be used at the worst moment: while another has the record. Thread safe.</summary>
internal sealed class AbandonedLeases
{
    private readonly ConcurrentDictionary<(TopicPartition, Offset), long> _tokens = new();

    public void Add(IEnumerable<LeasedRecord> tasks)
    {
        foreach (var task in tasks)
        {
            _tokens[(task.Record.Partition, task.Record.Offset)] = task.Token;
        }
    }

    /// <summary>Takes the abandoned leases of these records, each once.</summary>
    public IReadOnlyList<LeasedRecord> Take(IEnumerable<LeasedRecord> tasks)
    {
        List<LeasedRecord> abandoned = [];
        foreach (var task in tasks)
        {
            if (_tokens.TryRemove((task.Record.Partition, task.Record.Offset), out var token))
            {
                abandoned.Add(task with { Token = token });
            }
        }

        return abandoned;
    }
}
