using ClusterLog.Protocol;
using ClusterLog.Redis.Sessions;

namespace ClusterLog.Redis.Streams;

/// <summary>
/// The entries that EXEC has stored ahead of their XADDs' turn. The commands before those must not count or trim them.
/// </summary>
internal sealed class EarlyEntries : IConnectionState
{
    private readonly Dictionary<StreamKey, Queue<RecordId>> _ids = [];

    public void Add(StreamKey key, IEnumerable<RecordId> ids) => _ids[key] = new([.. Of(key) ?? [], .. ids]);

    /// <summary>An XADD's turn has come. False if its entry was not stored.</summary>
    public bool TryRemoveFirst(StreamKey key) => Of(key)?.TryDequeue(out _) == true;

    public int CountOf(StreamKey key) => Of(key)?.Count ?? 0;

    /// <summary>The rule that deletes what another would have deleted before these entries were added.</summary>
    public TrimRule Spare(StreamKey key, TrimRule rule) => Of(key) is not { Count: > 0 } ids ? rule : rule switch
    {
        { LengthMax: > 0 and { } length } =>
            rule with { LengthMax = Math.Min(length, long.MaxValue - ids.Count) + ids.Count },
        { MinId: { } id } when id < ids.Peek() => rule,
        _ => rule with { LengthMax = null, MinId = ids.Peek() },
    };

    public void Clear()
    {
        _ids.Clear();
        _ids.TrimExcess();
    }

    public ValueTask DisposeAsync() => default;

    private Queue<RecordId>? Of(StreamKey key) => _ids.GetValueOrDefault(key);
}
