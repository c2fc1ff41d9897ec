using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Machines;

/// <summary>
/// The latest exceptions of dead records, in the leader's memory. They serve the letters whose exceptions are not
/// replicated: those below feature level 38, and beyond a partition's limit. When full, the oldest go. Thread safe.
/// </summary>
internal sealed class FailureDetails
{
    private const int BytesMax = 4 << 20;
    private const int EntryBytes = 64;

    private readonly Lock _gate = new();
    private readonly Dictionary<LetterId, string> _texts = [];
    private readonly Queue<(LetterId Id, int Bytes)> _order = [];
    private string _last = "";
    private int _bytes;

    public void Add(LetterId id, string text)
    {
        lock (_gate)
        {
            // A burst of failures mostly repeats one exception, which is then held once.
            var bytes = EntryBytes;
            if (text != _last)
            {
                _last = text;
                bytes += sizeof(char) * text.Length;
            }

            _texts[id] = _last;
            _order.Enqueue((id, bytes));
            _bytes += bytes;
            while (_bytes > BytesMax)
            {
                var oldest = _order.Dequeue();
                _texts.Remove(oldest.Id);
                _bytes -= oldest.Bytes;
            }
        }
    }

    public string? FindRecent(LetterId id)
    {
        lock (_gate)
        {
            return _texts.GetValueOrDefault(id);
        }
    }
}

internal readonly record struct LetterId(GroupId Partition, LogIndex Subscription, long Number);
