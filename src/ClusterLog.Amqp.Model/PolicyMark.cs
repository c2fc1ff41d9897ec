namespace ClusterLog.Amqp.Model;

/// <summary>Records in a queue's definition which policy it was last given.</summary>
/// <param name="Name">The policy's name.</param>
/// <param name="Hash">Identifies the policy's definition. Unlike a version, it survives a restore.</param>
internal sealed record PolicyMark(string Name, long Hash);
