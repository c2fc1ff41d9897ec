using ClusterLog.Protocol;
using ClusterLog.Redis.Sessions;

namespace ClusterLog.Redis.Streams;

/// <summary>
/// What <c>$</c> meant in a connection's last XREAD, if that blocked in vain. An XREAD that follows at once continues
/// there. Asking the leader again takes a round trip, and would skip the entries that are added meanwhile.
/// </summary>
internal sealed class TimedOutRead(RedisSession session) : IConnectionState
{
    private static readonly TimeSpan GapMax = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<string, RecordId> _after = [];
    private long _commandNumber;
    private long _endedAt;

    public void Remember(string topic, RecordId after)
    {
        if (_commandNumber != session.CommandNumber)
        {
            _after.Clear();
        }

        _after[topic] = after;
        _commandNumber = session.CommandNumber;
        _endedAt = session.Gateway.Time.GetTimestamp();
    }

    public RecordId? Find(string topic)
    {
        // For a pipelined command, the gap is negative.
        var gap = session.Gateway.Time.GetElapsedTime(_endedAt, session.ActiveAt);
        var followsAtOnce = session.CommandNumber == _commandNumber + 1 && gap <= GapMax;
        return followsAtOnce && _after.TryGetValue(topic, out var after) ? after : null;
    }

    public ValueTask DisposeAsync() => default;
}
