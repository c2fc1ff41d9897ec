namespace ClusterLog.Queues;

/// <summary>Sees whether each record of a key begins once, and after the one before it has ended. Thread safe.</summary>
internal sealed class KeyTurns(int keys)
{
    private const int Busy = -1;

    private readonly int[] _next = new int[keys];
    private int _broken;

    /// <summary>How many records began out of their turn.</summary>
    public int Broken => Volatile.Read(ref _broken);

    public void Begin(int key, int turn)
    {
        if (Interlocked.Exchange(ref _next[key], Busy) != turn)
        {
            Interlocked.Increment(ref _broken);
        }
    }

    public void End(int key, int turn) => Volatile.Write(ref _next[key], turn + 1);
}
