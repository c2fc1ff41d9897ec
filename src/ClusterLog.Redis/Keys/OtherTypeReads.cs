using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Streams;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Keys;

/// <summary>
/// The common reads of strings, hashes, lists, sets and sorted sets. No key has such a type, so each answers as for a
/// missing key. Clients probe keys outside their ACLs, so one that the caller may not describe counts as missing.
/// </summary>
internal static class OtherTypeReads
{
    public static Command[] All { get; } =
    [
        .. Of(static reply => reply.Null(), ("get", 2), ("hget", 3), ("zscore", 3)),
        .. Of(
            static reply => reply.Integer(0),
            ("hexists", 3), ("hlen", 2), ("llen", 2), ("scard", 2), ("sismember", 3), ("zcard", 2), ("zcount", 4)),
        .. Of(static reply => reply.Array(0), ("lrange", 4), ("zrange", -4), ("zrangebyscore", -4)),
        .. Of(static reply => reply.Map(0), ("hgetall", 2)),
        .. Of(static reply => reply.Set(0), ("smembers", 2)),
    ];

    private static IEnumerable<Command> Of(Action<RespWriter> writeEmpty, params (string Name, int Arity)[] commands)
    {
        return commands.Select(one =>
            Command.Immediate(one.Name, one.Arity, CommandTraits.Reads, Run) with { Keys = (1, 1) });

        // It does not wait for current metadata, because StackExchange.Redis sends GET while it connects.
        void Run(RedisSession session, Arguments arguments)
        {
            var topic = QueueNames.Of(StreamNames.Read(arguments, 1));
            if (session.Gateway.Broker.FindTopic(topic) is not null
                && session.MayDescribe(AclResourceType.Topic, topic))
            {
                throw new RedisException("WRONGTYPE Operation against a key holding the wrong kind of value");
            }

            writeEmpty(session.Reply);
        }
    }
}
