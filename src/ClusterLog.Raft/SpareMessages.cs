namespace ClusterLog.Raft;

/// <summary>
/// The messages of which there are several for each batch, for one who makes them: the cores of a shard, or a connection that
/// reads them. They come back by <see cref="RaftMessage.GiveBack"/>. Any thread.
/// </summary>
internal sealed class SpareMessages
{
    /// <summary>Of each kind: two for each work of a shard's longest turn.</summary>
    private const int CountMax = 1024;

    public Spares<AppendRequest> Requests { get; } = new(CountMax);

    public Spares<AppendResponse> Responses { get; } = new(CountMax);

    /// <summary>Empty outputs, so that a core holds one only while it has work.</summary>
    public Spares<RaftOutput> Outputs { get; } = new(CountMax);
}
