namespace ClusterLog.Broker.State.Machines;

/// <summary>What an entry of kind Command in a partition's group says.</summary>
internal interface IPartitionCommand
{
    /// <summary>The payload of the command's log entry. The implementation is generated.</summary>
    ReadOnlyMemory<byte> Encode();
}
