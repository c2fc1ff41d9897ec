using ClusterLog.Amqp.Model;
using ClusterLog.Gateways.Sessions;

namespace ClusterLog.Amqp.Topology;

/// <summary>
/// The broker session in which a connection holds its exclusive queues, consumers and messages. If the cluster ends it,
/// they belong to others, and the connection must close.
/// </summary>
internal sealed class ConnectionSession(ILocalBroker broker)
{
    public const string EndedReason = "the cluster lost contact with this broker and released its clients' resources";

    private long _id;

    /// <summary>False for a connection that has never held anything. Thread safe.</summary>
    public bool HasEnded => Volatile.Read(ref _id) is not 0 and var id && broker.HasSessionEnded(id);

    public static AmqpException Ended() => new(ReplyCode.ConnectionForced, EndedReason);

    /// <summary>Returns the session's id, or 0 if the broker cannot open one now. For the reader only.</summary>
    public async Task<long> JoinAsync()
    {
        if (_id == 0)
        {
            Volatile.Write(ref _id, await broker.OpenSessionAsync());
        }

        return HasEnded ? throw Ended() : _id;
    }
}
