using System.Collections.Concurrent;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Text;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Links.Queues;

/// <summary>Why the queue progress of partitions is not copied, for the link's findings. Thread safe.</summary>
internal sealed class ProgressErrors(string link, TimeProvider time, ILogger logger)
{
    private const int WarningIntervalMs = 60_000;
    private const string FinalMissing = "The last read before the promotion failed.";

    private readonly ConcurrentDictionary<GroupId, string> _errors = [];
    private readonly ConcurrentDictionary<GroupId, bool> _withoutFinal = [];
    private long _warnAtMs = long.MinValue;

    /// <summary>Empty if the partition has no error.</summary>
    public string Of(GroupId group, bool isFenced) =>
        isFenced && _withoutFinal.ContainsKey(group) ? FinalMissing : _errors.GetValueOrDefault(group, "");

    /// <param name="isTransient">Whether it is expected during a leader change, and so is not logged.</param>
    public void Set(PartitionInfo partition, string reason, bool isTransient)
    {
        _errors[partition.Group] = reason;
        var (now, warnAt) = (time.GetMilliseconds(), Interlocked.Read(ref _warnAtMs));
        if (!isTransient
            && now >= warnAt
            && Interlocked.CompareExchange(ref _warnAtMs, now + WarningIntervalMs, warnAt) == warnAt)
        {
            logger.ProgressNotCopied(link, partition.ToString(), PrintableText.ForError(reason));
        }
    }

    public void Clear(PartitionInfo partition) => _errors.TryRemove(partition.Group, out _);

    /// <summary>Forgets the errors of partitions that this broker no longer copies.</summary>
    public void KeepOnly(Func<GroupId, bool> isCopied)
    {
        foreach (var (group, _) in _errors.Where(error => !isCopied(error.Key)))
        {
            _errors.TryRemove(group, out _);
        }
    }

    /// <summary>Until <see cref="EndFinal"/>, a fence of the partition counts as one without exact progress.</summary>
    public void BeginFinal(PartitionInfo partition) => _withoutFinal[partition.Group] = true;

    public void EndFinal(PartitionInfo partition) => _withoutFinal.TryRemove(partition.Group, out _);
}
