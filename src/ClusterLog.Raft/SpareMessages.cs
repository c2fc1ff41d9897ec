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

    /// <summary>Empty outputs, so that a core holds one only while it has work. For the cores' thread alone.</summary>
    public Stack<RaftOutput> Outputs { get; } = new();

    /// <summary>Keeps an emptied output for the next core, up to a limit.</summary>
    public void Add(RaftOutput output)
    {
        if (Outputs.Count < CountMax)
        {
            Outputs.Push(output);
        }
    }
}
