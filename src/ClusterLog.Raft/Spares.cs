namespace ClusterLog.Raft;

/// <summary>
/// Objects that their last owner has done with, to be used again. One that is never given back costs a new one, and nothing
/// else. Any thread.
/// </summary>
/// <param name="countMax">How many are kept; further ones are left to the collector.</param>
internal sealed class Spares<T>(int countMax)
    where T : class
{
    private readonly Lock _lock = new();
    private readonly Stack<T> _spares = new();

    /// <summary>One that is the caller's alone from now on; null where there is none.</summary>
    public T? Take()
    {
        lock (_lock)
        {
            return _spares.TryPop(out var spare) ? spare : null;
        }
    }

    /// <summary>Takes one that nobody will touch any more.</summary>
    public void Add(T spare)
    {
        lock (_lock)
        {
            if (_spares.Count < countMax)
            {
                _spares.Push(spare);
            }
        }
    }
}
