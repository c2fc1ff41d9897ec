using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Partitions;

/// <content>Entries of the log that hold no records.</content>
internal sealed partial class Partition
{
    private void ApplyCommand(LogEntry entry)
    {
        switch (PartitionCommandCodec.Decode(entry.Payload, out var error))
        {
            case TrimCommand trim:
                ApplyTrim(trim);
                break;
            case CleanedCommand cleaned:
                ApplyCleaned(cleaned);
                break;
            case AssignedCommand assigned:
                _notedAssignment = LogIndex.Max(_notedAssignment, assigned.At);
                break;
            case DurabilityCommand durability:
                _durability.Apply(durability);
                break;
            case QueueCommand queues:
                Queues.Apply(entry, queues);
                break;
            case FreeCommand free:
                Queues.Table.Free(free.Ranges, Queues.Bounds);
                break;
            case MessageIdClockCommand clock:
                var idsFrom = MessageIdsFrom;
                MessageIds.Apply(clock);
                _isTrimDue |= idsFrom < StartOffset && MessageIdsFrom > idsFrom;
                break;
            case AppendTimeCommand mark:
                Ages.Apply(mark);
                break;
            case ExpireCommand expire:
                ApplyExpire(expire);
                break;
            case DuplicatesCommand duplicates:
                ApplyDuplicates(duplicates);
                break;
            default:
                // To pass over what cannot be read would make this replica differ from those that can.
                throw new InvalidDataException(
                    $"{Address}: entry {entry.Index} is no command that this version knows: {error}");
        }
    }
}
