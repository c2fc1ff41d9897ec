using ClusterLog.Protocol;

namespace ClusterLog.Client.Groups;

/// <summary>The record that one handler loop or enumeration is processing. Sampled by its monitor, so a record costs no clock read.</summary>
internal sealed class ProcessingSlot(ProcessingMonitor monitor) : IDisposable
{
    private readonly Lock _gate = new();
    private GroupPartition? _partition;
    private long _offset;
    private long? _firstSeenAt;
    private int _warnings;

    public void Begin(GroupPartition partition, long offset)
    {
        lock (_gate)
        {
            (_partition, _offset, _firstSeenAt, _warnings) = (partition, offset, null, 0);
        }
    }

    public void End() => Volatile.Write(ref _partition, null);

    /// <summary>The current record and a lower bound of its processing time; null if idle. Warnings are due at doubling intervals.</summary>
    public (TopicPartition Partition, long Offset, TimeSpan Age, bool IsWarningDue)? Sample(TimeProvider time, TimeSpan warnAfter)
    {
        lock (_gate)
        {
            if (Volatile.Read(ref _partition) is not { } partition)
            {
                return null;
            }

            var age = time.GetElapsedTime(_firstSeenAt ??= time.GetTimestamp());
            var isWarningDue = age / warnAfter >= Math.Pow(2, _warnings);
            _warnings += isWarningDue ? 1 : 0;
            return (partition.Id, _offset, age, isWarningDue);
        }
    }

    public void Dispose() => monitor.Remove(this);
}
