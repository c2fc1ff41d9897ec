namespace ClusterLog.Client.Producing;

/// <summary>The partition that was chosen for a record.</summary>
/// <param name="PartitionCount">The count by which it was chosen; 0 if the record stays when the topic grows.</param>
/// <param name="IsSticky">Whether any other partition would do too.</param>
internal readonly record struct Placement(PartitionSender Sender, int PartitionCount, bool IsSticky = false);
