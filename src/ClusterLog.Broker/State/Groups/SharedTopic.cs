namespace ClusterLog.Broker.State.Groups;

/// <summary>A topic whose partitions are to be shared out; see <see cref="Assignor"/>. Members are meant by their places.</summary>
/// <param name="Subscribers">
/// Who may have them, in ascending order. Topics with the same subscribers should have the same array: that is how they are known.
/// </param>
/// <param name="Holders">Who is to have each partition so far; -1 for none.</param>
/// <param name="Racks">Where each partition's leader is; empty where nobody knows, or cares.</param>
internal sealed record SharedTopic(int[] Subscribers, int[] Holders, string[] Racks);
