using ClusterLog.Protocol;

namespace ClusterLog.Redis.Streams;

/// <summary>
/// The ids that this broker has seen lately, which never change. Groups work with offsets, so without it each
/// XREADGROUP and XACK would take a second request. A slot keeps the last id that hashed to it. Thread safe.
/// </summary>
internal sealed class IdCache
{
    private const int Slots = 1 << 16;

    private readonly Lock _gate = new();
    private (Guid Topic, RecordId Id)[]? _slots;

    public void Add(Guid topic, IEnumerable<RecordId?> ids)
    {
        lock (_gate)
        {
            _slots ??= new (Guid, RecordId)[Slots];
            foreach (var found in ids)
            {
                if (found is { } id)
                {
                    _slots[SlotOf(topic, id.Offset)] = (topic, id);
                }
            }
        }
    }

    public RecordId?[] Find(Guid topic, IReadOnlyList<long> offsets)
    {
        var ids = new RecordId?[offsets.Count];
        lock (_gate)
        {
            for (var i = 0; _slots is not null && i < ids.Length; i++)
            {
                var slot = _slots[SlotOf(topic, offsets[i])];
                ids[i] = slot.Topic == topic && slot.Id.Offset == offsets[i] ? slot.Id : null;
            }
        }

        return ids;
    }

    private static int SlotOf(Guid topic, long offset) => (int)(topic.GetHashCode() + offset) & (Slots - 1);
}
