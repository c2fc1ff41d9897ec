using System.Collections.Concurrent;

namespace Orders;

/// <summary>Notes which orders each department has done.</summary>
internal sealed class Ledger(int expected)
{
    private readonly ConcurrentQueue<(string Department, int Order)> _entries = [];
    private readonly TaskCompletionSource _full = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Full => _full.Task;

    public bool HasEachOrderOnce => _entries.Count == expected && _entries.Distinct().Count() == expected;

    public Task NoteAsync(string department, int order)
    {
        _entries.Enqueue((department, order));
        if (_entries.Count >= expected)
        {
            _full.TrySetResult();
        }

        return Task.CompletedTask;
    }
}
