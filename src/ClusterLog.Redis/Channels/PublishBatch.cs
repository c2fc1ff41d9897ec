using ClusterLog.Client;
using ClusterLog.Protocol.Channels;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Channels;

/// <summary>
/// Consecutive PUBLISH commands. They are sent together once the commands before them have finished, so a subscriber
/// that is told of a pipelined XADD can read its entry.
/// </summary>
internal sealed class PublishBatch(ChannelClient channels) : IDeferredReply
{
    private readonly Queue<(ChannelKey Channel, byte[] Value)> _unsent = [];
    private readonly Queue<Task<int>> _sent = [];

    public static void Defer(RedisSession session, ChannelKey channel, byte[] value)
    {
        var batch = session.Deferred.Last as PublishBatch ?? new(session.Lease.Client.Channels);
        batch._unsent.Enqueue((channel, value));
        session.Defer(batch);
    }

    public async ValueTask WriteAsync(RespWriter reply)
    {
        while (_unsent.TryDequeue(out var message))
        {
            _sent.Enqueue(channels.PublishAsync(message.Channel, message.Value));
        }

        reply.Integer(await _sent.Dequeue());
    }
}
