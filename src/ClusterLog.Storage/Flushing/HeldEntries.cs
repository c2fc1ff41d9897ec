using System.Diagnostics.CodeAnalysis;
using ClusterLog.Raft;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Storage.Flushing;

/// <summary>
/// The entries of one segment write, and a share of their payloads. Filled by their log, and the segment writer's from when the
/// write is queued until it has left the queue.
/// </summary>
/// <param name="home">Where it goes then.</param>
[SuppressMessage("Design", "CA1001", Justification = "GiveBack ends each use.")]
internal sealed class HeldEntries(Spares<HeldEntries> home)
{
    /// <summary>A spare keeps room for no more entries: 512 KiB.</summary>
    private const int SpareEntriesMax = 32 << 10;

    private readonly List<LogEntry> _entries = [];
    private readonly PayloadHold _held = new();

    public IReadOnlyList<LogEntry> Items => _entries;

    public void Add(LogEntry entry)
    {
        _entries.Add(entry);
        _held.Add(entry);
    }

    /// <summary>Lets go of the entries and their payloads; the caller does not touch it again.</summary>
    public void GiveBack()
    {
        _held.Clear();
        _entries.Clear();
        if (_entries.Capacity <= SpareEntriesMax)
        {
            home.Add(this);
        }
    }
}
