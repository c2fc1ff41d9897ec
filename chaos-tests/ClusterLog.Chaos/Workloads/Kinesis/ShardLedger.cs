using System.Collections.Concurrent;
using ClusterLog.Chaos.Workloads.Gateways;

namespace ClusterLog.Chaos.Workloads.Kinesis;

/// <summary>What one kind of Kinesis reader has read, by shard and sequence number. Thread safe.</summary>
internal sealed class ShardLedger(string protocol)
{
    private readonly ConcurrentDictionary<(string Shard, string Number), string> _read = new();
    private readonly ConcurrentDictionary<string, string> _lastNumbers = new();
    private readonly ConcurrentQueue<string> _disordered = new();

    /// <summary>Where the shard's one reader continues; null at its start.</summary>
    public string? LastOf(string shard) => _lastNumbers.GetValueOrDefault(shard);

    public void Add(string shard, string number, string body)
    {
        // The numbers have a fixed width.
        if (string.CompareOrdinal(number, LastOf(shard)) <= 0)
        {
            _disordered.Enqueue($"{body} at {number} of {shard} came after {LastOf(shard)}");
        }

        (_read[(shard, number)], _lastNumbers[shard]) = (body, number);
    }

    /// <summary>The acknowledged records that were not read where their acknowledgement put them.</summary>
    public IEnumerable<string> Missing(IEnumerable<KeyValuePair<string, (string Shard, string Number)>> acknowledged) =>
        acknowledged.Where(one => _read.GetValueOrDefault(one.Value) != one.Key).Select(static one => one.Key);

    /// <param name="sent">The bodies are the numbers from 1 to this.</param>
    public GatewayAudit Audit(
        IReadOnlyDictionary<string, (string Shard, string Number)> acknowledged, long sent) => new(
        protocol,
        acknowledged.Count,
        _read.Count - _read.Values.Distinct().Count(),
        [.. Missing(acknowledged)],
        [.. _read.Values.Where(body => !long.TryParse(body, out var number) || number > sent)])
    {
        Disordered = [.. _disordered],
    };
}
